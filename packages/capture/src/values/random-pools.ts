/**
 * ID generators often keep a pool of random bytes and an offset into it. Copying both would make every task generate
 * the same IDs, so the pools of functions serialized by value are refilled on each deserialization.
 */

import { randomBytes, randomFillSync, webcrypto } from "node:crypto";
import { calleeOf, nameOf } from "@volley/engine/analysis/member-names.js";
import { identifierName, nodesOf } from "@volley/engine/analysis/syntax.js";
import { NODE } from "@volley/engine/closure/envelope-format.js";
import type { AnyNode } from "acorn";
import type { FunctionCapture } from "../graph/function-capture.js";
import type { CaptureGraph } from "../graph/graph.js";

const FILLERS: readonly unknown[] = ["randomFillSync", "getRandomValues", randomFillSync, webcrypto.getRandomValues];

/** Must be called before variables are converted to cells. */
export function randomPools(graph: CaptureGraph): Set<Uint8Array> {
  const pools = new Set<Uint8Array>();
  for (const { fn } of graph.nodes()) {
    if (fn === undefined || !fn.bindings.some(({ value }) => value instanceof Uint8Array) || !advancesCounter(fn))
      continue;
    for (const name of filledNames(fn, graph)) {
      const value = valueOf(fn, name);
      if (value instanceof Uint8Array) pools.add(value);
    }
  }
  return pools;
}

/** Whether the function advances a captured counter. A buffer that is filled only once, such as a key, has none. */
function advancesCounter({ bindings, analysis }: FunctionCapture): boolean {
  return bindings.some(
    ({ name, value }) =>
      typeof value === "number" && analysis.free?.names.get(name)?.some(({ access }) => access === "update") === true,
  );
}

function valueOf({ bindings }: FunctionCapture, name: unknown): unknown {
  return bindings.find((binding) => binding.name === name)?.value;
}

/** `randomFillSync(pool)` and `pool = randomBytes(size)`. */
function filledNames(fn: FunctionCapture, graph: CaptureGraph): unknown[] {
  const names: unknown[] = [];
  for (const node of fn.analysis.parsed === undefined ? [] : nodesOf(fn.analysis.parsed.node)) {
    if (node.type === "CallExpression" && FILLERS.includes(calledBy(fn, node)))
      names.push(identifierName(node.arguments[0]));
    if (node.type === "AssignmentExpression" && returnsRandomBytes(calledBy(fn, node.right), graph))
      names.push(identifierName(node.left));
  }
  return names;
}

/** Returns the name of the called member, or the value of the called variable. */
function calledBy(fn: FunctionCapture, call: AnyNode): unknown {
  if (call.type !== "CallExpression" && call.type !== "NewExpression") return undefined;
  const callee = calleeOf(call);
  return callee.type === "MemberExpression" ? nameOf(callee) : valueOf(fn, identifierName(callee));
}

/** Whether `called` is Node's `randomBytes` or a wrapper around it. */
function returnsRandomBytes(called: unknown, graph: CaptureGraph): boolean {
  if (called === "randomBytes" || called === randomBytes) return true;
  if (typeof called !== "function") return false;
  const isWrapper = graph.get(called)?.fn?.bindings.some(({ value }) => value === randomBytes);
  return isWrapper === true || /\brandomBytes\b/.test(Function.prototype.toString.call(called));
}

/**
 * Once the graph is complete, replaces each pool's description with a call that fills a new buffer with random bytes.
 */
export function refillOnDeserialization(pools: Iterable<Uint8Array>, graph: CaptureGraph): void {
  for (const pool of pools) {
    const node = graph.node(pool);
    const silent = { kind: "silent" } as const;
    const buffer = graph.addSynthetic(
      { kind: NODE.buffer, numbers: [0, -1], bytes: new Uint8Array(pool.length) },
      node,
      silent,
    );
    const strings = [Buffer.isBuffer(pool) ? "Buffer" : "Uint8Array"];
    const empty = graph.addSynthetic(
      { kind: NODE.view, strings, numbers: [0, pool.length], slots: [buffer] },
      node,
      silent,
    );
    graph.node(empty).hard = [buffer];
    node.description = { kind: NODE.called, strings: ["node:crypto", "randomFillSync"], slots: [empty] };
    node.hard = [empty];
  }
}
