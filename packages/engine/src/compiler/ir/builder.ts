import type { ValueInfo } from "../../analysis/function-info.js";
import type { RowFragments } from "../../operators/operator.js";
import type { Expression, Variable } from "./expression.js";
import type { Owner, Step } from "./pipeline.js";

export interface BuilderContext {
  readonly steps: Step[];
  newVariable(): Variable;
  describe(owner: Owner, binding: number): ValueInfo;
}

/** The interface through which an operator says what it does with one row. Each method appends a step. */
export class StepBuilder {
  readonly #context: BuilderContext;
  readonly #owner: Owner;

  /** @internal */
  constructor(context: BuilderContext, owner: Owner) {
    this.#context = context;
    this.#owner = owner;
  }

  /** Returns a variable that holds the value. Call this before a row is used twice, so that both uses share it. */
  materialize(value: Expression): Variable {
    if (value.kind === "variable") return value;
    const result = this.#context.newVariable();
    this.#context.steps.push({ kind: "let", value, result });
    return result;
  }

  /** Calls the user function `bindings[binding]`. If it throws, the error shows `record` or the first argument. */
  call(binding: number, values: readonly Expression[], record?: Expression): Variable {
    const owner = this.#owner;
    const args = values.map((value) => this.materialize(value));
    const [callee, result] = [this.#context.describe(owner, binding), this.#context.newVariable()];
    this.#context.steps.push({
      kind: "call",
      owner,
      binding,
      callee,
      args,
      result,
      record: record ?? (args[0] as Variable),
    });
    return result;
  }

  /** Drops the row unless the condition is truthy. */
  filter(condition: Expression): void {
    this.#context.steps.push({ kind: "filter", condition });
  }

  /** Continues once for each element of an iterable, and returns the element. */
  unnest(source: Variable, record: Expression): Variable {
    const result = this.#context.newVariable();
    this.#context.steps.push({ kind: "unnest", owner: this.#owner, source, result, record });
    return result;
  }

  /** Returns the key and the value of a row. The task fails with NOT_A_PAIR if the row is not a pair. */
  unpair(pair: Expression): readonly [key: Expression, value: Expression] {
    if (pair.kind === "tuple" && pair.items.length === 2) return pair.items as readonly [Expression, Expression];
    const [row, key, value] = [this.materialize(pair), this.#context.newVariable(), this.#context.newVariable()];
    this.#context.steps.push({ kind: "unpair", owner: this.#owner, row, key, value });
    return [key, value];
  }

  /** @internal Runs the code that an operator writes itself, and returns each row that it passes on. */
  custom(fragments: RowFragments, input: Expression): Variable {
    const [row, result] = [this.materialize(input), this.#context.newVariable()];
    this.#context.steps.push({ kind: "custom", fragments, row, result });
    return result;
  }
}
