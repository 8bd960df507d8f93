/**
 * Skips the files of a Delta table whose partition or bounds admit none of a set of keys. The bounds are sent to the keys,
 * which need not fit in the driver.
 */

import type { DataFile, DeltaSnapshot, TableField } from "volley/formats";
import { quoteName } from "../base/sql-text.js";
import type { QueryNode } from "../execution/query-builder.js";
import { type ExpressionTree, findAll, isExpression, type SelectTree } from "../logical/syntax-tree.js";
import { FileStatistics } from "../sources/file-statistics.js";
import { rowsTable } from "../sources/pieces-table.js";
import type { Action } from "../sources/table.js";
import { tableSqlType } from "../types/delta-types.js";
import type { TypeId } from "../types/sql-type.js";
import { collect, queryNode, ROWS, tableNode } from "./changes.js";

/** The name of the column of a query of keys. */
export const KEY = "_volley_key";

const TIMES: readonly TypeId[] = ["DATE", "TIMESTAMP", "TIMESTAMP_TZ"];
const INTEGERS: readonly TypeId[] = ["TINYINT", "SMALLINT", "INTEGER", "BIGINT"];
/** The names in a cast that differ from the id of their type. */
const CAST_NAME_TO_ID: Readonly<Record<string, TypeId>> = { TIMESTAMP_US: "TIMESTAMP", TIMESTAMPTZ: "TIMESTAMP_TZ" };

/** Returns the SQL by which the key of a row reads a column of its table. */
export function rowColumn(name: string): string {
  return `${ROWS}.${quoteName(name)}`;
}

/** Returns those of `files` that may have a row for which the expression `key`, or null if it fails, is among `keys`. */
export async function filesWithKeys(
  action: Action,
  snapshot: DeltaSnapshot,
  files: readonly DataFile[],
  key: string,
  keys: QueryNode,
): Promise<readonly DataFile[]> {
  // The test would cost more than it can save.
  if (files.length <= 1) return files;
  const [tree] = ((await action.analyzer.parse(`SELECT ${key}`)) as SelectTree).select_list;
  const names = findAll(tree, isExpression).flatMap(({ column_names: path }) => (path?.[0] === ROWS ? path[1] : []));
  const read = snapshot.columns.filter(({ name }) => names.includes(name));
  const test = read.every(({ name }) => snapshot.partitionColumns.includes(name))
    ? partitionTest(read, key)
    : boundsTest(action, snapshot, read, key, tree as ExpressionTree);
  if (test === undefined) return files;
  const rows = files.map((file, position) => ({ position, statistics: test.statisticsOf(file) }));
  const schema = {
    kind: "names",
    types: new Map(Object.entries({ position: "integer", statistics: "varchar[]" })),
  } as const;
  const listed = tableNode(action, () => rowsTable(rows, schema, action.site, action));
  const found = await collect(
    action,
    queryNode(action, { files: listed, keys }, () => test.query),
  );
  const positions = new Set(found.rows.map(([position]) => position));
  return files.filter((_, position) => positions.has(position));
}

interface FileTest {
  statisticsOf(file: DataFile): (string | null)[];
  /** Selects the `position` of those `files` that pass. */
  readonly query: string;
}

function partitionTest(columns: readonly TableField[], key: string): FileTest | undefined {
  if (columns.some(({ type }) => tableSqlType(type).id === "BLOB")) return undefined;
  const values = columns.map(
    ({ name, type }, index) => `, CAST(statistics[${index + 1}] AS ${tableSqlType(type).sql}) AS ${quoteName(name)}`,
  );
  return {
    statisticsOf: ({ partitionValues }) => columns.map(({ name }) => new Map(partitionValues).get(name) ?? null),
    query: `SELECT _volley_position FROM (SELECT position AS _volley_position${values.join("")} FROM files) AS ${ROWS}
      SEMI JOIN keys ON TRY(${key}) IS NOT DISTINCT FROM keys.${KEY}`,
  };
}

/** A file passes if the least key that is not below its lower bound is not above its upper bound. */
function boundsTest(
  { settings }: Action,
  snapshot: DeltaSnapshot,
  [column, other]: readonly TableField[],
  key: string,
  tree: ExpressionTree,
): FileTest | undefined {
  if (column === undefined || other !== undefined) return undefined;
  const statistics = new FileStatistics();
  const bounds = statistics.hasBounds(column.type) ? statistics.boundsOf(column) : undefined;
  if (bounds === undefined || increasingType(tree, bounds.type.id) === undefined) return undefined;
  const { type, min, max, hasNulls, hasValues } = bounds;
  // Local time runs backwards when a zone changes its offset, which it has done by at most a day.
  const isLocal = TIMES.includes(type.id) && tree.class !== "COLUMN_REF" && settings.timeZone !== "UTC";
  const keyAt = (bound: string, sign: string) => {
    const value = isLocal ? `CAST(${bound} ${sign} INTERVAL 25 HOUR AS ${type.sql})` : bound;
    return `TRY(${key.replaceAll(rowColumn(column.name), () => `(${value})`)})`;
  };
  return {
    statisticsOf: ({ path }) => statistics.rowOf(snapshot.statistics.get(path)),
    query: `WITH bounds AS (SELECT position, ${keyAt(min, "-")} AS low, ${keyAt(max, "+")} AS high,
        coalesce(${hasNulls}, TRUE) AS has_nulls, coalesce(${hasValues}, TRUE) AS has_values FROM files)
      SELECT position FROM bounds ASOF LEFT JOIN keys ON bounds.low <= keys.${KEY}
      WHERE keys.${KEY} <= high OR (has_values AND (low IS NULL OR high IS NULL))
        OR (has_nulls AND EXISTS (FROM keys WHERE ${KEY} IS NULL))`,
  };
}

/** Returns the type of an expression of one column, if the expression never decreases when that column increases. */
function increasingType(tree: ExpressionTree, columnType: TypeId): TypeId | undefined {
  if (tree.class === "COLUMN_REF") return columnType;
  const operands = tree.arguments?.map(({ expression }) => expression) ?? [];
  const operand = tree.child ?? operands.at(-1);
  const from = operand && increasingType(operand, columnType);
  if (from === undefined) return undefined;
  if (tree.class === "CAST") {
    const name = tree.type_expr?.type_name.toUpperCase() ?? "";
    const family = [TIMES, INTEGERS].find((ids) => ids.includes(from)) ?? [from];
    return family.find((id) => id === (CAST_NAME_TO_ID[name] ?? name));
  }
  const hasConstants = findAll(operands.slice(0, -1), isExpression).every((node) => node.class !== "COLUMN_REF");
  if (!TIMES.includes(from) || !hasConstants) return undefined;
  if (tree.function_name === "year") return "BIGINT";
  return tree.function_name === "date_trunc" ? "TIMESTAMP" : undefined;
}
