/**
 * Remembers what tasks report about the digits of columns, so that a save can refuse to store rounded values. The reports of
 * readers belong to the sources, because a later job may get the rows from a cache or a shuffle.
 */

import type { DigitsReport } from "../lib/task-warnings.js";
import { type InputListing, ownListingsOf } from "./input-listings.js";
import type { RddNode } from "./node.js";

export interface RoundingReport extends DigitsReport {
  readonly source: RddNode;
  readonly listings: readonly InputListing[];
}

const sourceToReports = new WeakMap<RddNode, Map<string, DigitsReport>>();
const nodeToSaved = new WeakMap<RddNode, readonly DigitsReport[]>();

/** Returns the function that records the reports of one job. A task does not say which source it has read, so all count. */
export function digitsRecorder(root: RddNode): (report: DigitsReport) => void {
  const seen = new Set<string>();
  const saved: DigitsReport[] = [];
  return (report) => {
    const key = `${report.event} ${report.column}`;
    if (seen.has(key)) return;
    seen.add(key);
    if (!report.event.startsWith("saved")) {
      for (const source of sourcesOf(root)) sourceToReports.getOrInsert(source, new Map()).set(key, report);
    } else if (saved.push(report) === 1) {
      for (const node of lineageOf(root)) nodeToSaved.set(node, saved);
    }
  };
}

export function roundingReportsOf(root: RddNode): RoundingReport[] {
  return sourcesOf(root).flatMap((source) =>
    Array.from(sourceToReports.get(source)?.values() ?? [], (report) => ({
      ...report,
      source,
      listings: ownListingsOf(source),
    })),
  );
}

/** Returns the reports of the writers in the latest job that has saved times from these rows. */
export function savedDigitsOf(rows: RddNode): readonly DigitsReport[] {
  return nodeToSaved.get(rows) ?? [];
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
