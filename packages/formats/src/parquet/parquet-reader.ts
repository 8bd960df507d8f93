import { type FileMetaData, parquetSchema, type RowGroup } from "hyparquet";
import { converterTo, type FileRange, mergeRanges } from "volley/extend";
import { rowText } from "../read/bad-records.js";
import type { Column, FormatReader, ReadContext } from "../read/format-reader.js";
import { decoding, isInRange, type RandomAccess } from "../read/random-access.js";
import { RejectedRow, rowBuilder } from "../read/row-builder.js";
import { ColumnCursor } from "./column-cursor.js";
import { chunkStart } from "./column-pages.js";
import { calendarCheck } from "./legacy-calendar.js";
import { openParquet, readFooter } from "./parquet-footer.js";
import { decoderOf, schemaForDecoding, valueConverter } from "./parquet-types.js";

/** How a table format changes what a Parquet file holds. */
export interface ParquetView {
  /** Renames and drops stored fields. */
  readonly mapMetadata?: (stored: FileMetaData) => FileMetaData;
  /** Returns the columns of the rows. */
  readonly mapColumns?: (stored: Column<undefined>[]) => Column<undefined>[];
  /** It is called with ascending row indexes. */
  readonly isDeleted?: ((row: number) => boolean) | undefined;
}

export const parquetReader: FormatReader<undefined> = {
  read: (range, context) => readParquet(range, context, {}),

  describe(file) {
    const input = openParquet(file);
    try {
      return columnsOf(input, readFooter(input), []).map(({ name, type, stored }) => ({ name, type, stored }));
    } finally {
      input.close();
    }
  },
};

export function* readParquet(range: FileRange, context: ReadContext, view: ParquetView): Generator<unknown> {
  const input = openParquet(range.file);
  try {
    yield* readRows(input, range, context, view);
  } finally {
    input.close();
  }
}

function* readRows(input: RandomAccess, range: FileRange, context: ReadContext, view: ParquetView): Generator<unknown> {
  const { mapMetadata = (same) => same, mapColumns = (same) => same, isDeleted } = view;
  const metadata = decoding(input.path, () => mapMetadata(readFooter(input)));
  const cursors: ColumnCursor[] = [];
  const columns = mapColumns(columnsOf(input, metadata, cursors));
  // An empty RDD that was saved without a schema has no columns, and is compatible with any other file.
  if (columns.length === 0) return;
  const build = rowBuilder(range.file, columns, context);
  const isRead = (group: RowGroup) => group.num_rows !== 0n && isInRange(range, midpointOf(group));
  const chunks = metadata.row_groups
    .filter(isRead)
    .flatMap((group) => cursors.flatMap((one) => one.wholeChunks(group)));
  const merging = { ...input, read: mergeRanges(chunks, input.read) };
  let end = 0;
  for (const group of metadata.row_groups) {
    const start = end;
    end += Number(group.num_rows);
    if (!isRead(group)) continue;
    for (const cursor of cursors) cursor.startRowGroup(group, merging);
    for (let offset = start; offset < end; offset++) {
      if (isDeleted?.(offset) === true) {
        for (const cursor of cursors) cursor.next();
        continue;
      }
      const row = build(undefined);
      if (row instanceof RejectedRow)
        context.badRecords.report({ path: input.path, unit: "row", offset }, row, () => rowText(row.row));
      else yield row;
    }
  }
}

/** Only the columns that are selected add a cursor to `cursors`, and only those are read from the file. */
function columnsOf(input: RandomAccess, metadata: FileMetaData, cursors: ColumnCursor[]): Column<undefined>[] {
  const annotated = decoding(input.path, () => parquetSchema(metadata));
  const root = schemaForDecoding(annotated);
  const file = { path: input.path, checkCalendar: calendarCheck(input.path, metadata) };
  return annotated.children.map((node, index) => {
    const { type: typeName, stored } = decoding(input.path, () => decoderOf(node, file));
    return {
      name: node.element.name,
      type: typeName,
      stored,
      reader(type) {
        const decode = valueConverter(decoderOf(node, file, type), input.path);
        const cursor = new ColumnCursor(input, root, root.children[index]!);
        cursors.push(cursor);
        if (type.kind === "unknown") return () => decode(cursor.next());
        const convert = converterTo(type, "columnar");
        return () => convert(decode(cursor.next()));
      },
    };
  });
}

/** As in Spark, a row group belongs to the range that contains its middle. */
function midpointOf({ columns }: RowGroup): number {
  const chunks = columns.flatMap(({ meta_data: chunk }) => chunk ?? []);
  const bytes = chunks.reduce((sum, chunk) => sum + Number(chunk.total_compressed_size), 0);
  const midpoint = chunks[0] === undefined ? 0 : chunkStart(chunks[0]) + bytes / 2;
  // A damaged offset must not make every range skip the group.
  return Math.max(0, midpoint || 0);
}
