/** Describes the captured functions and values of a job to the stage compiler. */

import { types } from "node:util";
import { DATA, FunctionInfo, UNKNOWN, type ValueInfo } from "@volley/engine/analysis/function-info.js";
import { isDatePrototype } from "@volley/engine/lib/values/exact-dates.js";
import { extraKeys } from "@volley/engine/lib/values/own-properties.js";
import type { Binding, FunctionCapture } from "./graph/function-capture.js";
import type { CaptureGraph } from "./graph/graph.js";
import { isModuleValue, readMember } from "./modules/module-values.js";

/** A captured value with more parts than this is not inspected, and counts as unknown. */
const INSPECTED_PARTS_MAX = 2000;
/** Callees are followed to this depth. */
const DEPTH_MAX = 8;

/** Describes the roots of a complete capture graph, as they are at this moment. */
export function describeValues(roots: readonly unknown[], graph: CaptureGraph): ValueInfo[] {
  const describer = new Describer(graph);
  return roots.map((root) => describer.describe(root, 0));
}

class Describer {
  readonly #graph: CaptureGraph;
  readonly #described = new Map<unknown, ValueInfo>();
  #assignedNames: ReadonlySet<string> | undefined;

  constructor(graph: CaptureGraph) {
    this.#graph = graph;
  }

  describe(value: unknown, depth: number): ValueInfo {
    if (typeof value !== "function" && typeof value !== "object") return DATA;
    let info = this.#described.get(value);
    if (info === undefined) {
      // A recursive call finds this entry.
      this.#described.set(value, UNKNOWN);
      info = typeof value === "function" ? this.#function(value, depth) : isPlainData(value) ? DATA : UNKNOWN;
      this.#described.set(value, info);
    }
    return info;
  }

  #function(fn: Function, depth: number): ValueInfo {
    const capture = this.#graph.get(fn)?.fn;
    if (capture === undefined || capture.dropOwnName || depth > DEPTH_MAX) return UNKNOWN;
    const captures = capture.bindings.map((it) => [it.name, this.#variable(capture, it, depth + 1)] as const);
    return FunctionInfo.of(capture.text, new Map(captures));
  }

  #variable(owner: FunctionCapture, { name, value, isAssigned, isCell }: Binding, depth: number): ValueInfo {
    if (isAssigned || isCell) return UNKNOWN;
    if (
      typeof value !== "object" ||
      value === null ||
      types.isProxy(value) ||
      !isModuleValue(name, value, owner.script)
    )
      return this.describe(value, depth);
    const used = (owner.analysis.free?.names.get(name) ?? []).map(({ member }) => String(member));
    const constants = used.filter((member) => isReadOnlyExport(value, member) && !this.#isAssignedAnywhere(member));
    const members = constants.map((member) => [member, this.describe(readMember(value, member).value, depth)] as const);
    return { kind: "module", members: new Map(members) };
  }

  /** An export is read-only from outside, but its own module may still assign to it. */
  #isAssignedAnywhere(name: string): boolean {
    this.#assignedNames ??= new Set(
      [...this.#graph.nodes()].flatMap(({ fn }) => fn?.analysis.info.assignedNames ?? []),
    );
    return this.#assignedNames.has(name);
  }
}

/** True for the exports of an ES module, and for the getters that compilers generate in their place. */
function isReadOnlyExport(module: object, member: string): boolean {
  if (types.isModuleNamespaceObject(module)) return member in module;
  const descriptor = Object.getOwnPropertyDescriptor(module, member);
  return descriptor?.get !== undefined && descriptor.set === undefined;
}

const TYPED_ARRAY_PROTOTYPE: unknown = Object.getPrototypeOf(Float64Array.prototype);
const PLAIN_PROTOTYPES: ReadonlySet<unknown> = new Set([
  null,
  ...[Object, Array, Map, Set, RegExp].map((it) => it.prototype),
]);

/** Whether a value consists only of primitives and built-in containers, without accessors and functions. */
function isPlainData(root: object | null): boolean {
  const parts = new Set<unknown>([root]);
  let budget = INSPECTED_PARTS_MAX;
  for (const part of parts) {
    if (typeof part === "function" || types.isProxy(part)) return false;
    if (typeof part !== "object" || part === null) continue;
    if (!isPlainContainer(part)) return false;
    // The elements of a typed array are numbers, however many there are.
    if (types.isTypedArray(part) && extraKeys(part).length === 0) continue;
    budget -= sizeOf(part);
    const contents = budget < 0 ? undefined : contentsOf(part);
    if (contents === undefined) return false;
    for (const content of contents) parts.add(content);
  }
  return true;
}

function isPlainTypedArray(object: object): boolean {
  const prototype = Object.getPrototypeOf(object) as object | null;
  return prototype !== null && Object.getPrototypeOf(prototype) === TYPED_ARRAY_PROTOTYPE;
}

function isPlainContainer(object: object): boolean {
  const prototype = Object.getPrototypeOf(object) as object | null;
  if (!isPlainTypedArray(object) && !PLAIN_PROTOTYPES.has(prototype) && !isDatePrototype(prototype)) return false;
  // A global or sticky regular expression stores its position between calls.
  return !(types.isRegExp(object) && /[gy]/.test(object.flags));
}

/** Counts the entries of a container without listing those of an array, a Map or a Set, which may be very many. */
function sizeOf(container: object): number {
  if (isPlainTypedArray(container) || Array.isArray(container)) return (container as unknown[]).length;
  const entries = types.isMap(container) || types.isSet(container) ? container.size : 0;
  return entries + Reflect.ownKeys(container).length;
}

/** Returns undefined if the container has an accessor. */
function contentsOf(container: object): unknown[] | undefined {
  const descriptors = Reflect.ownKeys(container).map((key) => Object.getOwnPropertyDescriptor(container, key) ?? {});
  if (!descriptors.every((descriptor) => "value" in descriptor)) return undefined;
  const entries = types.isMap(container) || types.isSet(container) ? [...container.entries()] : [];
  return [...descriptors.map(({ value }) => value), ...entries.flat()];
}
