/** Emits the state of a summary: an object that has the state of each field's aggregate, as `s0`, `s1` and so on. */

import { aggregateOf, type SummaryField } from "../../lib/aggregates.js";
import type { Expression, Variable } from "../ir/expression.js";
import type { OperatorEmitter } from "./operator-emitter.js";

export class EmittedSummary<P> {
  readonly #e: OperatorEmitter<P>;
  readonly #fields: readonly SummaryField[];
  /** The name of each field's `AggregateFunction`. Each has its own call sites, at which V8 inlines it. */
  readonly #aggregates: readonly string[];

  /** The operator's `bindings[binding]` must be `fields`. */
  constructor(e: OperatorEmitter<P>, fields: readonly SummaryField[], binding: number) {
    this.#e = e;
    this.#fields = fields;
    this.#aggregates = fields.map((_, at) => {
      const name = e.let("aggregate");
      e.w.line(`${name} = t.tables.aggregateOf(${e.binding(binding)}[${at}]);`);
      return name;
    });
  }

  /** Returns code for a new state. */
  zero(): string {
    return `{ ${this.#aggregates.map((aggregate, at) => `s${at}: ${aggregate}.zero()`).join(", ")} }`;
  }

  /** Returns the items of a tuple of `selectValues`, without allocating it. */
  valuesOf(selected: Expression): Variable[] {
    const e = this.#e;
    if (selected.kind === "tuple") return selected.items.map((item) => e.materialize(item));
    const name = e.code(selected);
    const length = this.#fields.length + Number(needsRows(this.#fields));
    return Array.from({ length }, (_, at) => e.assign(`${name}[${at}]`));
  }

  add(state: string, values: readonly Variable[]): void {
    for (const [at, aggregate] of this.#aggregates.entries()) {
      const value = values[at]!.name;
      const row = this.#fields[at]!.kind === "top" ? `, ${values.at(-1)!.name}` : "";
      const update = `${state}.s${at} = ${aggregate}.add(${state}.s${at}, ${value}${row});`;
      this.#e.w.line(`if (${value} !== null && ${value} !== undefined) ${update}`);
    }
  }

  merge(state: string, later: string): void {
    for (const [at, aggregate] of this.#aggregates.entries())
      this.#e.w.line(`${state}.s${at} = ${aggregate}.merge(${state}.s${at}, ${later}.s${at});`);
  }

  /** Returns the statements that turn a state into plain data. */
  pack(state: string): string {
    const statements = this.#aggregates.map((aggregate, at) => `${state}.s${at} = ${aggregate}.pack(${state}.s${at});`);
    return statements.filter((_, at) => aggregateOf(this.#fields[at]!).pack !== undefined).join(" ");
  }

  result(state: string): Variable {
    const properties = this.#fields.map(({ name }, at) => {
      // Without brackets, this key would set the prototype.
      const key = name === "__proto__" ? '["__proto__"]' : JSON.stringify(name);
      return `${key}: ${this.#aggregates[at]}.result(${state}.s${at})`;
    });
    return this.#e.assign(`{ ${properties.join(", ")} }`);
  }
}

/** Whether the whole row follows the selected values. */
export function needsRows(fields: readonly Pick<SummaryField, "kind">[]): boolean {
  return fields.some(({ kind }) => kind === "top");
}

/** Returns what the emitted code depends on. */
export function codeParamsOf(fields: readonly SummaryField[]): string {
  return JSON.stringify(fields.map(({ name, kind }) => [name, kind]));
}
