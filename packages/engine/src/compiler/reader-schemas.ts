/** Remembers the zod schemas that the readers of an RDD have run, so that a writer does not decode their values again. */

import type { RddNode } from "../lineage/node.js";
import { parentsFirst } from "./lineage-traversal.js";
import { factsOf } from "./operator-registry.js";

const nodeToSchemas = new WeakMap<RddNode, readonly object[]>();

export function setSchemasOfReaders(node: RddNode, schemas: readonly object[]): void {
  nodeToSchemas.set(node, schemas);
}

/** Returns the schemas of a node and its ancestors. Those of durable rows are the ones of the RDD that was stored. */
export function schemasOfReaders(root: RddNode): object[] {
  const ancestors = parentsFirst([root], (node) => {
    const { rowsFrom } = factsOf(node);
    return typeof rowsFrom === "object" ? [...node.inputs, rowsFrom] : node.inputs;
  });
  return [...new Set(ancestors.flatMap((node) => nodeToSchemas.get(node) ?? []))];
}
