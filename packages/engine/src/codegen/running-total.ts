/**
 * A total that rows are merged into one after the other. Where the merging function makes a new array or object of the old one part by part, the
 * parts lie in variables from its first result on, which is built once, after the last row.
 */

import { partsFold } from "./parts-fold.js";
import type { PipelineDraft } from "./pipeline-draft.js";
import { type RowRef, tupleRef, valueRef, wholeText } from "./row-ref.js";

/** More parts stay in their value: each is a variable of the whole function. */
const PARTS_MAX = 16;

/** Where a total lies, while only the emitted code holds it. */
export interface TotalPlace {
  /** The total as an argument. */
  readonly ref: RowRef;
  /** The place of a part, to read and to assign to. */
  part(key: number | string): string;
}

/** In a variable or an entry of a table. */
export function placeOf(total: string): TotalPlace {
  return { ref: valueRef(total), part: (key) => `${total}[${JSON.stringify(key)}]` };
}

export class RunningTotal implements TotalPlace {
  /** The variable that has it, but for the parts that lie apart. */
  readonly text: string;
  /** Whether the total is something that only the emitted code holds. */
  readonly own: string;
  readonly #parts: ReadonlyMap<number | string, string>;

  /** `f`: the merging function. */
  constructor(draft: PipelineDraft, f: unknown) {
    [this.text, this.own] = [draft.total("v"), draft.let("own", "false")];
    const keys = partsFold(f)?.keys ?? [];
    this.#parts = new Map(keys.length > PARTS_MAX ? [] : keys.map((key) => [key, draft.total("part")]));
  }

  get ref(): RowRef {
    const parts = [...this.#parts];
    if (parts.length === 0) return valueRef(this.text);
    if (parts.every(([key]) => typeof key === "number")) return tupleRef(...parts.map(([, part]) => valueRef(part)));
    return valueRef(`{ ${parts.map(([key, part]) => `${key}: ${part}`).join(", ")} }`);
  }

  part(key: number | string): string {
    return this.#parts.get(key) ?? placeOf(this.text).part(key);
  }

  /** Statements that lay the parts of a first result of the function into their variables. */
  get takeApart(): string {
    return [...this.#parts].map(([key, part]) => `${part} = ${placeOf(this.text).part(key)};`).join(" ");
  }

  /** A statement that puts the total together again. */
  get putTogether(): string {
    return this.#parts.size === 0 ? "" : `if (${this.own}) ${this.text} = ${wholeText(this.ref)};`;
  }
}
