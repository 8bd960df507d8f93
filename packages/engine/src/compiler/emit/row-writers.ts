/** Emits the code that writes a row to a block or to a shuffle segment, without allocating it where possible. */

import { STRUCT_FIELDS_MAX, TUPLE_WIDTH_MAX, TYPE_DEPTH_MAX } from "../../columnar/column-type.js";
import type { RecordShape } from "../../columnar/encode/record-columns.js";
import type { Expression } from "../ir/expression.js";
import { codeOf, SCAN } from "./expressions.js";
import type { FunctionBuilder } from "./function-builder.js";

/** `writer` names a `BlockWriter`. */
export function emitBlockWrite(fn: FunctionBuilder, writer: string, row: Expression): void {
  const { batch, index } = SCAN;
  if (row.kind === "stored") {
    const source = row.path.length === 0 ? batch : "$valueRows";
    if (source !== batch) fn.beforeRows.add(`const ${source} = t.batches.elementRows(${batch}, 1);`);
    fn.w.line(`${writer}.pushRow(${source}, ${index});`);
  } else if (isWrittenByField(row)) emitFields(fn, row, (shape) => `${writer}.records(${shape})`);
  else if (row.kind === "tuple" && row.items.length === 2)
    fn.w.line(`${writer}.pushPair(${row.items.map(codeOf).join(", ")});`);
  else fn.w.line(`${writer}.push(${codeOf(row)});`);
}

/** `writer` names a `SegmentWriter`, and `partition` is code for the row's reduce partition. */
export function emitSegmentWrite(fn: FunctionBuilder, writer: string, partition: string, row: Expression): void {
  const [key, value] = row.kind === "tuple" && row.items.length === 2 ? row.items : [];
  if (key !== undefined && value?.kind === "stored") {
    fn.w.line(`${writer}.holdPair(${partition}, ${codeOf(key)}, ${SCAN.index});`);
    fn.afterRows.add(`${writer}.takeBatch(${SCAN.batch}, ${JSON.stringify(value.path)});`);
  } else if (isWrittenByField(row)) emitFields(fn, row, (shape) => `${writer}.records(${partition}, ${shape})`);
  else if (key !== undefined && value !== undefined)
    fn.w.line(`${writer}.pushPair(${partition}, ${codeOf(key)}, ${codeOf(value)});`);
  else fn.w.line(`${writer}.push(${partition}, ${codeOf(row)});`);
}

/** Whether a literal has the layout of a struct column. */
function isStruct(row: Expression): boolean {
  if (row.kind === "object") return row.items.length <= STRUCT_FIELDS_MAX;
  return row.kind === "tuple" && row.items.length > 0 && row.items.length <= TUPLE_WIDTH_MAX;
}

/** A pair of two ordinary values has its own, simpler path through the writers. */
function isWrittenByField(row: Expression): boolean {
  if (row.kind === "tuple" && row.items.length === 2)
    return row.items.some((it) => isStruct(it) || it.kind === "field");
  return isStruct(row) || row.kind === "field";
}

/** Writes each leaf of a literal to its column. `columnsOf` returns code for the `RecordColumns` of a shape. */
function emitFields(fn: FunctionBuilder, row: Expression, columnsOf: (shape: string) => string): void {
  const leaves: Expression[] = [];
  const shape = fn.let("shape", JSON.stringify(shapeOf(row, leaves)));
  const columns = fn.fresh("columns");
  const at = fn.fresh("at");
  fn.w.line(`const ${columns} = ${columnsOf(shape)}, ${at} = ${columns}.count;`);
  for (const [column, leaf] of leaves.entries()) {
    if (leaf.kind === "field")
      fn.w.line(`${SCAN.lines}.copy(${SCAN.index}, ${leaf.index}, ${columns}.strings[${column}]);`);
    else fn.w.line(`${columns}.values[${column}][${at}] = ${codeOf(leaf)};`);
  }
  fn.w.line(`${columns}.added();`);
}

/** Returns the shape of a literal and appends its leaves, in order. */
function shapeOf(row: Expression, leaves: Expression[], depth = 0): RecordShape {
  const hasColumns = depth < TYPE_DEPTH_MAX && isStruct(row);
  if (row.kind === "tuple" && hasColumns) return row.items.map((item) => shapeOf(item, leaves, depth + 1));
  if (row.kind === "object" && hasColumns)
    return Object.fromEntries(row.items.map((item, at) => [row.names[at], shapeOf(item, leaves, depth + 1)]));
  leaves.push(row);
  return row.kind === "field" ? "text" : "value";
}
