/** Prepares a part of a Parquet file for a scan: chooses its row groups, and copies what DuckDB cannot read in place. */

import { readFile, readFileRange } from "volley/extend";
import { fileList, NO_HIVE_PARTITIONING } from "../base/sql-text.js";
import type { RangeOperand } from "../logical/nodes.js";
import { fieldType, structType } from "../types/sql-type.js";
import { type FileView, viewOfDataFile } from "./data-file.js";
import type { Reader, SelectedColumn, Staging } from "./file-scan.js";
import { stageColumns, stageFooter } from "./parquet-file.js";
import { writeChunks } from "./pieces.js";
import { selectRowGroups } from "./row-groups.js";
import { leavesOf } from "./statistics.js";

/** Up to this size, copying a whole Parquet file is cheaper than finding its column chunks. */
const SMALL_FILE_BYTES = 2 ** 16;

export async function stageParquet(staging: Staging): Promise<Reader> {
  const { spec, connection, isInPlace, joinKeys } = staging;
  const { localPath: path, part } = staging.file;
  const { file, run } = part;
  const read = (start: number, length: number) => readFileRange(file, start, length);
  const isCopiedWhole = !isInPlace && (file.size <= SMALL_FILE_BYTES || file.isSequential === true);
  if (isCopiedWhole) writeChunks(path, readFile(file));
  const footerStart = isInPlace || isCopiedWhole ? undefined : await stageFooter(file, path, read);

  const table = spec.layout.format === "parquet" ? spec.layout.table : undefined;
  const view = table && (await viewOfDataFile(table, part, path, connection));
  const stored = storedColumns(spec.selected, view);
  // The footer counts deleted rows too.
  const rowLimit = view?.condition === undefined ? staging.rowLimit : undefined;
  const asSplit = { options: "", view, runs: run && [run] };
  const columnOf = (alias: string) => stored.find((item) => item.alias === alias)?.column;
  const select = async () => {
    const filter = await staging.filter();
    if (filter === undefined && rowLimit === undefined) return asSplit;
    return { ...asSplit, ...(await selectRowGroups(path, { within: run, filter, columnOf, rowLimit }, connection)) };
  };
  if (isInPlace) {
    // DuckDB skips row groups itself, unless a cast, a rebuilt struct or a null check is between the scan and the filter.
    const isHidden = ({ column, path }: RangeOperand) => path.length > 0 || columnOf(column)?.notNull === true;
    const needsHelp =
      joinKeys.some(({ operand }) => operand.isCast || isHidden(operand)) ||
      (spec.range !== undefined && leavesOf(spec.range).some(({ operand }) => isHidden(operand)));
    return needsHelp && file.size > SMALL_FILE_BYTES ? select() : asSplit;
  }
  if (footerStart === undefined) return rowLimit === undefined ? asSplit : select();
  const query = async (sql: string) => (await connection.run(sql)).getRows();
  const reader = await select();
  // Without stored columns, DuckDB needs only the numbers of rows in the footer.
  if (reader.runs?.length === 0 || stored.length === 0) return reader;
  // DuckDB reads all of a struct that it has to cast to the table's type.
  const narrowed = stored.filter(({ fields }) => fields !== undefined);
  const inFile =
    narrowed.length === 0
      ? []
      : await connection.columnsOf(`FROM read_parquet(${fileList([path])}, ${NO_HIVE_PARTITIONING})`);
  const castsStructs = narrowed.some(
    ({ column }) => fieldType(structType(inFile), [column.name])?.sql !== column.type.sql,
  );
  const fields = stored.flatMap(({ column, fields = [[]] }) =>
    (castsStructs ? [[]] : fields).map((field) => [column.name, ...field]),
  );
  await stageColumns(path, footerStart, { fields, runs: reader.runs }, { read, query });
  return { ...reader, castsStructs };
}

/** Returns the selected columns that a file stores, under the names that it has for them. */
function storedColumns(selected: readonly SelectedColumn[], view: FileView | undefined): SelectedColumn[] {
  return selected.flatMap((item) => {
    if (!item.isStored || view === undefined) return item.isStored ? [item] : [];
    const { stored, isPlain } = view.columns.get(item.column.name)!;
    if (stored === undefined) return [];
    // Without the alias, filters do not use the statistics of a column whose values are converted.
    return isPlain
      ? { ...item, column: { ...item.column, name: stored.name } }
      : { alias: "", column: stored, isStored: true };
  });
}
