/**
 * What a function that chooses between two rows (`pick-function.ts`) reads of the entries of a key table, where all of that is numbers: they lie side by side in one
 * typed array, a mark before them. So a row reads one place of memory, and not an object and a box for each fraction in it. The objects stay where they are, and get their
 * numbers back when somebody wants them.
 */

import type { CodeWriter } from "./code-writer.js";

type Key = number | string;

/** Of the first of an entry's places: its parts lie here. */
const IS_HERE = 1;
/** Rows of a key, on average, from which it pays to move its parts here and back. */
const ROWS_MIN = 2;
/** 8 MiB: entries beyond that lie outside of the processor's caches anyway, and keep their parts in their objects. */
const NUMBERS_MAX = 1 << 20;

/** Names of variables of the emitted code, the parts' keys, and expressions for the table's entries and the slot at hand. */
export interface FlatNames {
  readonly keys: readonly Key[];
  readonly numbers: string;
  readonly entries: string;
  readonly slot: string;
  /** How many rows the table has taken. */
  readonly rows: string;
}

export class FlatParts {
  readonly keys: readonly Key[];
  readonly #names: FlatNames;

  constructor(names: FlatNames) {
    this.#names = names;
    this.keys = names.keys;
  }

  /** Statement for a table without entries. */
  get fresh(): string {
    return `${this.#names.numbers} = t.noParts();`;
  }

  /** Expression: where the places of the entry at hand begin. */
  get start(): string {
    return `${this.#names.slot} * ${this.keys.length + 1}`;
  }

  /** Expression: whether the parts of the entry lie here; its places begin at `at`. */
  has(at: string): string {
    const { numbers } = this.#names;
    return `${at} < ${numbers}.length && ${numbers}[${at}] === ${IS_HERE}`;
  }

  /** Expression: whether the parts of an entry that is somewhere else should be here. */
  pays(at: string): string {
    const { rows, entries } = this.#names;
    return `${rows} > ${ROWS_MIN} * ${entries}.length && ${at} <= ${NUMBERS_MAX - this.keys.length - 1}`;
  }

  /** Statements that take the parts of an entry. */
  take(at: string): string {
    const { numbers, entries, slot } = this.#names;
    const parts = this.keys.map((key) => `$o[${JSON.stringify(key)}]`);
    const areNumbers = parts.map((part) => `typeof ${part} === "number"`).join(" && ");
    const taken = parts.map((part, index) => `${this.#partAt(at, index)} = ${part};`).join(" ");
    const room = `${numbers} = t.roomForParts(${numbers}, ${at} + ${parts.length + 1});`;
    return `const $o = ${entries}[${slot}]; if (${areNumbers}) { ${room} ${numbers}[${at}] = ${IS_HERE}; ${taken} }`;
  }

  /** Expression: an object with the parts that lie at `at`, for who only reads them. */
  shown(at: string): string {
    return `({ ${this.keys.map((key, index) => `${JSON.stringify(key)}: ${this.#partAt(at, index)}`).join(", ")} })`;
  }

  /** Writes what puts other parts there, or, where one of them is no number, `whole` into the entry's own place. */
  show(w: CodeWriter, at: string, parts: readonly string[], whole: string): void {
    const { numbers, entries, slot } = this.#names;
    w.branch(
      parts.map((part) => `typeof ${part} === "number"`).join(" && "),
      () => w.line(parts.map((part, index) => `${this.#partAt(at, index)} = ${part};`).join(" ")),
      () => w.line(`${entries}[${slot}] = ${whole}; ${numbers}[${at}] = 0;`),
    );
  }

  /** Statement that gives the entry at hand its parts back, if they lie here. */
  release(at: string): string {
    const { numbers, entries, slot } = this.#names;
    return `if (${this.has(at)}) { ${this.#giveBack(at, `${entries}[${slot}]`)} ${numbers}[${at}] = 0; }`;
  }

  #giveBack(at: string, entry: string): string {
    const given = this.keys.map((key, index) => `$o[${JSON.stringify(key)}] = ${this.#partAt(at, index)};`);
    return `const $o = ${entry}; ${given.join(" ")}`;
  }

  #partAt(at: string, index: number): string {
    return `${this.#names.numbers}[${at} + ${index + 1}]`;
  }
}
