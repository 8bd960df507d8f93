/** `foreachAsync` edits copies of its rows. This remembers the RDDs that would have the edits if it were a loop over an array. */

import { parentsFirst } from "../compiler/lineage-traversal.js";
import { factsOf } from "../compiler/operator-registry.js";
import type { CallSite } from "../lib/call-sites/call-site.js";
import type { RddNode } from "../lineage/node.js";
import type { JobRequest } from "./rdd-context.js";

/** It is created on first use, so that other programs walk no lineage. */
let nodeToEdit: WeakMap<RddNode, string> | undefined;

/** Records that the action at `site` has edited the rows of a node, which are also those of the input of a `filter` or a union. */
export function recordLostEdit(edited: RddNode, site: CallSite): void {
  nodeToEdit ??= new WeakMap();
  for (const node of parentsFirst([edited], (it) => (factsOf(it).rowsFrom === "inputs" ? it.inputs : [])))
    nodeToEdit.set(node, String(site));
}

/** Returns the message for a job that reads rows whose edits were lost. Their count needs no edit. */
export function lostEditOf({ node, sink }: JobRequest): string | undefined {
  if (nodeToEdit === undefined || (nodeToEdit.has(node) && sink.operator.kind === "count")) return undefined;
  const edited = parentsFirst([node], (it) => it.inputs).find((it) => nodeToEdit?.has(it));
  return (
    edited &&
    `${nodeToEdit.get(edited)} has stored its results in copies of these rows, so this action would not see them. Return the changed row from mapAsync instead, and go on with the result: const labeled = rdd.mapAsync(async (row) => ({ ...row, label: await f(row) })). If no later action needs the value, do not store it in the row`
  );
}
