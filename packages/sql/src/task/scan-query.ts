import type { InputFile } from "volley/extend";
import { fileList, MAY_HAVE_NAN, NO_HIVE_PARTITIONING, quoteName, quoteString, selectList } from "../base/sql-text.js";
import type { SqlType, TableColumn } from "../types/sql-type.js";
import type { FileScanSpec, Reader, Scan, SelectedColumn, SplitPart } from "./file-scan.js";
import type { RowGroupRun } from "./row-groups.js";
import { sharedConversions } from "./wide-text.js";

/** `schemaFiles` are files without rows that add their columns to those of the others, unless those have conversions. */
export function scanQuery(
  { layout, selected }: FileScanSpec,
  { reader, files }: Scan,
  schemaFiles: readonly string[] = [],
): string {
  const extra = reader.conversions === undefined ? schemaFiles : [];
  const sources = files.map(({ part }) => part.file);
  const lists = sharedConversions(selected, reader, files);
  const isListed = (item: SelectedColumn) => item.isStored && lists.elements.has(item.column.name);
  const itemOf = (item: SelectedColumn, from = reader) => `${columnValue(item, sources, from)} AS ${item.alias}`;
  const select = selectList([
    ...selected.filter((item) => !isListed(item)).map((item) => itemOf(item)),
    ...lists.items,
  ]);
  const paths = fileList([...files.map(({ localPath }) => localPath), ...extra]);
  const nan = layout.format === "parquet" ? `, ${MAY_HAVE_NAN}` : "";
  const options = `${NO_HIVE_PARTITIONING}${nan}${reader.options}${extra.length > 0 ? ", union_by_name = true" : ""}`;
  const query = `SELECT ${select} FROM read_${layout.format}(${paths}, ${options})`;
  if (lists.elements.size > 0) {
    const listed = { ...reader, conversions: lists.elements };
    return `SELECT ${selected.map((item) => (isListed(item) ? itemOf(item, listed) : item.alias)).join(", ")} FROM (${query})`;
  }
  // A file with skipped rows has a scan of its own.
  const skipped = files[0]!.part.skippedRows;
  const kept = skipped === undefined ? reader.view?.condition : `file_row_number NOT IN (${skipped.join(", ")})`;
  const inRun = ({ firstRow, endRow }: RowGroupRun) =>
    `${query} WHERE file_row_number >= ${firstRow} AND file_row_number < ${endRow}${kept ? ` AND ${kept}` : ""}`;
  const rows = reader.runs?.map(inRun).join(" UNION ALL ") ?? (kept ? `${query} WHERE ${kept}` : query);
  // OFFSET keeps DuckDB from moving the query's conditions into the scan, where a skipped value could make them fail.
  return skipped === undefined ? rows : `SELECT * FROM (${rows} OFFSET 0)`;
}

function columnValue(
  { column, isStored, fields = [[]] }: SelectedColumn,
  files: readonly InputFile[],
  { view, conversions }: Reader,
): string {
  const { name, type, notNull } = column;
  const value = fieldValues(
    isStored
      ? (view?.columns.get(name)?.sql ?? conversions?.get(name) ?? quoteName(name))
      : partitionValue(files, column),
    type,
    fields,
  );
  if (notNull !== true || conversions?.get(name) === "NULL") return value;
  return `coalesce(${value}, error(${quoteString(`column "${name}" is declared "not null", but has a null value`)}))`;
}

/** Returns a value of `type` that reads only the given fields of `sql`. An empty path stands for all of them. */
function fieldValues(sql: string, type: SqlType, paths: readonly (readonly string[])[]): string {
  if (paths.length === 0) return `CAST(NULL AS ${type.sql})`;
  if (type.id !== "STRUCT" || paths.some((path) => path.length === 0)) return `CAST(${sql} AS ${type.sql})`;
  // The cast matches the fields of a file to those of the table.
  const struct = `CAST(${sql} AS ${type.sql})`;
  const items = type.children.map(({ name, type }) => {
    const inner = paths.filter(([first]) => first!.toLowerCase() === name.toLowerCase()).map((path) => path.slice(1));
    return `${quoteName(name)} := ${fieldValues(`struct_extract(${struct}, ${quoteString(name)})`, type, inner)}`;
  });
  return `struct_pack(${items.join(", ")})`;
}

/** Returns the value of a `key=value` directory for the file whose position among `files` is `file_index`. */
export function partitionValue(files: readonly InputFile[], { name, type }: TableColumn): string {
  const literals = files.map((file) => partitionLiteral(file, name));
  if (literals.every((literal) => literal === literals[0])) return `CAST(${literals[0]} AS ${type.sql})`;
  return `list_extract(CAST([${literals.join(", ")}] AS ${type.sql}[]), CAST(file_index AS BIGINT) + 1)`;
}

/** Returns the value of a file's `key=value` directory as a string constant. */
export function partitionLiteral(file: SplitPart["file"], key: string): string {
  const value = partitionText(file, key);
  return value === undefined ? "NULL" : quoteString(value);
}

/** Returns the value of a file's `key=value` directory, or undefined if it is null. */
export function partitionText(file: SplitPart["file"], key: string): string | undefined {
  return file.partitionValues?.findLast(([name]) => name.toLowerCase() === key.toLowerCase())?.[1] ?? undefined;
}
