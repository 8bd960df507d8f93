/** Parquet files have the schema of the first one, and are cut into runs of row groups. */

import { fileSystem, type InputFile } from "volley/extend";
import { durationUnits } from "volley/internal";
import { fileList, quoteName } from "../base/sql-text.js";
import type { SplitPart } from "../task/file-scan.js";
import { type SparkMetadata, sparkMetadataOf } from "../task/legacy-calendar.js";
import { stageFooter } from "../task/parquet-file.js";
import { arrowSchemaQuery, DECIMAL_DIGITS_MAX } from "../task/stored-types.js";
import { int96Query, withInt96Instants } from "../types/parquet-instants.js";
import type { Field, TableColumn } from "../types/sql-type.js";
import type { FileFormat } from "./file-format.js";
import { type Inspector, inspect } from "./inspector.js";
import type { Action } from "./table.js";

export const PARQUET: FileFormat = {
  name: "parquet",

  describe(files, _, action) {
    const file = files[0]!;
    return inspect(action.settings.timeZone, async (inspector) => {
      const copy = await copyFooter(file, inspector, action);
      const columns = await storedColumns(copy, inspector);
      const [row] = await inspector.query(`SELECT num_rows FROM parquet_file_metadata(${copy})`);
      const rows = Number(row?.[0]);
      const sizes = (await inspector.query(
        `SELECT split_part(path_in_schema, ', ', 1), sum(total_uncompressed_size) / ${Math.max(1, rows)},
           sum(total_compressed_size) / ${file.size}
         FROM parquet_metadata(${copy}) GROUP BY 1`,
      )) as [column: string, bytesPerValue: number, share: number][];
      const legacySigns = await inspector.query(
        `SELECT 1 FROM parquet_kv_metadata(${copy}) WHERE key::VARCHAR LIKE 'org.apache.spark.%' UNION ALL
         SELECT 1 FROM parquet_schema(${copy}) WHERE repetition_type = 'REPEATED' AND regexp_matches(name, '^array$|_tuple$')`,
      );
      const wide = await inspector.query(
        `SELECT 1 FROM parquet_schema(${copy}) WHERE precision > ${DECIMAL_DIGITS_MAX}`,
      );
      const bytesPerRow = rows > 0 ? file.size / rows : columns.length * 4;
      return {
        layout: { format: "parquet", ...(wide.length > 0 && { hasWideDecimals: true }) },
        columns,
        bytesPerRow,
        mayBeLegacy: legacySigns.length > 0,
        bytesPerValue: new Map(sizes.map(([column, bytes]) => [column, bytes])),
        columnShares: new Map(sizes.map(([column, , share]) => [column, share])),
      };
    });
  },

  async cut(files, bytes, { columns }, action) {
    // A stored column of this name would hide the row numbers that select a run.
    const hasRowNumbers = !columns.some(({ name }) => name.toLowerCase() === "file_row_number");
    const parts: SplitPart[] = [];
    for (const file of files) {
      const isCut = file.size > bytes && hasRowNumbers && file.isSequential !== true;
      const runs = isCut ? cutFile(file, await footerOf(file, action), bytes) : [];
      parts.push(...(runs.length > 1 ? runs : [{ file, start: 0, length: file.size }]));
    }
    return parts;
  },
};

/** Footers are fetched this many at a time. */
const FOOTER_BATCH = 32;

/** Parquet files whose columns are merged by name, as DuckDB's `union_by_name` does. */
export const MERGED_PARQUET: FileFormat = {
  ...PARQUET,

  async describe(files, declared, action) {
    const first = await PARQUET.describe(files, declared, action);
    let { columns } = first;
    const nameToUnits = new Map(columns.flatMap(({ name, units }) => (units === undefined ? [] : [[name, units]])));
    for (let start = 1; start < files.length; start += FOOTER_BATCH) {
      columns = await inspect(action.settings.timeZone, async (inspector) => {
        const copying = files.slice(start, start + FOOTER_BATCH).map((file) => copyFooter(file, inspector, action));
        // The directory of the copies is removed after a failure, so none may still be in progress.
        await Promise.allSettled(copying);
        const selects = new Set([selectNulls(columns)]);
        for (const copy of await Promise.all(copying)) {
          const stored = await storedColumns(copy, inspector);
          selects.add(selectNulls(stored));
          for (const { name, units } of stored) if (units !== undefined) nameToUnits.getOrInsert(name, units);
        }
        return inspector.columnsOf(`(${[...selects].join(" UNION ALL BY NAME ")})`);
      });
    }
    columns = columns.map((column) =>
      nameToUnits.has(column.name) ? { ...column, units: nameToUnits.get(column.name) } : column,
    );
    return { ...first, columns, layout: { ...first.layout, format: "parquet", mergesSchemas: true } };
  },
};

async function storedColumns(copy: string, inspector: Inspector): Promise<TableColumn[]> {
  const columns = await inspector.columnsOf(`read_parquet(${copy}, hive_partitioning = false)`);
  const [arrow] = await inspector.query(arrowSchemaQuery(copy));
  const units = arrow && durationUnits(String(arrow[1]));
  return withInt96Instants(columns, await inspector.query(int96Query(copy))).map((column) =>
    units?.has(column.name) === true ? { ...column, units: units.get(column.name)?.join(", ") } : column,
  );
}

function selectNulls(columns: readonly Field[]): string {
  return `SELECT ${columns.map(({ name, type }) => `CAST(NULL AS ${type.sql}) AS ${quoteName(name)}`).join(", ")}`;
}

/** Returns the argument by which a table function reads the local copy. */
async function copyFooter(file: InputFile, inspector: Inspector, { context }: Action): Promise<string> {
  const path = inspector.localPath(file);
  await stageFooter(file, path, (start, length) => fileSystem(context).readRange(file, start, length));
  return fileList([path]);
}

/** What cutting a file, and the tasks that read its parts, need of its footer. */
interface Footer {
  readonly groups: readonly (readonly [rows: number, bytes: number])[];
  readonly sparkMetadata: SparkMetadata;
}

/** Queries of different columns cut a file differently. A listing keeps its objects until a file changes. */
const fileToFooter = new WeakMap<InputFile, Footer>();

async function footerOf(file: InputFile, action: Action): Promise<Footer> {
  const footer =
    fileToFooter.get(file) ??
    (await inspect(action.settings.timeZone, async (inspector) => {
      const copy = await copyFooter(file, inspector, action);
      const groups = (await inspector.query(
        `SELECT any_value(row_group_num_rows)::DOUBLE, sum(total_compressed_size)::DOUBLE
         FROM parquet_metadata(${copy}) GROUP BY row_group_id ORDER BY row_group_id`,
      )) as [number, number][];
      const [sparkMetadata = []] = (await sparkMetadataOf(copy, inspector.query)).values();
      return { groups, sparkMetadata };
    }));
  fileToFooter.set(file, footer);
  return footer;
}

function cutFile(file: InputFile, { groups, sparkMetadata }: Footer, bytes: number): SplitPart[] {
  // Runs of equal size, so that the last one is not a small remainder.
  const total = groups.reduce((sum, group) => sum + group[1], 0);
  const target = total / Math.ceil(total / bytes);
  const parts: SplitPart[] = [];
  let first = 0;
  let firstRow = 0;
  let endRow = 0;
  let start = 0;
  let end = 0;
  for (const [index, [rows, size]] of groups.entries()) {
    endRow += rows;
    end += size;
    const next = groups[index + 1];
    if (next !== undefined && end + next[1] / 2 < target * (parts.length + 1)) continue;
    parts.push({ file, start, length: end - start, run: { first, end: index + 1, firstRow, endRow }, sparkMetadata });
    first = index + 1;
    firstRow = endRow;
    start = end;
  }
  return parts;
}
