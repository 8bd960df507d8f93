/** Writes the result of a query as the data files of a Delta table, in tasks. */

import type { Batch, OutputWriter, TaskOutput } from "volley/extend";
import type {
  DeltaFileLayout,
  FieldStatistics,
  partitionOfStrings,
  TableField,
  TableType,
  WrittenDeltaFile,
} from "volley/formats";
import { quoteName } from "../base/sql-text.js";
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
  // DuckDB never splits a row group for either limit.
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
        const strings = copiedTo === "" ? [] : copiedTo.split("/").map(valueOf);
        // See `fileColumns`.
        const root = layout.changeType === undefined ? null : strings.pop();
        const { directory, values } = partitionOf(layout, strings);
        file = output.create({ directory: [root, directory].filter(Boolean).join("/"), extension: ".parquet" });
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
