/** Rows on their way into a block whose values lie in variables, or in a file's bytes: each goes into its column, and the row is never built (`RecordColumns`). */

import { TUPLE_WIDTH_MAX } from "../columnar/column-type.js";
import type { RecordShape } from "../columnar/record-columns.js";
import type { OperatorEmitter } from "./operator-emitter.js";
import { copyText, type LineRef, partOf, type RowRef, type TextRef, wholeText } from "./row-ref.js";

/** Whether parts of the row go into columns of their own: then it is not built. */
export function isApart(row: RowRef): boolean {
  if (row.kind === "tuple") return row.items.length !== 2 || row.items.some(isApart);
  return row.kind === "object" || isBytes(row);
}

/** A text of a file that is no string yet. */
function isBytes(row: RowRef): row is TextRef | (LineRef & { readonly part: number }) {
  return row.kind === "text" || (row.kind === "line" && typeof row.part === "number");
}

/** Puts each value of a row into its column. `columnsOf` gives an expression for the `RecordColumns` of rows of a shape. */
export function emitRecord<P>(
  e: OperatorEmitter<P>,
  row: RowRef,
  columnsOf: (shape: string) => string,
  valueText: (value: RowRef) => string,
): void {
  const [records, at] = [e.fresh("r"), e.fresh("at")];
  const leaves: RowRef[] = [];
  const shape = shapeOf(row, leaves);
  e.w.line(`const ${records} = ${columnsOf(JSON.stringify(shape))}, ${at} = ${records}.count;`);
  for (const [place, leaf] of leaves.entries()) {
    if (isBytes(leaf)) e.w.line(`${copyText(leaf, `${records}.texts[${place}]`)};`);
    else e.w.line(`${records}.values[${place}][${at}] = ${valueText(leaf)};`);
  }
  e.w.line(`${records}.added();`);
}

/** The same for a row of a partition, in the `SegmentWriter` of this name. */
export function emitSegmentRecord<P>(
  e: OperatorEmitter<P>,
  row: RowRef,
  writer: string,
  partition: string,
  valueText = wholeText,
): void {
  emitRecord(e, row, (shape) => `${writer}.records(${partition}, ${e.let("shape", shape)})`, valueText);
}

/** Adds the values to `leaves`, in order. */
function shapeOf(row: RowRef, leaves: RowRef[]): RecordShape {
  if (row.kind === "tuple" && row.items.length <= TUPLE_WIDTH_MAX)
    return row.items.map((item) => shapeOf(item, leaves));
  if (row.kind === "object")
    return Object.fromEntries(row.names.map((name) => [name, shapeOf(partOf(row, name) as RowRef, leaves)]));
  leaves.push(row);
  return isBytes(row) ? "text" : "value";
}
