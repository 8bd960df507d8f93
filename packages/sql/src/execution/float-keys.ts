/** Refuses to match a FLOAT column with a DECIMAL one. Spark converts both to DOUBLE, and DuckDB rounds the decimal to a FLOAT. */

import { VolleyError } from "volley";
import { isSelect, type JoinTree, type QueryTree, selectTree, type TableTree } from "../logical/syntax-tree.js";
import { isJoin, matchesByName, partsOf, STAR } from "../spark/clauses.js";
import { anyScalar } from "../types/changed-values.js";
import { type Field, fieldType, type SqlType, structType } from "../types/sql-type.js";
import { type DescribePart, queriesIn } from "./query-parts.js";

/** @throws SQL_UNSUPPORTED */
export function refuseFloatAndDecimal(operation: string, { name, type }: Field, other: SqlType | undefined): void {
  const isMixed = (_: string, ...types: SqlType[]) =>
    ["FLOAT", "DECIMAL"].every((id) => types.some((each) => each.id === id)) ? "TRUE" : undefined;
  if (other === undefined || anyScalar("", type, other, isMixed) === undefined) return;
  throw new VolleyError(
    "SQL_UNSUPPORTED",
    `${operation}: the column "${name}" is a ${type.sql} on one side and a ${other.sql} on the other. Cast both to double`,
  );
}

/** Checks the set operations and the joins by name. A side that does not bind on its own is left out. */
export async function refuseFloatKeys(tree: QueryTree, describePart: DescribePart): Promise<void> {
  for (const { query, scopes } of queriesIn(tree)) {
    const describe = async (part: QueryTree) => (await describePart(part, scopes)) ?? [];
    if (query.type === "SET_OPERATION_NODE") {
      const earlier: Field[][] = [];
      for (const child of query.children) {
        const side = await describe(child);
        for (const [index, column] of earlier.flatMap((columns) => [...columns.entries()]))
          refuseFloatAndDecimal(query.setop_type, column, side[index]?.type);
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
      refuseFloatAndDecimal("JOIN", column, fieldType(right, [column.name]));
  }
}
