/** Reads the data files of a Delta or Iceberg table in tasks. */

import type { FileRange, UsedParts } from "volley/extend";
import { currentScan } from "volley/internal";
import { type ParquetView, readParquet } from "../parquet/parquet-reader.js";
import { BadRecords } from "../read/bad-records.js";
import type { RowRange } from "../read/format-reader.js";
import { END, PulledRows, type PullRow } from "../read/pulled-rows.js";
import { type ReadSettings, readContext } from "../scan/read-task.js";
import { deletedRows } from "./deleted-rows.js";
import type { DataFile, TableField } from "./table-snapshot.js";
import { tableView } from "./table-view.js";

export interface TablePartition {
  /** Their files are `DataFile`s. */
  readonly ranges: readonly FileRange[];
  readonly columns: readonly TableField[];
}

export function readTablePartition(
  settings: ReadSettings,
  input: TablePartition,
  _partition: number,
  usedFields?: readonly string[],
  usedParts?: UsedParts,
): Iterable<unknown> {
  return readTableRanges(settings, input, new BadRecords(settings.badRecords), usedFields, usedParts);
}

export function readTableRanges(...parameters: Parameters<typeof pullTableRanges>): Iterable<unknown> {
  return new PulledRows(pullTableRanges(...parameters));
}

function* pullTableRanges(
  settings: ReadSettings,
  { ranges, columns }: TablePartition,
  badRecords: BadRecords,
  usedFields?: readonly string[],
  usedParts?: UsedParts,
): Generator<PullRow> {
  const context = { ...readContext(settings, usedFields, usedParts), reference: undefined, badRecords };
  const onlyCounts = usedFields?.length === 0 && settings.type === undefined && settings.columns === undefined;
  for (const range of currentScan().parts(ranges, ({ length }) => length)) {
    const file: DataFile = range.file;
    // Only the footer tells which rows belong to a part of a file.
    if (onlyCounts && file.rowCount !== undefined && range.length === file.size) {
      context.showPosition(undefined);
      let rowsLeft = file.rowCount;
      yield () => (rowsLeft-- > 0 ? {} : END);
      continue;
    }
    const view: ParquetView = { ...tableView(file, columns), deletionTest: (rows) => deletionTest(file, rows) };
    yield* badRecords.watch(range, readParquet(range, context, view));
  }
}

export function deletionTest(file: DataFile, rows: RowRange): ((row: number) => boolean) | undefined {
  const runs = deletedRows(file, rows);
  let run = runs.next();
  if (run.done === true) return undefined;
  return (row) => {
    while (run.done !== true && run.value[1] <= row) run = runs.next();
    return run.done !== true && run.value[0] <= row;
  };
}
