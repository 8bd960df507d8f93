/** Spark takes maps with the same entries for one key. DuckDB does so only if the entries have the same order. */

import { VolleyError } from "volley";
import { groupsByAll, integerConstant, isSelect, type QueryTree, type SelectTree } from "../logical/syntax-tree.js";
import { containsMap } from "../spark/ordering.js";
import type { Field } from "../types/sql-type.js";
import { type DescribePart, queriesIn, unknownTypes } from "./query-parts.js";

/** Checks DISTINCT and GROUP BY in `sparkSql`. @throws SQL_UNSUPPORTED */
export async function refuseMapKeys(tree: QueryTree, describePart: DescribePart): Promise<void> {
  for (const { query, scopes } of queriesIn(tree)) {
    if (!isSelect(query)) continue;
    const keys = await keysOf(query, (part) => describePart(part, scopes));
    if (keys.some((key) => key !== undefined && containsMap(key.type)))
      throw new VolleyError(
        "SQL_UNSUPPORTED",
        "DISTINCT and GROUP BY cannot compare stored maps as Spark does. Use the distinct or groupBy of a DataFrame",
      );
  }
}

async function keysOf(
  select: SelectTree,
  describe: (query: QueryTree) => Promise<Field[] | undefined>,
): Promise<(Field | undefined)[]> {
  const { select_list: items, group_expressions: keys } = select;
  const isDistinct = select.modifiers.some(({ type }) => type === "DISTINCT_MODIFIER");
  const usesAll = isDistinct || groupsByAll(select);
  if (!usesAll && keys.length === 0) return [];
  const columns = await describe({ ...select, select_list: [...items, ...keys], modifiers: [] });
  if (columns === undefined) throw unknownTypes("DISTINCT or GROUP BY");
  if (usesAll) return columns;
  return keys.map((key, index) => {
    const position = key.class === "CONSTANT" ? integerConstant(key) : undefined;
    return columns.at(position === undefined ? index - keys.length : position - 1);
  });
}
