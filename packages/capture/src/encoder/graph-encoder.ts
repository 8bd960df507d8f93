/**
 * Writes everything that is reachable from some roots. `#expand` chooses the encoder for each value.
 *
 * There are four phases: expand each reachable value using a work list (so a chain of 20,000 objects cannot overflow
 * the stack), share the variables that functions assign to, sort the nodes by dependency, and write them.
 */

import { types } from "node:util";
import { ATTRIBUTE, NODE } from "@volley/engine/closure/envelope-format.js";
import type { NodeDescription, SpecialDescription } from "@volley/engine/closure/envelope-writer.js";
import { EnvelopeWriter } from "@volley/engine/closure/envelope-writer.js";
import { assert } from "@volley/engine/lib/assert.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { isDatePrototype } from "@volley/engine/lib/values/exact-dates.js";
import { DATE_PROTOTYPE, isFakeDate } from "@volley/engine/lib/values/fake-dates.js";
import { shareWritableGlobals } from "../functions/bindings.js";
import { FunctionCapturer } from "../functions/function-nodes.js";
import { InstancePrivates } from "../functions/instance-privates.js";
import { shareVariables } from "../functions/variable-cells.js";
import { hintOf } from "../graph/capture-error.js";
import type { CaptureRun } from "../graph/capture-run.js";
import type { GraphNode } from "../graph/graph.js";
import { isReferent } from "../graph/graph.js";
import { sentinelOf } from "../graph/package-references.js";
import { isNative } from "../inspector/reflection.js";
import { exportUsedBySetup } from "../modules/exported-objects.js";
import { foreignPath, globalPath, globalRoot } from "../modules/globals.js";
import { builtinRef } from "../modules/module-refs.js";
import { memberNames } from "../modules/module-values.js";
import { linkAliasedViews } from "../values/aliased-views.js";
import { integrityLevel, kindOf, ownProperties, specialOf } from "../values/data-nodes.js";
import { originalPrototypeOf } from "../values/linked-prototypes.js";
import { describeWholeModule } from "../values/module-nodes.js";
import { describeRebuiltObject } from "../values/node-objects.js";
import { describeEnumMember } from "../values/package-enums.js";
import { PlainSubgraphs } from "../values/plain-subgraphs.js";
import { expandProxy } from "../values/proxies.js";
import { randomPools, refillOnDeserialization } from "../values/random-pools.js";
import { expandSymbol } from "../values/symbols.js";
import { singletonPath, unserializableReason } from "../values/unserializable.js";
import { captureZodSchema } from "../values/zod-schemas.js";
import { deferCaptureError } from "./deferred-errors.js";

export interface EncodedGraph {
  /** The nodes by number. `descriptions` and `nodeBytes` have the same order. */
  readonly order: readonly GraphNode[];
  readonly descriptions: readonly NodeDescription[];
  readonly nodeBytes: readonly number[];
  /** The buffers of random bytes that each task refills. */
  readonly pools: ReadonlySet<unknown>;
  /** It has all nodes, and still needs the roots. */
  readonly writer: EnvelopeWriter;
}

export class GraphEncoder {
  readonly #run: CaptureRun;
  readonly #functions: FunctionCapturer;
  readonly #privates: InstancePrivates;
  readonly #plainSubgraphs: PlainSubgraphs;
  readonly #weakMaps: { readonly node: GraphNode; readonly slots: unknown[] }[] = [];

  constructor(run: CaptureRun) {
    this.#run = run;
    this.#functions = new FunctionCapturer(run);
    this.#privates = new InstancePrivates(run, this.#functions);
    this.#plainSubgraphs = new PlainSubgraphs(run);
  }

  encode(roots: readonly unknown[]): EncodedGraph {
    const { graph } = this.#run;
    for (const [index, root] of roots.entries()) graph.reach(root, undefined, { kind: "root", index });
    do {
      this.#expandAll();
      this.#functions.findHomes();
      this.#reachWeakEntries();
      shareWritableGlobals(this.#run);
    } while (graph.hasPending);
    const pools = randomPools(graph);
    linkAliasedViews(graph);
    shareVariables(graph, () => this.#run.inspector);
    this.#expandAll();
    refillOnDeserialization(pools, graph);
    this.#functions.finish();
    const order = graph.topologicalOrder();
    const writer = new EnvelopeWriter((value) => graph.numberOf(value), this.#run.options.storeAsBlock);
    const descriptions: NodeDescription[] = [];
    const nodeBytes = order.map((node) => {
      const before = writer.byteLength;
      const description = this.#describe(node, writer);
      descriptions.push(description);
      writer.node(description);
      return writer.byteLength - before;
    });
    return { order, descriptions, nodeBytes, pools, writer };
  }

  #describe(node: GraphNode, writer: EnvelopeWriter): NodeDescription {
    if (node.fn !== undefined) return this.#functions.describe(node, writer);
    const { description } = node;
    assert(description !== undefined, "every node was expanded");
    const described = typeof description === "function" ? description() : description;
    const added = this.#run.additions.get(node.value as object);
    return added === undefined ? described : { ...described, special: additionsOf(node.value as object, added) };
  }

  #expandAll(): void {
    const { graph } = this.#run;
    for (let node = graph.next(); node !== undefined; node = graph.next()) {
      if (node.description === undefined) this.#expandOrDeferError(node);
    }
  }

  #expandOrDeferError(node: GraphNode): void {
    try {
      this.#expand(node);
    } catch (error) {
      if (!VolleyError.is(error) || !deferCaptureError(this.#run, node, error)) throw error;
    }
  }

  #expand(node: GraphNode): void {
    const { value } = node;
    if (typeof value === "symbol") {
      expandSymbol(this.#run, node, value);
      return;
    }
    const name = this.#run.options.known(value);
    if (name !== undefined) {
      this.#run.describeAsKnown(node, name);
      return;
    }
    if (types.isProxy(value)) {
      expandProxy(this.#run, node, value);
      return;
    }
    const path = globalRoot(value) ?? prototypePath(value) ?? singletonPath(value);
    if (path !== undefined) {
      node.description = { kind: NODE.global, strings: path };
      return;
    }
    if (this.#expandHandle(node, value)) return;
    if (typeof value === "function") this.#functions.expand(node, value);
    else this.#expandObject(node, value);
  }

  #expandHandle(node: GraphNode, value: object): boolean {
    if (isPlainData(value)) return false;
    const handle = this.#handleOf(node, value);
    if (handle === undefined) return false;
    const data = Object.entries(handle.data as object);
    for (const [, item] of data) this.#run.graph.reach(item, node, { kind: "silent" });
    node.description = {
      kind: NODE.handle,
      strings: [handle.type, ...data.map(([key]) => key)],
      slots: data.map(([, item]) => item),
    };
    node.hard = data.map(([, item]) => item).filter(isReferent);
    return true;
  }

  #handleOf(node: GraphNode, value: object): { readonly type: string; readonly data: unknown } | undefined {
    try {
      return this.#run.options.handle(value);
    } catch (error) {
      if (!VolleyError.is(error)) throw error;
      const problem = this.#run.captureError(node, { code: error.code, what: "driver-only", hint: "" });
      const hint = hintOf(node);
      const message = `${error.message} (${problem.details.path ?? "it"}${formatLocation(problem)})`;
      throw new VolleyError(error.code, hint === undefined ? message : `${message}. ${hint}`, {
        cause: error.cause,
        details: problem.details,
      });
    }
  }

  #expandObject(node: GraphNode, value: object): void {
    const exported =
      prototypeOwner(value) === undefined
        ? (exportUsedBySetup(value, this.#run.options) ?? sentinelOf(this.#run.packages, value))
        : undefined;
    if (exported !== undefined) {
      this.#run.describeAsModule(node, exported);
      return;
    }
    if (types.isModuleNamespaceObject(value)) {
      this.#expandNamespace(node, value);
      return;
    }
    if (types.isWeakMap(value) || types.isWeakSet(value)) {
      // A weak entry is serialized only if its key is a graph node, so plain data must not bypass the graph.
      this.#plainSubgraphs.disable();
      const slots: unknown[] = [];
      node.description = { kind: types.isWeakMap(value) ? NODE.weakMap : NODE.weakSet, slots };
      this.#weakMaps.push({ node, slots });
      return;
    }
    const constructor = prototypeOwner(value);
    if (constructor !== undefined) {
      this.#functions.expandPrototype(node, value, constructor);
      return;
    }
    if (JSON.isRawJSON(value))
      throw this.#run.captureError(node, {
        what: "a result of JSON.rawJSON",
        hint: "Capture its text, and call JSON.rawJSON in the function.",
      });
    const isDate = isFakeDate(value) || (value instanceof Date && isDatePrototype(Object.getPrototypeOf(value)));
    const prototype = isDate ? DATE_PROTOTYPE : originalPrototypeOf(value);
    if (prototype !== Object.prototype && prototype !== null && !isDate) {
      if (describeEnumMember(this.#run, node, value, prototype)) return;
      if (describeRebuiltObject(this.#run, node, value)) return;
      const problem = unserializableReason(value);
      if (problem !== undefined) throw this.#run.captureError(node, problem);
    }
    if (captureZodSchema(this.#run, node, value)) return;
    // A module object contains functions and plain data does not, so this cannot match a module.
    if (this.#plainSubgraphs.take(node)) return;
    if (prototype === Object.prototype && this.#expandBuiltinModule(node, value)) return;
    this.#expandData(node, value, prototype);
  }

  #expandBuiltinModule(node: GraphNode, value: object): boolean {
    const hasFunctions = Reflect.ownKeys(value).some(
      (key) => typeof Reflect.getOwnPropertyDescriptor(value, key)?.value === "function",
    );
    const ref = hasFunctions ? builtinRef(value) : undefined;
    if (ref === undefined) return false;
    this.#run.describeAsModule(node, ref);
    return true;
  }

  #expandNamespace(node: GraphNode, value: object): void {
    const ref = builtinRef(value);
    if (ref !== undefined) this.#run.describeAsModule(node, ref);
    else describeWholeModule(this.#run, node, memberNames(value));
  }

  #expandData(node: GraphNode, value: object, prototype: object | null): void {
    const { graph } = this.#run;
    const reach = (item: unknown, step: GraphNode["step"]): void => graph.reach(item, node, step);
    const kind = kindOf(value, reach, (array) => this.#run.inspector.namedProperties(array));
    const isCreatedByCall = kind.own.kind === NODE.construct && prototype === kind.prototype;
    const privates = isCreatedByCall ? [] : this.#privates.of(node, value);
    const hasOwnPrototype = prototype !== kind.prototype && !isForeign(prototype, kind.prototype);
    if (hasOwnPrototype) {
      if (prototype !== null) this.#functions.rejectInternalInstance(node, prototype);
      this.#reachPrototype(node, value, prototype);
    }
    const skip =
      kind.skip === undefined
        ? never
        : (key: string | symbol): boolean => typeof key === "string" && kind.skip?.(key) === true;
    const properties = ownProperties(value, reach, skip, kind.keys);
    for (const property of properties.special ?? []) this.#functions.recordHome(property.value, property.set, value);
    for (const item of properties.values ?? []) this.#functions.recordHome(item, undefined, value);
    const closed = integrityLevel(value);
    node.description = {
      ...kind.own,
      ...properties,
      ...(hasOwnPrototype ? { prototype } : {}),
      ...(privates.length > 0 ? { privates } : {}),
      ...(closed === undefined ? {} : { closed }),
    };
    const needed = [
      ...privates.map(({ owner }) => owner),
      ...(kind.own.kind === NODE.view ||
      kind.own.kind === NODE.boxed ||
      kind.own.kind === NODE.weakRef ||
      kind.own.kind === NODE.construct
        ? (kind.own.slots ?? [])
        : []),
    ];
    if (hasOwnPrototype && prototype !== null) needed.push(prototype);
    node.hard = needed.filter(isReferent);
  }

  /** In some packages, a prototype's constructor can only be found through the instance. */
  #reachPrototype(node: GraphNode, value: object, prototype: object | null): void {
    const { graph } = this.#run;
    const ownConstructor: unknown = Object.getOwnPropertyDescriptor(value, "constructor")?.value;
    const isShared =
      typeof ownConstructor === "function" && ownConstructor.prototype === prototype && prototype !== null;
    if (isShared && !graph.has(prototype) && prototypeOwner(prototype) === undefined)
      this.#functions.expandPrototype(graph.add(prototype, node, { kind: "silent" }), prototype, ownConstructor);
    else graph.reach(prototype, node, { kind: "silent" });
  }

  /** Captures the entries of weak collections whose keys are captured. */
  #reachWeakEntries(): void {
    const { graph } = this.#run;
    for (const { node, slots } of this.#weakMaps) {
      const isMap = types.isWeakMap(node.value);
      const carried = new Set(isMap ? slots.filter((_, index) => index % 2 === 0) : slots);
      let left = 0;
      for (const [key, value] of this.#weakEntries(node.value as object, isMap)) {
        if (carried.has(key)) continue;
        if (!graph.has(key)) {
          left++;
          continue;
        }
        slots.push(...(isMap ? [key, value] : [key]));
        graph.reach(value, node, { kind: "entry", key: "..." });
      }
      if (left > 0 && slots.length === 0 && !graph.hasPending && isOnlyLookedUp(node, graph.nodes())) {
        throw this.#run.captureError(node, {
          what: `a ${isMap ? "WeakMap" : "WeakSet"} whose keys are not captured`,
          hint: "Use a Map with keys that can be compared by value (an id), or a field of the objects.",
        });
      }
    }
  }

  #weakEntries(weak: object, isMap: boolean): (readonly [object, unknown])[] {
    const [entries] = this.#run.inspector.internal(weak, "[[Entries]]") as [ArrayLike<{ key: object; value: unknown }>];
    return Array.from(entries ?? []).map((entry) =>
      isMap ? [entry.key, entry.value] : [entry.value as object, undefined],
    );
  }
}

/** Additions are always made configurable, because each task installs its own. */
function additionsOf(holder: object, keys: ReadonlySet<string>): SpecialDescription[] {
  const properties = [...keys].map((key) => specialOf(holder, key)).filter((property) => property !== undefined);
  return properties.map((property) => ({ ...property, attributes: property.attributes | ATTRIBUTE.configurable }));
}

function never(): boolean {
  return false;
}

function formatLocation(error: VolleyError): string {
  const { place } = error.details;
  return place === undefined ? "" : `, captured at ${place.file}:${place.line}:${place.column}`;
}

/**
 * Whether the captured code only reads from a weak map. If none of its keys are captured, every lookup would miss. A
 * map that the code also writes to (a cache, or the private fields of transpiled classes, whose other instances may not
 * be captured) can start empty.
 */
function isOnlyLookedUp({ value, step, from }: GraphNode, nodes: Iterable<GraphNode>): boolean {
  if (step.kind !== "variable") return false;
  const escapes = from?.step.kind !== "root";
  for (const { fn } of nodes) {
    for (const binding of fn?.bindings ?? []) {
      if (binding.value !== value) continue;
      for (const { member } of fn?.analysis.free?.names.get(binding.name) ?? []) {
        if (member === "get" || member === "has") continue;
        if (member !== undefined || escapes) return false;
      }
    }
  }
  return true;
}

function isPlainData(value: object): boolean {
  if (Array.isArray(value)) return true;
  const prototype = typeof value === "object" ? (Object.getPrototypeOf(value) as object | null) : undefined;
  return prototype === Object.prototype || prototype === null;
}

/**
 * Whether `prototype` is the same built-in prototype from another VM context. Compares by name, because test runners
 * replace the globals of their contexts with classes other than the intrinsic ones (`new Float64Array(1).buffer`).
 */
function isForeign(prototype: object | null, own: object | null): boolean {
  const constructor: unknown = prototype && Object.getOwnPropertyDescriptor(prototype, "constructor")?.value;
  return typeof constructor === "function" && isNative(constructor) && constructor.name === own?.constructor.name;
}

/** Returns the global path of a built-in prototype such as `Map.prototype`. */
function prototypePath(value: object): readonly string[] | undefined {
  const owner = prototypeOwner(value);
  if (owner === undefined || (globalRoot(owner) === undefined && !isNative(owner))) return undefined;
  return globalPath(value, false) ?? foreignPath(value);
}

/** The function whose `prototype` this object is. */
function prototypeOwner(value: object): Function | undefined {
  const constructor: unknown = Object.getOwnPropertyDescriptor(value, "constructor")?.value;
  if (typeof constructor !== "function") return undefined;
  return Object.getOwnPropertyDescriptor(constructor, "prototype")?.value === value ? constructor : undefined;
}
