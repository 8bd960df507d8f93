/**
 * Refuses to match columns that DuckDB would convert differently from Spark. For a FLOAT with decimals or large integers,
 * Spark converts both to DOUBLE, and DuckDB to FLOAT. For local times with instants, see `repeated-hour.ts`.
 */

import { VolleyError } from "volley";
import { isSelect, type JoinTree, type QueryTree, selectTree, type TableTree } from "../logical/syntax-tree.js";
import { mixesLocalTime } from "../spark/repeated-hour.js";
import { isJoin, matchesByName, partsOf, STAR } from "../spark/text/clauses.js";
import { isRoundedToFloat } from "../types/changed-values.js";
import { containsType, type Field, fieldType, isZoned, type SqlType, structType } from "../types/sql-type.js";
import { type DescribePart, queriesIn, unknownTypes } from "./query-parts.js";

/** @throws SQL_UNSUPPORTED */
export function refuseConversion(
  operation: string,
  { name, type }: Field,
  other: SqlType | undefined,
  timeZone: string,
): void {
  if (other === undefined) return;
  const conflict = `${operation}: the column "${name}" is a ${type.sql} on one side and a ${other.sql} on the other`;
  if (isRoundedToFloat(type, other)) throw new VolleyError("SQL_UNSUPPORTED", `${conflict}. Cast both to double`);
  if (timeZone !== "UTC" && mixesLocalTime(type, other))
    throw new VolleyError("SQL_UNSUPPORTED", `${conflict}. Cast both to timestamp`);
}

/** Checks the set operations, the joins by name and VALUES. */
export async function refuseConvertedKeys(
  tree: QueryTree,
  describePart: DescribePart,
  timeZone: string,
): Promise<void> {
  const queries = [...queriesIn(tree)];
  // A part that reads its own common table never binds.
  const isRecursive = queries.some(({ query }) => query.type === "RECURSIVE_CTE_NODE");
  for (const { query, scopes } of queries) {
    const describe = async (part: QueryTree) => {
      const columns = await describePart(part, scopes);
      if (columns === undefined && !isRecursive) throw unknownTypes("a set operation, a join by name or VALUES");
      return columns ?? [];
    };
    if (query.type === "SET_OPERATION_NODE") {
      const earlier: Field[][] = [];
      for (const child of query.children) {
        const side = await describe(child);
        for (const [index, column] of earlier.flatMap((columns) => [...columns.entries()]))
          refuseConversion(query.setop_type, column, side[index]?.type, timeZone);
        earlier.push(side);
      }
    }
    if (isSelect(query) && timeZone !== "UTC") await checkValues(query.from_table, describe);
    const joins = isSelect(query) ? partsOf(query.from_table).filter(isJoin) : [];
    for (const join of joins.filter(matchesByName))
      await checkJoin(join, timeZone, (table) => describe(selectTree(STAR, table)));
  }
}

async function checkJoin(
  join: JoinTree,
  timeZone: string,
  columnsOf: (table: TableTree) => Promise<Field[]>,
): Promise<void> {
  const keys = (join.using_columns ?? []).map((name) => name.toLowerCase());
  const right = structType(await columnsOf(join.right));
  for (const column of await columnsOf(join.left)) {
    if (join.ref_type === "NATURAL" || keys.includes(column.name.toLowerCase()))
      refuseConversion("JOIN", column, fieldType(right, [column.name]), timeZone);
  }
}

async function checkValues(table: TableTree, describe: (query: QueryTree) => Promise<Field[]>): Promise<void> {
  const { values: rows = [] } = table;
  if (rows.length < 2) return;
  for (const [index, column] of (await describe(selectTree(STAR, table))).entries()) {
    if (!containsType(column.type, isZoned)) continue;
    const items = rows.flatMap((row) => row[index] ?? []).map((item, at) => ({ ...item, alias: `row${at}` }));
    const fields = await describe({ ...selectTree(STAR), select_list: items });
    if (fields.some(({ type }) => mixesLocalTime(type, column.type)))
      throw new VolleyError(
        "SQL_UNSUPPORTED",
        `column ${index + 1} of VALUES has both local times and instants. Cast both to timestamp`,
      );
  }
}
