/** Lists the variables that each captured function uses, with their serialized sizes, for the web UI. */

import { types } from "node:util";
import { type CaptureGraph, type GraphNode, isReferent } from "./graph/graph.js";

const SOURCE_CHARS_MAX = 600;
/** Only the largest variables are listed. */
const VARIABLES_MAX = 30;
const PRIMITIVE_BYTES = 8;

export interface ClosureContents {
  /** The function's index among the roots of the capture. */
  readonly root: number;
  readonly source: string;
  /** The approximate size of the source and of all variables. */
  readonly bytes: number;
  readonly variables: { name: string; type: string; bytes: number }[];
  /** The largest variable that holds data, which may be captured through helper functions. */
  readonly largestData: { name: string; bytes: number } | undefined;
}

/** `nodeBytes` has the serialized size of each node, by node number. */
export function closureContents(
  roots: readonly unknown[],
  graph: CaptureGraph,
  nodeBytes: readonly number[],
): ClosureContents[] {
  const totals = subtreeBytes(graph, nodeBytes);
  const bytesOf = (value: unknown): number => {
    if (!isReferent(value)) return typeof value === "string" ? Buffer.byteLength(value) : PRIMITIVE_BYTES;
    const node = graph.get(value);
    return node === undefined ? 0 : (totals.get(node) ?? 0);
  };
  const functionOf = (value: unknown) => (typeof value === "function" ? graph.get(value)?.fn : undefined);
  const largestDataOf = (root: unknown) => {
    let largest: ClosureContents["largestData"];
    // The iteration also visits the functions that it adds.
    const functions = new Set([root]);
    for (const each of functions) {
      for (const { name, value } of functionOf(each)?.bindings ?? []) {
        if (functionOf(value) !== undefined) functions.add(value);
        else if (bytesOf(value) > (largest?.bytes ?? 0)) largest = { name, bytes: bytesOf(value) };
      }
    }
    return largest;
  };
  return roots.flatMap((value, root) => {
    const fn = functionOf(value);
    if (fn === undefined) return [];
    const variables = fn.bindings
      .map(({ name, value, isCell }) => ({ name, type: isCell ? "variable" : typeOf(value), bytes: bytesOf(value) }))
      .sort((a, b) => b.bytes - a.bytes);
    const bytes = variables.reduce((sum, variable) => sum + variable.bytes, fn.text.length);
    const source = fn.text.length > SOURCE_CHARS_MAX ? `${fn.text.slice(0, SOURCE_CHARS_MAX)}…` : fn.text;
    return { root, source, bytes, variables: variables.slice(0, VARIABLES_MAX), largestData: largestDataOf(value) };
  });
}

/** Adds each node's size to the node through which it was first reached, so a shared value is counted once. */
function subtreeBytes(graph: CaptureGraph, nodeBytes: readonly number[]): Map<GraphNode, number> {
  const totals = new Map<GraphNode, number>();
  for (const node of [...graph.nodes()].reverse()) {
    const total = (totals.get(node) ?? 0) + (nodeBytes[node.number] ?? 0);
    totals.set(node, total);
    if (node.from !== undefined) totals.set(node.from, (totals.get(node.from) ?? 0) + total);
  }
  return totals;
}

/** Returns the class name or primitive type. It reads only data properties, so that no user code runs. */
function typeOf(value: unknown): string {
  if (value === null) return "null";
  if (typeof value !== "object") return typeof value;
  if (types.isProxy(value)) return "Proxy";
  const name = dataProperty(dataProperty(Object.getPrototypeOf(value), "constructor"), "name");
  return typeof name === "string" && name !== "" ? name : "Object";
}

function dataProperty(owner: unknown, key: string): unknown {
  return isReferent(owner) && !types.isProxy(owner) ? Object.getOwnPropertyDescriptor(owner, key)?.value : undefined;
}
