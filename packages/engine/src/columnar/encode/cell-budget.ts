/**
 * Keeps the cost of encoding linear in the size of the rows. Columns unroll nested values, which takes exponential time
 * for rows that refer to one object several times, and for trees whose nodes differ in shape. So once a batch has taken
 * more cells than ordinary records do, its rows are measured, and it may take only a multiple of their real size.
 */

import { entriesOf } from "../../lib/values/sparse-arrays.js";
import { TYPE_DEPTH_MAX } from "../column-type.js";

const FIRST_CELLS_PER_ROW = 256;
const FIRST_CELLS = 8192;
const FIRST_COLUMNS = 128;
/** A column takes about 200 bytes of metadata and padding, which this many values must share. */
const VALUES_PER_COLUMN = 32;
/** Records with optional fields take more cells than they have values. */
const CELLS_PER_VALUE = 8;

/** Columns may have this many cells for each value that is present. Beyond that, kind `any` is smaller. */
const CELLS_PER_PRESENT_VALUE = 4;

export function isSparse(cells: number, presentValues: number): boolean {
  return cells > CELLS_PER_PRESENT_VALUE * presentValues;
}

/** The batch must be stored as kind `any`. */
export class NotATable extends Error {}

export class CellBudget {
  readonly #rows: readonly unknown[];
  readonly rowCount: number;
  #left: number;
  #columnsLeft = FIRST_COLUMNS;
  #isMeasured = false;

  constructor(rows: readonly unknown[], count: number) {
    this.#rows = rows;
    this.rowCount = count;
    this.#left = FIRST_CELLS + FIRST_CELLS_PER_ROW * count;
  }

  /** Throws NotATable. */
  spendOnColumns(columns: number): void {
    this.#columnsLeft -= columns;
    this.#check();
  }

  /** Throws NotATable. */
  spend(cells: number): void {
    this.#left -= cells;
    this.#check();
  }

  #check(): void {
    if (this.#left >= 0 && this.#columnsLeft >= 0) return;
    if (this.#isMeasured) throw new NotATable();
    this.#isMeasured = true;
    let values = 0;
    for (let i = 0; i < this.rowCount; i++) values += valuesIn(this.#rows[i], new Set(), 0);
    this.#left += values * CELLS_PER_VALUE;
    this.#columnsLeft += values / VALUES_PER_COLUMN;
    this.#check();
  }
}

/** Counts the values that columns could hold. Throws NotATable if an object occurs twice, which they cannot express. */
function valuesIn(value: unknown, seen: Set<object>, depth: number): number {
  if (typeof value !== "object" || value === null || depth > TYPE_DEPTH_MAX || ArrayBuffer.isView(value)) return 1;
  if (seen.has(value)) throw new NotATable();
  seen.add(value);
  let count = 1;
  for (const part of Array.isArray(value) ? entriesOf(value) : Object.values(value))
    count += valuesIn(part, seen, depth + 1);
  return count;
}
