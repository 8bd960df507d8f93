import type { RecordBatch, Schema } from "apache-arrow";
import type { FileRange } from "volley/extend";
import { currentScan } from "volley/internal";
import { converterTo, type ValueType } from "volley/schema";
import { rowText } from "../read/bad-records.js";
import type { Column, FormatReader, ReadContext } from "../read/format-reader.js";
import { END, type PullRow } from "../read/pulled-rows.js";
import {
  damagedFile,
  decoding,
  isInRange,
  openRandomAccess,
  type RandomAccess,
  unsupportedFile,
} from "../read/random-access.js";
import { RejectedRow, rowBuilder } from "../read/row-builder.js";
import { storedTypeOf } from "./arrow-types.js";
import { checkData } from "./check-data.js";
import { countRowsBefore, type IpcLayout, readBlock, readLayout, schemaMessage } from "./ipc-messages.js";
import { loadArrow } from "./load-arrow.js";
import { type ArrowSource, describeType, nameOf, unitsOf, type ValueReader, valueReader } from "./to-rows.js";

/** A selected column, and the reader of its values in the current batch. */
interface Cursor {
  readonly column: number;
  readonly type: ValueType;
  read?: ValueReader;
}

export const arrowReader: FormatReader<undefined> = {
  *read(range, context) {
    const input = openRandomAccess(range.file);
    try {
      yield* readRows(input, range, context);
    } finally {
      input.close();
    }
  },

  describe(file) {
    const input = openRandomAccess(file);
    try {
      const { schema } = decoding(input.path, () => readLayout(input));
      return decoding(input.path, () => columnsOf(schema, [])).map(({ name, type, stored, units }) => ({
        units,
        name,
        type,
        stored,
      }));
    } finally {
      input.close();
    }
  },
};

function* readRows(input: RandomAccess, range: FileRange, context: ReadContext): Generator<PullRow> {
  const { path } = input;
  const layout = decoding(path, () => readLayout(input));
  // An empty RDD that was saved without a schema has no columns, and is compatible with any other file.
  if (layout.schema.fields.length === 0) return;
  const cursors: Cursor[] = [];
  const build = rowBuilder(
    range.file,
    decoding(path, () => columnsOf(layout.schema, cursors)),
    context,
  );
  const batches = decoding(path, () => loadArrow().RecordBatchReader.from(messagesOf(input, layout, range)));
  const origin: ArrowSource = {
    Vector: loadArrow().Vector,
    unsupported: (problem) => unsupportedFile(path, `${problem}. Leave it out with the option columns`),
    invalid: (problem) => damagedFile(path, problem),
  };
  const nextBatch = (): RecordBatch | undefined => {
    const { done, value: batch } = batches.next() as IteratorResult<RecordBatch, undefined>;
    // For a stream without batches, Arrow returns an empty placeholder whose nested columns have no children.
    if (done || batch.numRows === 0) return batch ?? undefined;
    for (const { column } of cursors) checkData(batch.data.children[column]!, batch.numRows);
    for (const cursor of cursors)
      cursor.read = valueReader(
        batch.data.children[cursor.column]!,
        nameOf(layout.schema.fields[cursor.column]!),
        origin,
        cursor.type,
      );
    return batch;
  };
  // Counting the rows of the earlier ranges takes many small reads, so it is done only for an error or a bad record.
  let rowsBeforeRange: number | undefined;
  let rowsBeforeBatch = 0;
  let index = 0;
  let rowCount = 0;
  const locateRow = () => {
    rowsBeforeRange ??= countRowsBefore(input, layout, range.start);
    return { path, unit: "row", offset: rowsBeforeRange + rowsBeforeBatch + index } as const;
  };
  context.showPosition?.(locateRow);
  const pull = () => {
    for (index++; index < rowCount; index++) {
      const row = build(index);
      if (!(row instanceof RejectedRow)) return row;
      context.badRecords.report(locateRow(), row, () => rowText(row.row));
    }
    return END;
  };
  const scan = currentScan();
  for (let batch = decoding(path, nextBatch); batch !== undefined; batch = decoding(path, nextBatch)) {
    scan.startBatch(batch.numRows);
    rowsBeforeBatch += rowCount;
    rowCount = batch.numRows;
    index = -1;
    yield pull;
  }
}

/** Yields a stream of the record batches that begin in the range, with the schema and the dictionaries. */
function* messagesOf(input: RandomAccess, layout: IpcLayout, range: FileRange): Generator<Uint8Array> {
  const scan = currentScan();
  yield schemaMessage(layout.schema);
  for (const block of layout.blocks()) {
    if (block.isDictionary || isInRange(range, block.offset)) {
      const bytes = readBlock(input, layout.schema, block);
      scan.reach((block.offset + bytes.length - range.start) / range.length);
      yield bytes;
    } else if (block.offset >= range.start) return;
  }
}

/** Only the columns that are selected add a cursor to `cursors`. */
function columnsOf(schema: Schema, cursors: Cursor[]): Column<number>[] {
  return schema.fields.map((field, column) => ({
    name: nameOf(field),
    type: describeType(field.type),
    stored: storedTypeOf(field.type),
    units: unitsOf(field.type).join(", "),
    reader(type) {
      const cursor: Cursor = { column, type };
      cursors.push(cursor);
      const convert = converterTo(type, "columnar");
      return (index) => convert(cursor.read!(index));
    },
  }));
}
