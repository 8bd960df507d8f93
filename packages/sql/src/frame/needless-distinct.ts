/**
 * A `distinct` below `dropDuplicates` removes only rows that `dropDuplicates` would remove too, but it loses their order.
 * Without it, `orderBy(...).distinct().dropDuplicates(key)` keeps the first row of each key, as in Spark.
 */

import { traitsOfTree } from "../expression/footprint.js";
import {
  type FunctionCatalog,
  findAll,
  isSelect,
  ownExpressions,
  type QueryTree,
  rewrite,
  rewriteChildren,
  type SelectTree,
} from "../logical/syntax-tree.js";
import { DUPLICATES } from "./print.js";
import { distinctOf, reordersInput } from "./row-order.js";

export const removesDuplicates = (select: SelectTree) => select.from_table.alias === DUPLICATES;

export function withoutNeedlessDistinct(tree: QueryTree, functions: FunctionCatalog): QueryTree {
  const needless = new Set<object>();
  for (const select of findAll(tree, isSelect).filter(removesDuplicates)) {
    // A common table may have other readers, so only subqueries count.
    let input = select.from_table.subquery?.node;
    while (input !== undefined && isSelect(input) && treatsCopiesAlike(input, functions)) {
      if (distinctOf(input) !== undefined) needless.add(input);
      input = input.from_table.subquery?.node;
    }
  }
  const replace = (node: object): object | undefined =>
    needless.has(node) ? { ...rewriteChildren(node, replace), modifiers: [] } : undefined;
  return needless.size === 0 ? tree : rewrite(tree, replace);
}

/** Whether a second copy of a row in the input can only add a second copy of a row to the result. */
function treatsCopiesAlike(select: SelectTree, functions: FunctionCatalog): boolean {
  const distinct = distinctOf(select);
  const isPlain = select.modifiers.every((modifier) => modifier === distinct && !modifier.distinct_on_targets?.length);
  const traits = ownExpressions(select).flatMap((node) => traitsOfTree(node, functions));
  const isSampled = Boolean(select.sample ?? select.from_table.sample);
  return isPlain && !isSampled && !reordersInput(select) && traits.every((trait) => /^(star|clock)$/.test(trait));
}
