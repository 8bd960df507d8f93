/** Finds the actions whose function receives copies of the objects in the driver's array. See `row-watch.ts`. */

import { parentsFirst } from "../compiler/lineage-traversal.js";
import { factsOf } from "../compiler/operator-registry.js";
import type { CallSite } from "../lib/call-sites/call-site.js";
import type { RddNode } from "../lineage/node.js";

/** Returns the place of an action as `file:line` if all rows of `last` are those of `parallelize`. */
export function placeIfDriverRows(last: RddNode, action: CallSite): string | undefined {
  // Any other operator may return new objects, which `foreach` is free to modify.
  const passesRows = (node: RddNode) => node.inputs.length > 0 && factsOf(node).rowsFrom !== "nowhere";
  const nodes = parentsFirst([last], (node) => (passesRows(node) ? node.inputs : []));
  if (!nodes.every((node) => node.kind === "parallelize" || passesRows(node))) return undefined;
  return `${action.place.file}:${action.place.line}`;
}
