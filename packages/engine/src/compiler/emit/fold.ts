import { type Expression, type Variable, variable } from "../ir/expression.js";
import type { SinkFragments } from "../operator.js";
import type { OperatorEmitter } from "./operator-emitter.js";

export interface EmittedFold {
  readonly state: Variable;
  /** Code that is true once a value has been added. */
  readonly hasValue: string;
  /** Code for the state in the form in which it is sent. */
  readonly sent: string;
  /** Writes the code that adds one value. */
  add(value: Expression): void;
  /** The parts of a sink that adds every row. */
  readonly fragments: Pick<SinkFragments, "capabilities" | "releasesArrays" | "lower" | "row">;
}

/**
 * Emits a left fold with the user function `bindings[fn]`. The state starts as a copy of `bindings[zero]`, or as the
 * first value if there is no zero. `check` names a `ReducerCheck`, which then samples the merges.
 */
export function emitFold<P>(e: OperatorEmitter<P>, fn: number, zero: number | undefined, check?: string): EmittedFold {
  const state = variable(e.total());
  const hasValue = e.let("hasValue", "false");
  const store = (value: Expression) => e.w.line(`${state.name} = ${e.code(value)}; ${hasValue} = true;`);
  const merge = (value: Expression) => store(e.apply(fn, [state, value], value));
  const sent = check === undefined ? state.name : `${check}.marked(0, ${state.name})`;
  const pooling = {
    capabilities: ["releasesArrays"] as const,
    releasesArrays: (pool: string) => `if (${pool}.isDue) ${pool}.release(${state.name});`,
  };
  if (zero === undefined) {
    const add = (input: Expression) => {
      const value = e.materialize(input);
      e.w.branch(
        hasValue,
        () => {
          if (check !== undefined) e.w.line(`if (${check}.isSampling) ${check}.add(0, ${state.name}, ${value.name});`);
          merge(value);
        },
        () => store(e.adopt(value, [fn])),
      );
    };
    return { state, sent, hasValue, add, fragments: { ...pooling, row: add } };
  }
  e.w.line(`${state.name} = t.tables.copier(${e.binding(zero)})();`);
  // With a zero, every row goes through the function, so the call is an IR step that the passes can analyze.
  return {
    state,
    sent,
    hasValue,
    add: merge,
    fragments: { ...pooling, lower: (ir, row) => ir.call(fn, [state, row], row), row: store },
  };
}
