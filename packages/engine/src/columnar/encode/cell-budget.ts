/**
 * Keeps the cost of encoding linear in the size of the rows. Columns unroll nested values, which takes exponential time
 * for rows that refer to one object several times, and for trees whose nodes differ in shape. So once a batch has taken
 * more cells than ordinary records do, its rows are measured, and it may take only a multiple of their real size.
 */

import { TYPE_DEPTH_MAX } from "../column-type.js";

const FIRST_CELLS_PER_ROW = 256;
const FIRST_CELLS = 8192;
/** Setting up a column takes about as long as filling this many cells. */
const CELLS_PER_COLUMN = 64;
/** Records with optional fields take more cells than they have values. */
const CELLS_PER_VALUE = 8;

/** The batch must be stored as kind `any`. */
export class NotATable extends Error {}

export class CellBudget {
  readonly #rows: readonly unknown[];
  readonly rowCount: number;
  #left: number;
  #isMeasured = false;

  constructor(rows: readonly unknown[], count: number) {
    this.#rows = rows;
    this.rowCount = count;
    this.#left = FIRST_CELLS + FIRST_CELLS_PER_ROW * count;
  }

  /** Throws NotATable. */
  spendOnColumn(): void {
    this.spend(CELLS_PER_COLUMN);
  }

  /** Throws NotATable. */
  spend(cells: number): void {
    this.#left -= cells;
    if (this.#left < 0 && !this.#isMeasured) {
      this.#isMeasured = true;
      for (let i = 0; i < this.rowCount; i++) this.#left += CELLS_PER_VALUE * valuesIn(this.#rows[i], new Set(), 0);
    }
    if (this.#left < 0) throw new NotATable();
  }
}

/** Counts the values that columns could hold. Throws NotATable if an object occurs twice, which they cannot express. */
function valuesIn(value: unknown, seen: Set<object>, depth: number): number {
  if (typeof value !== "object" || value === null || depth > TYPE_DEPTH_MAX || ArrayBuffer.isView(value)) return 1;
  if (seen.has(value)) throw new NotATable();
  seen.add(value);
  let count = 1;
  for (const part of Array.isArray(value) ? value : Object.values(value)) count += valuesIn(part, seen, depth + 1);
  return count;
}
