/**
 * Restores a captured value on the driver as it was at the capture. Data is copied. Functions, classes, modules and handles
 * stay the driver's own, so that `instanceof` holds and nothing is loaded twice.
 */

import { createRequire } from "node:module";
import { join } from "node:path";
import { Script } from "node:vm";
import { openEnvelope } from "@volley/engine/closure/deserialize.js";
import { NODE, type NodeKind } from "@volley/engine/closure/envelope-format.js";
import type { NodeDescription } from "@volley/engine/closure/envelope-writer.js";
import type { DeserializeHost } from "@volley/engine/closure/types.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { type GraphNode, isSynthetic } from "./graph/graph.js";
import { isClass } from "./inspector/reflection.js";
import { scriptPath } from "./inspector/scripts.js";
import { linkToOriginal } from "./values/linked-prototypes.js";

const COPIED_KINDS: ReadonlySet<NodeKind> = new Set([
  NODE.object,
  NODE.array,
  NODE.sparseArray,
  NODE.numbers,
  NODE.plain,
  NODE.part,
  NODE.date,
  NODE.regexp,
  NODE.map,
  NODE.set,
  NODE.weakMap,
  NODE.weakSet,
  NODE.weakRef,
  NODE.error,
  NODE.boxed,
  NODE.buffer,
  NODE.view,
  NODE.construct,
]);

function unavailable(): never {
  throw new VolleyError(
    "CLOSURE_CAPTURE",
    "the driver's copy of a broadcast cannot load modules from a class with private fields; call the method on the original",
  );
}

/** Only a class with private fields is compiled again, and what it refers to is the driver's own. */
const HOST: DeserializeHost = {
  compile: (text, filename, lineOffset, columnOffset) =>
    new Script(text, { filename, lineOffset, columnOffset }).runInThisContext(),
  requireFrom: (file) => createRequire(scriptPath(file) || join(process.cwd(), "script.js")),
  importFrom: () => unavailable,
  resolveFrom: () => unavailable,
  known: unavailable,
  handle: unavailable,
  variableOf: unavailable,
  registerClass: () => undefined,
  registerPackage: () => undefined,
};

/**
 * Returns a function that copies the first root of an envelope. It retains none of the original data. `descriptions` are
 * those of `nodes`, which are in the order of their numbers.
 */
export function driverCopier(
  bytes: Uint8Array,
  nodes: readonly GraphNode[],
  descriptions: readonly NodeDescription[],
): () => unknown {
  // Only a rebuilt class can set the private fields of an instance, and only its own methods can then read them.
  const rebuilt = new Set<unknown>(descriptions.flatMap(({ privates = [] }) => privates.map(({ owner }) => owner)));
  const nodeToOriginal = new Map<number, unknown>();
  const nodeToRebuiltClass = new Map<number, Function>();
  for (const [id, { kind, slots = [] }] of descriptions.entries()) {
    const { value } = nodes[id]!;
    const isPartOfClass = kind === NODE.prototypeOf || kind === NODE.member || kind === NODE.nested;
    const owner: unknown = kind === NODE.class ? Object.getPrototypeOf(value) : isPartOfClass && slots[0];
    if (rebuilt.has(owner)) rebuilt.add(value);
    if (rebuilt.has(value) && isClass(value)) nodeToRebuiltClass.set(id, value);
    if (!COPIED_KINDS.has(kind) && !rebuilt.has(value) && !isSynthetic(value)) nodeToOriginal.set(id, value);
  }
  return copy.bind(undefined, bytes, nodeToOriginal, nodeToRebuiltClass);
}

function copy(
  bytes: Uint8Array,
  nodeToOriginal: ReadonlyMap<number, unknown>,
  nodeToRebuiltClass: ReadonlyMap<number, Function>,
): unknown {
  const { root, valueOf } = openEnvelope(bytes).copyExcept(nodeToOriginal, HOST);
  for (const [id, original] of nodeToRebuiltClass) {
    const rebuilt = valueOf(id);
    if (typeof rebuilt === "function") linkToOriginal(rebuilt, original);
  }
  return root;
}
