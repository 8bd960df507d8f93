/** Refuses to match a FLOAT column with decimals or large integers. Spark converts both to DOUBLE, and DuckDB to FLOAT. */

import { VolleyError } from "volley";
import { isSelect, type JoinTree, type QueryTree, selectTree, type TableTree } from "../logical/syntax-tree.js";
import { isJoin, matchesByName, partsOf, STAR } from "../spark/clauses.js";
import { isRoundedToFloat } from "../types/changed-values.js";
import { type Field, fieldType, type SqlType, structType } from "../types/sql-type.js";
import { type DescribePart, queriesIn, unknownTypes } from "./query-parts.js";

/** @throws SQL_UNSUPPORTED */
export function refuseRoundingToFloat(operation: string, { name, type }: Field, other: SqlType | undefined): void {
  if (other === undefined || !isRoundedToFloat(type, other)) return;
  throw new VolleyError(
    "SQL_UNSUPPORTED",
    `${operation}: the column "${name}" is a ${type.sql} on one side and a ${other.sql} on the other. Cast both to double`,
  );
}

/** Checks the set operations and the joins by name. */
export async function refuseFloatKeys(tree: QueryTree, describePart: DescribePart): Promise<void> {
  const queries = [...queriesIn(tree)];
  // A part that reads its own common table never binds.
  const isRecursive = queries.some(({ query }) => query.type === "RECURSIVE_CTE_NODE");
  for (const { query, scopes } of queries) {
    const describe = async (part: QueryTree) => {
      const columns = await describePart(part, scopes);
      if (columns === undefined && !isRecursive) throw unknownTypes("a set operation or a join by name");
      return columns ?? [];
    };
    if (query.type === "SET_OPERATION_NODE") {
      const earlier: Field[][] = [];
      for (const child of query.children) {
        const side = await describe(child);
        for (const [index, column] of earlier.flatMap((columns) => [...columns.entries()]))
          refuseRoundingToFloat(query.setop_type, column, side[index]?.type);
        earlier.push(side);
      }
    }
    const joins = isSelect(query) ? partsOf(query.from_table).filter(isJoin) : [];
    for (const join of joins.filter(matchesByName)) await checkJoin(join, (table) => describe(selectTree(STAR, table)));
  }
}

async function checkJoin(join: JoinTree, columnsOf: (table: TableTree) => Promise<Field[]>): Promise<void> {
  const keys = (join.using_columns ?? []).map((name) => name.toLowerCase());
  const right = structType(await columnsOf(join.right));
  for (const column of await columnsOf(join.left)) {
    if (join.ref_type === "NATURAL" || keys.includes(column.name.toLowerCase()))
      refuseRoundingToFloat("JOIN", column, fieldType(right, [column.name]));
  }
}
