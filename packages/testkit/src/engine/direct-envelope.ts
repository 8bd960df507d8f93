/**
 * Envelopes without closure capture. Plain data is serialized, so that each task gets its own copy; functions and all
 * other values are passed by reference.
 */

import { functionInfo } from "@volley/engine/analysis/function-analysis.js";
import { DATA, FunctionInfo, UNKNOWN, type ValueInfo } from "@volley/engine/analysis/function-info.js";
import { NODE } from "@volley/engine/closure/envelope-format.js";
import { EnvelopeWriter, HOLE_MARK, type NodeDescription } from "@volley/engine/closure/envelope-writer.js";
import { registeredName, registerValue } from "@volley/engine/closure/known-values.js";
import { isPlainObject } from "@volley/engine/lib/values/plain-object.js";

let passedByReference = 0;

export function directEnvelope(roots: readonly unknown[]): Uint8Array {
  const numbers = new Map<object | symbol, number>();
  const writer = new EnvelopeWriter((value) => numbers.get(value) as number);
  for (const root of roots) write(root, numbers, writer);
  return writer.finish(roots);
}

/** Describes a value without capture: every free variable that is not a global counts as unknown. */
export function describeDirect(value: unknown): ValueInfo {
  if (typeof value !== "function") return typeof value === "object" && value !== null ? UNKNOWN : DATA;
  const source = Function.prototype.toString.call(value);
  const captured = functionInfo(source).freeNames.filter((name) => !(name in globalThis));
  return FunctionInfo.of(source, new Map(captured.map((name) => [name, UNKNOWN])));
}

/** Writes a value's children before the value itself, so children get smaller numbers. */
function write(value: unknown, numbers: Map<object | symbol, number>, writer: EnvelopeWriter): void {
  if ((typeof value !== "object" && typeof value !== "function") || value === null || numbers.has(value)) return;
  const { description, parts } = describe(value);
  for (const part of parts) write(part, numbers, writer);
  numbers.set(value, numbers.size);
  writer.node(description);
}

function describe(value: object): { readonly description: NodeDescription; readonly parts: readonly unknown[] } {
  if (Array.isArray(value)) {
    const slots = Array.from(value, (item: unknown, index) => (index in value ? item : HOLE_MARK));
    return { description: { kind: NODE.array, slots }, parts: value };
  }
  if (isPlainObject(value)) {
    const values = Object.values(value);
    return { description: { kind: NODE.object, keys: Object.keys(value), values }, parts: values };
  }
  if (Object.getPrototypeOf(value) === Set.prototype) {
    const slots = [...(value as Set<unknown>)];
    return { description: { kind: NODE.set, slots }, parts: slots };
  }
  let name = registeredName(value);
  if (name === undefined) {
    name = `handed-over-${passedByReference++}`;
    registerValue(name, value);
  }
  return { description: { kind: NODE.known, strings: [name] }, parts: [] };
}
