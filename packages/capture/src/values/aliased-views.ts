/**
 * Preserves aliasing on executors for objects that are views of another: Buffers over the same memory, and the
 * `searchParams` of a URL.
 */

import { NODE } from "@volley/engine/closure/envelope-format.js";
import type { NodeDescription } from "@volley/engine/closure/envelope-writer.js";
import type { CaptureGraph, GraphNode } from "../graph/graph.js";

/** Links nodes that were described separately. May add nodes that still need to be expanded. */
export function linkAliasedViews(graph: CaptureGraph): void {
  const slices = new Map<ArrayBufferLike, GraphNode[]>();
  const urls: GraphNode[] = [];
  let hasParams = false;
  for (const node of graph.nodes()) {
    const { kind, strings = [], slots = [] } = typeof node.description === "object" ? node.description : NOTHING;
    if (kind === NODE.view && strings[0] === "Buffer") {
      const { buffer } = node.value as Buffer;
      if (slots[0] !== buffer) slices.set(buffer, [...(slices.get(buffer) ?? []), node]);
    } else if (kind === NODE.construct) {
      if (strings[0] === "URL") urls.push(node);
      hasParams ||= strings[0] === "URLSearchParams";
    }
  }
  for (const [buffer, nodes] of slices) linkSlices(graph, buffer, nodes);
  for (const url of hasParams ? urls : []) {
    const params = graph.get((url.value as URL).searchParams);
    if (params === undefined) continue;
    params.description = {
      kind: NODE.construct,
      strings: ["Reflect", "get"],
      numbers: [2],
      slots: [url.value, "searchParams"],
    };
    params.hard = [url.value];
  }
}

const NOTHING: Partial<NodeDescription> = {};

/**
 * Each slice normally gets its own copy. Overlapping slices share one copy, and all slices use the underlying buffer if
 * it is captured too.
 */
function linkSlices(graph: CaptureGraph, buffer: ArrayBufferLike, nodes: GraphNode[]): void {
  if (graph.has(buffer)) {
    for (const node of nodes) setMemory(graph, node, buffer, 0);
    return;
  }
  const startOf = (node: GraphNode): number => (node.value as Buffer).byteOffset;
  const endOf = (node: GraphNode): number => startOf(node) + (node.value as Buffer).byteLength;
  const pending = nodes.sort((a, b) => startOf(a) - startOf(b));
  for (let at = 0; at < pending.length;) {
    const start = startOf(pending[at]!);
    let end = endOf(pending[at]!);
    let next = at + 1;
    for (; next < pending.length && startOf(pending[next]!) < end; next++) end = Math.max(end, endOf(pending[next]!));
    const overlapping = pending.slice(at, next);
    at = next;
    if (overlapping.length < 2) continue;
    const copy = new Uint8Array(new Uint8Array(buffer, start, end - start)).buffer;
    for (const node of overlapping) setMemory(graph, node, copy, start);
  }
}

function setMemory(graph: CaptureGraph, node: GraphNode, memory: ArrayBufferLike, start: number): void {
  const { byteOffset, byteLength } = node.value as Buffer;
  graph.reach(memory, node, { kind: "silent" });
  node.description = {
    ...(node.description as NodeDescription),
    numbers: [byteOffset - start, byteLength],
    slots: [memory],
  };
  node.hard = [memory, ...node.hard.slice(1)];
}
