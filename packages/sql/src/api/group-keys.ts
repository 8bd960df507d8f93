/** The keys of `groupBy`, `rollup`, `cube` and `repartition`: names, windows and computed columns. */

import type { QueryBuilder } from "../execution/query-builder.js";
import { itemsOf, matchingColumns } from "../frame/columns.js";
import { project } from "../frame/merge.js";
import type { Frame, Item } from "../frame/node.js";
import type { Key } from "./column-arguments.js";
import { FILE_NAME, withFileNameFor } from "./file-names.js";
import { bindItems, valuesOf, withComparableKeys } from "./projections.js";

/**
 * Returns the rows to group, in which each key is a column, and the items that read those. A key does not replace a column
 * of its name, because the aggregates still read that.
 */
export async function withKeys(
  input: Frame,
  keys: readonly Key[],
  builder: QueryBuilder,
): Promise<{ rows: Frame; keyItems: Item[]; keyIds: string[] }> {
  const items = await bindItems(keys, input, builder);
  const computed = items.filter(({ value }) => value.kind !== "column" || value.id === FILE_NAME.id);
  let rows = input;
  if (computed.length > 0) {
    const added = computed.map((item) => ({ ...item, isHidden: matchingColumns(input.columns, item.name).length > 0 }));
    rows = project(await withFileNameFor(valuesOf(computed), input, builder), [...itemsOf(input), ...added]);
  }
  const stored = valuesOf(itemsOf(rows).slice(input.columns.length));
  const keyItems = items.map((item) => ({ ...item, value: stored[computed.indexOf(item)] ?? item.value }));
  const keyIds = keyItems.flatMap(({ value }) => (value.kind === "column" ? value.id : []));
  return { rows: await withComparableKeys(rows, keyIds, builder), keyItems, keyIds };
}
