/**
 * Gives ORDER BY of structs and lists Spark's meaning in `sparkSql`. A key may be a position or an alias, which means
 * something else inside an expression, so only the keys that are known to be nested become typed operations.
 */

import { VolleyError } from "volley";
import {
  columnReference,
  type ExpressionTree,
  integerConstant,
  isSelect,
  type QueryTree,
  rewrite,
  rewriteChildren,
} from "../logical/syntax-tree.js";
import { isNested } from "../spark/ordering.js";
import { typedCall } from "../spark/text/typed-calls.js";
import type { Field } from "../types/sql-type.js";
import { type DescribePart, queriesIn, unknownTypes } from "./query-parts.js";

type Describe = (query: QueryTree) => Promise<Field[] | undefined>;

/** `bind` throws the error of the whole query, which is the usual reason why a part does not bind. */
export async function withNestedOrder(
  tree: QueryTree,
  describePart: DescribePart,
  bind: () => Promise<unknown>,
): Promise<QueryTree> {
  const keyToValue = new Map<object, ExpressionTree>();
  for (const { query, scopes } of queriesIn(tree)) {
    const keys = query.modifiers.flatMap(({ orders = [] }) => orders.map(({ expression }) => expression));
    if (keys.length === 0) continue;
    const describe: Describe = (part) => describePart({ ...part, modifiers: [] }, scopes);
    const columns = await describe(query);
    if (columns === undefined) {
      await bind();
      throw unknownTypes("ORDER BY");
    }
    for (const key of keys) {
      const value = await nestedValue(key, query, columns, describe);
      if (value !== undefined) keyToValue.set(key, value);
    }
  }
  const replace = (node: object): object | undefined => {
    const value = keyToValue.get(node);
    return value && typedCall("sort_key", [{ ...rewriteChildren(value, replace), alias: "" }]);
  };
  return keyToValue.size === 0 ? tree : rewrite(tree, replace);
}

/** Returns the expression that a key stands for, if it is a struct or a list. */
async function nestedValue(
  key: ExpressionTree,
  query: QueryTree,
  columns: readonly Field[],
  describe: Describe,
): Promise<ExpressionTree | undefined> {
  if (key.class === "STAR") {
    if (columns.some(({ type }) => isNested(type))) throw refusal("ORDER BY ALL", "Name the keys");
    return undefined;
  }
  const name = key.column_names?.length === 1 ? key.column_names[0]?.toLowerCase() : undefined;
  const position = key.class === "CONSTANT" ? integerConstant(key) : undefined;
  const index = position === undefined ? columns.findIndex((each) => each.name.toLowerCase() === name) : position - 1;
  const column = columns[index];
  if (column === undefined) {
    if (!isSelect(query)) return undefined;
    const added = (await describe({ ...query, select_list: [...query.select_list, key] }))?.at(-1);
    return added !== undefined && isNested(added.type) ? key : undefined;
  }
  if (!isNested(column.type)) return undefined;
  if (!isSelect(query))
    throw refusal("ORDER BY after UNION, INTERSECT or EXCEPT", "Write SELECT * FROM (...) ORDER BY ... instead");
  const items = query.select_list;
  if (items.every((item) => item.class !== "STAR")) return items[index];
  return items.find(({ alias }) => alias?.toLowerCase() === column.name.toLowerCase()) ?? columnReference(column.name);
}

function refusal(clause: string, advice: string): VolleyError {
  return new VolleyError("SQL_UNSUPPORTED", `${clause} cannot sort structs or lists as Spark does. ${advice}`);
}
