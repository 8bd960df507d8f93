/** Removes the leaves that a job does not read from the schema of a nested Parquet column. */

import type { SchemaTree } from "hyparquet";
import type { UsedParts } from "volley/extend";
import { partsOfField, partsOfItem } from "volley/internal";
import { annotationOf, isRepeated, isThreeLevelList } from "./parquet-types.js";

/** Maps, variants and the older forms of lists stay whole, because the number of their children has a meaning. */
export function pruneSchema(node: SchemaTree, parts: UsedParts): SchemaTree {
  return pruneOccurrence(node, isRepeated(node) ? partsOfItem(parts) : parts);
}

function pruneOccurrence(node: SchemaTree, parts: UsedParts): SchemaTree {
  const [first] = node.children;
  if (parts === "all" || first === undefined) return node;
  if (isThreeLevelList(node)) {
    const items = first.children.map((item) => pruneSchema(item, partsOfItem(parts)));
    return { ...node, children: [{ ...first, children: items }] };
  }
  if (annotationOf(node.element) !== undefined) return node;
  const partsOf = ({ element }: SchemaTree) => partsOfField(parts, element.name);
  const used = node.children.filter((child) => partsOf(child) !== "unused");
  // A struct keeps one leaf, whose levels tell whether the struct is null.
  const kept = used.length > 0 ? used : [node.children.find(({ children }) => children.length === 0) ?? first];
  return { ...node, children: kept.map((child) => pruneSchema(child, partsOf(child))) };
}
