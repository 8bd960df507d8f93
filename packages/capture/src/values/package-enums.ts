/** Serializes a member of a package's enum by reference, together with what the program may have written to it. */

import { enumClassOf, enumNameOf } from "@volley/engine/lib/values/enum-members.js";
import { isReference } from "@volley/engine/lib/values/plain-object.js";
import type { CaptureRun } from "../graph/capture-run.js";
import type { GraphNode } from "../graph/graph.js";
import { publicClass } from "../graph/package-references.js";

/** Returns false if the value is no such member. */
export function describeEnumMember(run: CaptureRun, node: GraphNode, value: object, prototype: object): boolean {
  const owner = enumClassOf(prototype)?.owner;
  const name = enumNameOf(value, prototype);
  if (owner === undefined || name === undefined) return false;
  const ref = publicClass(run.packages, owner);
  if (ref === undefined) return false;
  run.describeAsModule(node, { ...ref, path: [...ref.path, name] });
  const keys = new Set<string>();
  for (const [key, property] of Object.entries(Object.getOwnPropertyDescriptors(value))) {
    if (property.configurable !== true || property.writable !== true) continue;
    // The package's own objects must stay those of the executor.
    if (isReference(property.value) && isNamedByClass(owner, key)) continue;
    run.graph.reach(property.value, node, { kind: "silent" });
    keys.add(key);
  }
  run.additions.set(value, keys);
  return true;
}

function isNamedByClass(owner: unknown, key: string): boolean {
  if (typeof owner !== "function") return false;
  const words = Function.prototype.toString.call(owner).split(/[^\w$]+/);
  return words.includes(key) || isNamedByClass(Object.getPrototypeOf(owner), key);
}
