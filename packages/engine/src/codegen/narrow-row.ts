/**
 * A row for a function that is called: where the function reads some elements or fields of its row and nothing else of it, it gets a row
 * that has just these, so that the columns of the others are not decoded.
 */

import { type Reads, readsOfParam } from "./param-reads.js";
import { literalOf } from "./reads-literal.js";
import { partAt, type RowRef, valueRef, wholeText } from "./row-ref.js";

/** The row for the user function `f`. */
export function narrowRow(f: unknown, row: RowRef): RowRef {
  return liesInColumns(row) && typeof f === "function" ? rowToRead(readsOfParam(f, 0), row) : row;
}

/** A stand-in for a row of a batch, which can be made later by its index; any other row as it is. */
export function standInRow(reads: Reads, row: RowRef): RowRef {
  return row.kind === "columns" ? rowToRead(reads, row) : row;
}

/** The row for who reads no more than this of it. `textOf` gives an expression for a part. */
export function rowToRead(reads: Reads, row: RowRef, textOf = wholeText): RowRef {
  if (!liesInColumns(row) || reads === undefined) return row;
  const text = literalOf(
    reads,
    [],
    (path, key) => partAt(row, [...path, key]) !== undefined,
    (path) => textOf(partAt(row, path) as RowRef),
  );
  return text === undefined ? row : valueRef(text);
}

/** Pairs that come out of a shuffle do, key and value apart. */
function liesInColumns(row: RowRef): boolean {
  return row.kind === "columns" || (row.kind === "tuple" && row.items.every(liesInColumns));
}
