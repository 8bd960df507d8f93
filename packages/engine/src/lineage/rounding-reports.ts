/**
 * Remembers the reports of tasks that have rounded a value of a source, so that a save can refuse to store it. They belong to
 * the sources, because a later job may get the rounded rows from a cache or a shuffle.
 */

import { type InputListing, ownListingsOf } from "./input-listings.js";
import type { RddNode } from "./node.js";

export interface RoundingReport {
  /** The text of the warning PRECISION_LOST. */
  readonly message: string;
  readonly source: RddNode;
  readonly listings: readonly InputListing[];
}

const sourceToMessages = new WeakMap<RddNode, Set<string>>();

/** A task does not say which of its sources it has rounded, so the report counts for all sources of the job's root. */
export function recordRounding(root: RddNode, message: string): void {
  for (const source of sourcesOf(root))
    sourceToMessages.set(source, (sourceToMessages.get(source) ?? new Set<string>()).add(message));
}

export function roundingReportsOf(root: RddNode): RoundingReport[] {
  return sourcesOf(root).flatMap((source) =>
    Array.from(sourceToMessages.get(source) ?? [], (message) => ({ message, source, listings: ownListingsOf(source) })),
  );
}

/** Returns the nodes of a lineage that have no inputs, or that stand for a query of files. */
function sourcesOf(root: RddNode): RddNode[] {
  return lineageOf(root).filter((node) => node.inputs.length === 0 || ownListingsOf(node).length > 0);
}

/** Returns a node and all its ancestors. */
export function lineageOf(root: RddNode): RddNode[] {
  const nodes = new Set([root]);
  for (const node of nodes) {
    for (const input of node.inputs) nodes.add(input);
  }
  return [...nodes];
}
