/** Generates the functions that a program passes to operators. */

import type { Choices } from "./choices.ts";
import { type EffectLevel, Effects } from "./effects.ts";
import { Expressions } from "./expressions.ts";
import { Names } from "./names.ts";
import { NUMBER, type Shape } from "./shapes.ts";
import {
  declaration,
  mutation,
  pattern,
  previousValue,
  STATEFUL_STATEMENTS,
  UNUSUAL_STATEMENTS,
} from "./statements.ts";

/** The rows that a function receives, and the effects that it may have. */
export interface Input {
  readonly shape: Shape;
  readonly effects: EffectLevel;
}

/** Replacements for built-ins. Each takes a numeric expression, which may have effects. */
const SHADOWS: Readonly<Record<string, (number: string) => string>> = {
  Number: (number) => `(s) => String(s).length + ${number}`,
  parseFloat: (number) => `(s) => s.length + ${number}`,
  String: (number) => `(v) => "s" + (v + ${number})`,
  Math: (number) => `{ max: Math.max, floor: Math.ceil, abs: (v) => Math.abs(v) + ${number} }`,
};

export class Functions {
  readonly choices: Choices;
  readonly names: Names;
  /** Whether any function so far has an effect. */
  hasEffects = false;
  /** Whether two rows, or two fields of a row, may refer to the same object. */
  #mayShare = false;
  #mayMutate = true;

  constructor(choices: Choices) {
    this.choices = choices;
    this.names = new Names(choices);
  }

  /** Whether a function can mutate a row without affecting another one. */
  get areRowsDistinct(): boolean {
    return this.#mayMutate && !this.#mayShare;
  }

  /**
   * Marks a point where rows may be copied, buffered or reordered. It is unspecified whether shared objects are still
   * shared afterwards, so later functions do not mutate rows that may contain any.
   */
  boundary({ shares = false } = {}): void {
    this.#mayMutate &&= !shares && !this.#mayShare;
  }

  /** A function of one row that returns a value of the shape `output`, or the expression that `output` generates. */
  unary(input: Input, output: Shape | ((e: Expressions) => string)): string {
    const { choices, names } = this;
    const result = (e: Expressions) => (typeof output === "function" ? output(e) : e.of(output));
    return choices.group(() => {
      const code = this.withRow(input, (row, e) => {
        const params = this.#withExtraParameter(row, e);
        const body = choices.has("mutation") || choices.below(3) > 0 ? this.statements(e, input) : "";
        const guard = choices.oneIn(8) ? `if (!${e.boolean()}) return ${result(e)}; ` : "";
        const head = choices.oneIn(6) ? `function (${params})` : `(${params}) =>`;
        const isExpression = body === "" && guard === "" && head.endsWith("=>");
        const fn = isExpression ? `${head} (${result(e)})` : `${head} { ${body}${guard}return ${result(e)}; }`;
        if (!choices.favors("unusualNames") || !choices.oneIn(2)) return fn;
        const used = Object.entries(SHADOWS).filter(([name]) => fn.includes(name));
        if (used.length === 0) return fn;
        const [name, replacement] = choices.pick(...used);
        return `((${name}) => ${fn})(${replacement(e.scope.effects.around("1"))})`;
      });
      if (!choices.oneIn(6)) return code;
      const helper = choices.oneIn(3) ? `${names.declare(`{ f: ${code} }`)}.f` : names.declare(code);
      return choices.pick(`(row) => ${helper}(row)`, `(row) => { const out = ${helper}(row); return out; }`);
    });
  }

  /** Calls `write` with a pattern for the row and a generator of expressions over the variables of that pattern. */
  withRow(input: Input, write: (row: string, e: Expressions) => string, ...reserved: string[]): string {
    const { choices, names } = this;
    return choices.group(() => {
      names.startFunction(...reserved);
      const effects = new Effects(names, choices, input.effects, () => {
        this.hasEffects = true;
      });
      const e = new Expressions({ choices, names, effects, escapes: [] }, []);
      const row = choices.group(() => pattern(e, input.shape));
      const code = write(row, e);
      this.#mayShare ||= e.scope.escapes.length > 1;
      this.#mayMutate &&= !this.#usesCaptured(e);
      return code;
    });
  }

  /** Returns statements followed by a space, or nothing. */
  statements(e: Expressions, input: Input): string {
    const { choices } = this;
    const statement = (): string => {
      if (choices.favors("mutation") && choices.oneIn(2))
        return this.#mayMutate && input.effects !== "none" && !this.#usesCaptured(e) ? mutation(e) : "";
      if (e.scope.effects.isAllowed && choices.oneIn(3)) {
        if (!choices.oneIn(3)) return choices.pick(...STATEFUL_STATEMENTS)(e);
        // The previous row has already been emitted, and must not be mutated after that.
        this.boundary({ shares: true });
        return previousValue(e);
      }
      if (choices.favors("unusualSyntax") && choices.oneIn(2)) return choices.pick(...UNUSUAL_STATEMENTS)(e);
      return choices.favors("shortExpressions") && !choices.has("aliases") ? "" : declaration(e);
    };
    return choices
      .list(choices.pick(0, 1, 1, 2, 3), statement)
      .map((code) => (code === "" ? "" : `${code} `))
      .join("");
  }

  /** Once the captured vector is part of a value, a mutation could reach it, and it is shared between functions. */
  #usesCaptured(e: Expressions): boolean {
    return e.scope.escapes.includes("w");
  }

  /** Operators pass one argument, so a second parameter takes its default. */
  #withExtraParameter(row: string, e: Expressions): string {
    if (!this.choices.favors("unusualSyntax") || !this.choices.oneIn(4)) return row;
    const [name, fallback, isRest] = [this.names.local(), e.number(), this.choices.oneIn(3)];
    e.terms.push([isRest ? `(${name}.length)` : name, NUMBER]);
    return isRest ? `${row}, ...${name}` : `${row}, ${name} = ${fallback}`;
  }
}
