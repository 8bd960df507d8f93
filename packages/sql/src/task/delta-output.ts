/** Writes the result of a query as the data files of a Delta table, in tasks. */

import type { DuckDBMapValue, DuckDBValue } from "@duckdb/node-api";
import type { Batch, OutputWriter, TaskOutput } from "volley/extend";
import type {
  DeltaFileLayout,
  FieldStatistics,
  partitionOfStrings,
  TableField,
  TableType,
  WrittenDeltaFile,
} from "volley/formats";
import { fileList, quoteName } from "../base/sql-text.js";
import type { KernelConnection } from "./kernel.js";
import type { Piece } from "./pieces.js";

/** A change of one row rewrites a whole file, so DuckDB starts another one at this size. */
const FILE_BYTES = 256 * 2 ** 20;

export interface DeltaPiece extends Piece {
  /** DuckDB's `key=value` directories. */
  readonly directory: string;
  /** Only the first piece of a file has them. */
  readonly statistics: readonly FieldStatistics[];
}

/** Returns the further options of COPY, each after a comma. */
export function deltaCopyOptions({ stored, hasOneRowGroupPerFile }: DeltaFileLayout): string {
  const hasIds = stored.some(({ fieldId }) => fieldId !== undefined);
  // DuckDB ignores a limit of row groups beside one of bytes, and never splits a row group for either.
  const limit = hasOneRowGroupPerFile ? "ROW_GROUPS_PER_FILE 1" : `FILE_SIZE_BYTES ${FILE_BYTES}`;
  return `, ${limit}${hasIds ? `, FIELD_IDS {${stored.map(fieldIds).join(", ")}}` : ""}`;
}

function fieldIds({ physicalName, fieldId, type }: TableField): string {
  return `${quoteName(physicalName)}: {${[`__duckdb_field_id: ${Number(fieldId)}`, ...innerIds(type)].join(", ")}}`;
}

function innerIds(type: TableType): string[] {
  const part = (name: string, of: TableType) => {
    const ids = innerIds(of);
    return ids.length === 0 ? [] : [`"${name}": {${ids.join(", ")}}`];
  };
  if (type.kind === "struct") return type.fields.map(fieldIds);
  if (type.kind === "array") return part("element", type.element);
  return type.kind === "map" ? [...part("key", type.key), ...part("value", type.value)] : [];
}

/** `reported` is what COPY returns as `column_statistics`: the statistics of the footer, over all row groups. */
export function fieldStatistics({ indexed }: DeltaFileLayout, reported: DuckDBValue | undefined): FieldStatistics[] {
  const mapOf = (map: DuckDBValue | undefined) =>
    new Map((map as DuckDBMapValue | null | undefined)?.entries.map(({ key, value }) => [key, value]));
  const pathToValues = mapOf(reported);
  return indexed.map((path) => {
    const values = mapOf(pathToValues.get(path.map(({ physicalName }) => quoteName(physicalName)).join(".")));
    const text = (name: string) => (values.get(name) ?? undefined) as string | undefined;
    const nulls = text("null_count");
    const nullCount = nulls === undefined ? undefined : Number(nulls);
    return text("has_nan") === "true" ? { nullCount } : { nullCount, min: text("min"), max: text("max") };
  });
}

/** Whether a bound begins with U+FEFF. DuckDB's client drops that character, so the reported bound would be wrong. */
export async function hasByteOrderMarks(
  files: readonly { path: string }[],
  connection: KernelConnection,
): Promise<boolean> {
  if (files.length === 0) return false;
  const result = await connection.run(
    `SELECT 1 FROM parquet_metadata(${fileList(files.map(({ path }) => path))})
     WHERE starts_with(stats_min_value, chr(65279)) OR starts_with(stats_max_value, chr(65279)) LIMIT 1`,
  );
  return (await result.getRows()).length > 0;
}

/** Copies the files of a task into the table. */
export async function saveDeltaPieces(
  layout: DeltaFileLayout,
  partitionOf: typeof partitionOfStrings,
  batches: AsyncIterable<Batch<DeltaPiece>>,
  output: TaskOutput,
): Promise<WrittenDeltaFile[]> {
  const written: WrittenDeltaFile[] = [];
  let file: OutputWriter | undefined;
  for await (const batch of batches) {
    for (const { first, directory: copiedTo, statistics, bytes, rows } of batch.rows()) {
      if (first) {
        file?.close();
        const { directory, values } = partitionOf(layout, copiedTo === "" ? [] : copiedTo.split("/").map(valueOf));
        file = output.create({ directory, extension: ".parquet" });
        written.push({ name: file.name, rowCount: rows, partitionValues: values, statistics });
      }
      file?.write(bytes, rows);
    }
  }
  return written;
}

function valueOf(segment: string): string | null {
  const text = segment.slice(segment.indexOf("=") + 1);
  return text === "__HIVE_DEFAULT_PARTITION__" ? null : decodeURIComponent(text);
}
