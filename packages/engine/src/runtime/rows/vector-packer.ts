/** Packs the vectors of a partition into blocks, for `packVectors`. */

import { VolleyError } from "../../lib/errors.js";

/** Consecutive vectors of one partition. */
export interface VectorBlock {
  /** The number of vectors, which is at least 1. */
  readonly rowCount: number;
  /** The length of each vector. */
  readonly size: number;
  /** Element `d` of vector `i` is `values[i * size + d]`. */
  readonly values: Float64Array;
  /** The label of each vector. Empty if the rows had no labels. */
  readonly labels: Float64Array;
}

/** Large enough to make the cost per block negligible, and small enough (1 MiB of values) for any executor. */
const ROWS_MAX = 4096;
const VALUES_MAX = 1 << 17;

export class VectorPacker {
  rowCount = 0;
  /** The first row of the partition determines these. */
  #size = -1;
  #hasLabels = false;
  #capacity = 0;
  #values = new Float64Array(0);
  #labels = new Float64Array(0);

  /** Returns whether the block is full. Throws INVALID_DATA for a row that is not a vector like the first one. */
  add(row: unknown): boolean {
    const hasLabel = Array.isArray(row) && row.length === 2 && typeof row[1] === "object";
    const vector = (hasLabel ? row[1] : row) as ArrayLike<unknown>;
    if (!Array.isArray(vector) && !(ArrayBuffer.isView(vector) && "length" in vector))
      throw invalid("each row must be an array of numbers, a typed array, or a [label, vector] pair");
    if (this.rowCount === 0) this.#startBlock(vector.length, hasLabel);
    const size = this.#size;
    if (vector.length !== size) throw invalid(`a vector has ${vector.length} elements, but an earlier one has ${size}`);
    if (hasLabel !== this.#hasLabels) throw invalid("either all rows or none must have a label");
    if (hasLabel) this.#labels[this.rowCount] = numberOf(row[0], "a label");
    const values = this.#values;
    for (let d = 0, at = this.rowCount * size; d < size; d++) values[at + d] = numberOf(vector[d], "an element");
    return ++this.rowCount === this.#capacity;
  }

  #startBlock(size: number, hasLabels: boolean): void {
    if (this.#size < 0) {
      this.#size = size;
      this.#hasLabels = hasLabels;
    }
    this.#capacity = Math.max(1, Math.min(ROWS_MAX, Math.floor(VALUES_MAX / this.#size)));
    this.#values = new Float64Array(this.#capacity * this.#size);
    this.#labels = new Float64Array(this.#hasLabels ? this.#capacity : 0);
  }

  take(): VectorBlock {
    const { rowCount } = this;
    const size = this.#size;
    this.rowCount = 0;
    if (rowCount === this.#capacity) return { rowCount, size, values: this.#values, labels: this.#labels };
    return { rowCount, size, values: this.#values.slice(0, rowCount * size), labels: this.#labels.slice(0, rowCount) };
  }
}

function numberOf(value: unknown, what: string): number {
  if (typeof value === "number") return value;
  throw invalid(`${what} must be a number, but is ${value === null ? "null" : `of type ${typeof value}`}`);
}

function invalid(problem: string): VolleyError {
  return new VolleyError("INVALID_DATA", `packVectors: ${problem}`);
}
