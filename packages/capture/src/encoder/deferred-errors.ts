/**
 * Defers errors for unserializable values that may never be used, such as the context in a class whose `load` method
 * starts jobs and whose instances are rows. This is tried after a capture has failed. Executors receive a placeholder
 * that throws on first use.
 */

import { NODE } from "@volley/engine/closure/envelope-format.js";
import { isPackageFile } from "@volley/engine/lib/call-sites/call-site.js";
import type { VolleyError } from "@volley/engine/lib/errors.js";
import type { CaptureRun } from "../graph/capture-run.js";
import type { GraphNode, Link } from "../graph/graph.js";

/**
 * Replaces an unserializable node with a placeholder. Returns false if a function may use the value, in which case the
 * error must be thrown now.
 */
export function deferCaptureError(run: CaptureRun, node: GraphNode, error: VolleyError): boolean {
  if (!run.allowsPartial || !mayBeUnused(run, node.from, node.step)) return false;
  node.fn = undefined;
  node.hard = [];
  node.description = { kind: NODE.refused, strings: [error.code, error.message] };
  node.onReached = (from, step) => {
    if (!mayBeUnused(run, from, step)) throw error;
  };
  return true;
}

function mayBeUnused(run: CaptureRun, from: GraphNode | undefined, last: Link): boolean {
  let step = last;
  for (let at = from; at !== undefined; at = at.from) {
    if (isReachedThroughClass(run, at, step) || isUntouched(run, at, step)) return true;
    step = at.step;
  }
  return false;
}

/**
 * Whether the value was reached through a user class, which may have driver-only methods. When compiling for older
 * targets, classes become functions with their methods as properties.
 */
function isReachedThroughClass({ graph }: CaptureRun, { fn, value }: GraphNode, { kind }: Link): boolean {
  if (fn !== undefined) return (fn.isClass || kind === "property") && !isPackageFile(fn.definedAt.file);
  if (kind !== "property" || typeof value !== "object") return false;
  const constructor: unknown = Object.getOwnPropertyDescriptor(value, "constructor")?.value;
  const constructorCapture = typeof constructor === "function" ? graph.get(constructor)?.fn : undefined;
  return (
    constructorCapture !== undefined &&
    constructorCapture.fn.prototype === value &&
    !isPackageFile(constructorCapture.definedAt.file)
  );
}

/** Whether the step is a property that no function accesses, on an object whose accessed members are all known. */
function isUntouched(run: CaptureRun, { value }: GraphNode, step: Link): boolean {
  const touched = run.accessedMembers.get(value);
  return step.kind === "property" && touched !== undefined && !touched.has(String(step.key));
}
