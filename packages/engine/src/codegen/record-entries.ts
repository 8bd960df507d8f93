/**
 * Code for the entries of a key table while they lie in `NumberRecords`. The merging function gets a record that is made of the numbers for this one row, and the
 * numbers of its result are put back: where its body stands in the loop V8 makes neither. With the first entry that is anything else all become objects, and stay so.
 */

import { type ElementKey, stepsText } from "./column-reads.js";
import type { OperatorEmitter } from "./operator-emitter.js";
import type { RecordFold } from "./record-fold.js";
import { partOf, type RowRef, wholeText } from "./row-ref.js";

/** Variables of the table. */
export interface TableNames {
  readonly entries: string;
  readonly size: string;
  readonly slot: string;
  /** Where it notes of each object whether only its own code holds it. */
  readonly owns: string | undefined;
}

export class RecordEntries<P> {
  readonly #e: OperatorEmitter<P>;
  readonly #fold: RecordFold;
  readonly #table: TableNames;
  /** The variable with the numbers of all entries; undefined once they are objects. */
  readonly #numbers: string;

  constructor(e: OperatorEmitter<P>, fold: RecordFold, table: TableNames) {
    this.#e = e;
    this.#fold = fold;
    this.#table = table;
    this.#numbers = e.let("numbers");
  }

  /** Statements for no entries. */
  fresh(areRecords: boolean): string {
    const { entries } = this.#table;
    if (!areRecords) return `${entries} = []; ${this.#numbers} = undefined;`;
    const { keys, isInPlace } = this.#fold;
    return `${entries} = t.numberRecords(${JSON.stringify(keys)}, ${isInPlace}); ${this.#numbers} = ${entries}.numbers;`;
  }

  /** Expression: whether the entries are numbers still. */
  get areThere(): string {
    return `${this.#numbers} !== undefined`;
  }

  /** Writes what puts the value of the variable `entry` behind the others. */
  append(entry: string, asObject: () => void): void {
    const [{ w }, { entries, size }, numbers] = [this.#e, this.#table, this.#numbers];
    const parts = this.#fold.keys.map((key) => entry + stepsText([key]));
    w.branch(
      `${this.areThere} && ${entries}.takes(${entry}) && ${areNumbers(parts)}`,
      () => {
        const at = wholeText(this.#e.assign(`${size}++ * ${parts.length}`));
        w.line(`if (${at} === ${numbers}.length) ${numbers} = ${entries}.grow();`);
        this.#store(at, parts);
      },
      () => {
        w.block(`if (${this.areThere})`, () => this.#becomeObjects());
        asObject();
      },
    );
  }

  /** Writes what changes the entry at hand; `merged` writes the call of the merging function. */
  merge(merged: (old: RowRef) => RowRef): void {
    const [e, { entries, slot }, { keys, isInPlace }] = [this.#e, this.#table, this.#fold];
    const at = wholeText(e.assign(`${slot} * ${keys.length}`));
    const made = merged(e.assign(literalOf(keys, this.#places(at))));
    const parts = keys.map((key) => wholeText(partOf(made, key) ?? e.assign(wholeText(made) + stepsText([key]))));
    e.w.branch(
      areNumbers(parts),
      () => this.#store(at, parts),
      () => {
        this.#becomeObjects();
        // A record that was changed has its properties in the order of `keys`, which need not be the entry's.
        const changes = keys.map((key, index) => `${entries}[${slot}]${stepsText([key])} = ${parts[index]};`);
        e.w.line(isInPlace ? changes.join(" ") : `${entries}[${slot}] = ${wholeText(made)};`);
      },
    );
  }

  #places(at: string): readonly string[] {
    return this.#fold.keys.map((_, index) => `${this.#numbers}[${at} + ${index}]`);
  }

  #store(at: string, parts: readonly string[]): void {
    const stores = this.#places(at).map((place, index) => `${place} = ${parts[index]};`);
    this.#e.w.line(stores.join(" "));
  }

  #becomeObjects(): void {
    const { entries, size, owns } = this.#table;
    this.#e.w.line(`${entries} = ${entries}.objects(${size}); ${this.#numbers} = undefined;`);
    if (owns !== undefined) this.#e.w.line(`${owns} = ${entries}.map(() => false);`);
  }
}

function areNumbers(parts: readonly string[]): string {
  return parts.map((part) => `typeof ${part} === "number"`).join(" && ");
}

function literalOf(keys: readonly ElementKey[], parts: readonly string[]): string {
  if (typeof keys[0] === "number") return `[${parts.join(", ")}]`;
  return `{ ${keys.map((key, index) => `${JSON.stringify(key)}: ${parts[index]}`).join(", ")} }`;
}
