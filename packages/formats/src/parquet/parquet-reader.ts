import { type FileMetaData, parquetSchema, type RowGroup, type SchemaTree } from "hyparquet";
import type { FileRange } from "volley/extend";
import { currentScan, durationUnits, partsOfField } from "volley/internal";
import { converterTo, isNumeric, type ValueType } from "volley/schema";
import { rowText } from "../read/bad-records.js";
import type { Column, FormatReader, ReadContext, RowRange } from "../read/format-reader.js";
import { mergeRanges } from "../read/merged-ranges.js";
import { END, type PullRow } from "../read/pulled-rows.js";
import { decoding, isInRange, type RandomAccess } from "../read/random-access.js";
import { RejectedRow, rowBuilder } from "../read/row-builder.js";
import { ColumnCursor, isFlat } from "./column-cursor.js";
import { chunkStart } from "./column-pages.js";
import { calendarCheck } from "./legacy-calendar.js";
import { openParquet, readFooter } from "./parquet-footer.js";
import { decoderOf, schemaForDecoding, valueConverter } from "./parquet-types.js";
import { pruneSchema } from "./prune-schema.js";
import { storedTypeOf } from "./stored-elements.js";
import { isAlwaysValid } from "./valid-columns.js";

/** How a table format changes what a Parquet file holds. */
export interface ParquetView {
  /** Renames and drops stored fields. */
  readonly mapMetadata?: (stored: FileMetaData) => FileMetaData;
  /** Returns the columns of the rows. */
  readonly mapColumns?: (stored: Column<undefined>[]) => Column<undefined>[];
  /** Leaves out the row groups that have none of these rows. */
  readonly rows?: RowRange | undefined;
  /** Is given the rows that will be read, and returns a test that is called with their indexes in ascending order. */
  readonly deletionTest?: ((rows: RowRange) => ((row: number) => boolean) | undefined) | undefined;
}

export const parquetReader: FormatReader<undefined> = {
  read(range, context) {
    const wanted = range.file.onlyRows && new Set(range.file.onlyRows);
    return readParquet(range, context, { deletionTest: () => wanted && ((row) => !wanted.has(row)) });
  },

  describe(file) {
    const input = openParquet(file);
    try {
      return columnsOf(input, readFooter(input), [], {}).map(({ name, type, stored, units }) => ({
        name,
        type,
        stored,
        units,
      }));
    } finally {
      input.close();
    }
  },
};

export function* readParquet(range: FileRange, context: ReadContext, view: ParquetView): Generator<PullRow> {
  const { mapMetadata = (same) => same, mapColumns = (same) => same, rows, deletionTest } = view;
  const input = openParquet(range.file);
  try {
    const metadata = decoding(input.path, () => mapMetadata(readFooter(input)));
    const cursors: ColumnCursor[] = [];
    const columns = mapColumns(columnsOf(input, metadata, cursors, context, view.mapColumns !== undefined));
    // An empty RDD that was saved without a schema has no columns, and is compatible with any other file.
    if (columns.length === 0) return;
    // The view of a table has its partition columns already, with their types.
    const file = view.mapColumns === undefined ? range.file : { ...range.file, partitionValues: [] };
    const build = rowBuilder(file, columns, context);
    const groups = rowGroupsOf(metadata, range).filter(({ start, end }) => !rows || (start < rows[1] && end > rows[0]));
    if (groups.length === 0) return;
    const isDeleted = deletionTest?.([groups[0]!.start, groups.at(-1)!.end]);
    const chunks = groups.flatMap(({ group }) => cursors.flatMap((one) => one.wholeChunks(group)));
    const merging = { ...input, read: mergeRanges(chunks, input.read) };
    const scan = currentScan();
    const rowsBefore = scan.rows;
    const rowCount = groups.reduce((sum, { start, end }) => sum + end - start, 0);
    scan.follow(() => (scan.rows - rowsBefore) / rowCount);
    let offset = 0;
    context.showPosition?.(() => ({ path: input.path, unit: "row", offset }));
    let groupEnd = 0;
    const pull = () => {
      for (offset++; offset < groupEnd; offset++) {
        if (isDeleted?.(offset) === true) {
          for (const cursor of cursors) cursor.next();
          continue;
        }
        const row = build(undefined);
        if (!(row instanceof RejectedRow)) return row;
        report(context, input.path, offset, row);
      }
      return END;
    };
    for (const { group, start, end } of groups) {
      for (const cursor of cursors) cursor.startRowGroup(group, merging);
      offset = start - 1;
      groupEnd = end;
      yield pull;
    }
  } finally {
    input.close();
  }
}

function report({ badRecords }: ReadContext, path: string, offset: number, rejected: RejectedRow): void {
  badRecords.report({ path, unit: "row", offset }, rejected, () => rowText(rejected.row));
}

/** Returns the row groups of a range, each with the indexes of its rows in the file. */
function rowGroupsOf(metadata: FileMetaData, range: FileRange) {
  let end = 0;
  return metadata.row_groups.flatMap((group) => {
    const start = end;
    end += Number(group.num_rows);
    const isWanted = range.file.onlyRows?.some((row) => row >= start && row < end) ?? end > start;
    return isWanted && isInRange(range, midpointOf(group)) ? [{ group, start, end }] : [];
  });
}

/** Only the columns that are selected add a cursor to `cursors`, and only those are read from the file. */
function columnsOf(
  input: RandomAccess,
  metadata: FileMetaData,
  cursors: ColumnCursor[],
  { isInlined = false, usedParts = "all", type: rowType }: Partial<ReadContext>,
  isTable = false,
): Column<undefined>[] {
  const annotated = decoding(input.path, () => parquetSchema(metadata));
  const root = schemaForDecoding(annotated);
  const file = { path: input.path, checkCalendar: calendarCheck(input.path, metadata), isTable };
  const arrowSchema = metadata.key_value_metadata?.find(({ key }) => key === "ARROW:schema")?.value;
  const durations = arrowSchema === undefined ? undefined : durationUnits(arrowSchema);
  return annotated.children.map((node) => {
    const decoder = decoding(input.path, () => decoderOf(node, file));
    const open = (type: ValueType) => {
      // A schema could reject any leaf.
      const used = rowType === undefined ? pruneSchema(node, partsOfField(usedParts, node.element.name)) : node;
      const decode = valueConverter(decoderOf(used, { ...file, column: node.element.name }, type), input.path);
      const convert = type.kind === "unknown" ? undefined : converterTo(type, "columnar");
      const cursor = decoding(input.path, () => new ColumnCursor(root, schemaForDecoding(used), isInlined));
      cursors.push(cursor);
      return { cursor, convert: convert === undefined ? decode : (value: unknown) => convert(decode(value)) };
    };
    return {
      name: node.element.name,
      type: decoder.type,
      stored: decoder.stored,
      units: [...timeUnits(node), ...(durations?.get(node.element.name) ?? [])].join(", "),
      reader(type) {
        const { cursor, convert } = open(type);
        return () => convert(cursor.next());
      },
      inline(type) {
        if (!isFlat(node) || decoderOf(node, file, type).convert !== undefined) return undefined;
        const { cursor, convert } = open(type);
        cursor.wantsNumbers = isNumeric(type.kind);
        return { state: cursor, convert, code: nextValueCode };
      },
      isAlwaysValid: (type) => isFlat(node) && isAlwaysValid(node.element, decoder, type, metadata.row_groups),
    };
  });
}

function timeUnits({ element, children }: SchemaTree): string[] {
  const unit = /^time_(.*)/.exec(storedTypeOf(element) ?? "")?.[1];
  return unit === undefined ? children.flatMap(timeUnits) : [unit];
}

/** Each column gets its own copy of this code, which V8 specializes for the column's kind of array. */
function nextValueCode(cursor: string): string {
  const index = `${cursor}.codes === undefined ? ${cursor}.at++ : ${cursor}.codes[${cursor}.at++]`;
  return `${cursor}.at < ${cursor}.length ? ${cursor}.values[${index}] : ${cursor}.next()`;
}

/** As in Spark, a row group belongs to the range that contains its middle. */
function midpointOf({ columns }: RowGroup): number {
  const chunks = columns.flatMap(({ meta_data: chunk }) => chunk ?? []);
  const bytes = chunks.reduce((sum, chunk) => sum + Number(chunk.total_compressed_size), 0);
  const midpoint = chunks[0] === undefined ? 0 : chunkStart(chunks[0]) + bytes / 2;
  // A damaged offset must not make every range skip the group.
  return Math.max(0, midpoint || 0);
}
