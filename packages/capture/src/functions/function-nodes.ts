/**
 * Turns functions and classes into graph nodes: by reference if they are built in or exported by a module, otherwise by
 * value.
 */

import { analyzeFunction, inSloppyCode } from "@volley/engine/analysis/function-analysis.js";
import { NODE } from "@volley/engine/closure/envelope-format.js";
import type { EnvelopeWriter, NodeDescription, SpecialDescription } from "@volley/engine/closure/envelope-writer.js";
import { ownPrivateMemberOf } from "@volley/engine/columnar/values/row-classes.js";
import { isPackageFile } from "@volley/engine/lib/call-sites/call-site.js";
import type { ClassOutline } from "../factories/class-source.js";
import { classOutline } from "../factories/class-source.js";
import type { CaptureRun } from "../graph/capture-run.js";
import { checkForAdditions, checkForHiddenState } from "../graph/copied-classes.js";
import { type FunctionCapture, hasOwnName } from "../graph/function-capture.js";
import type { GraphNode, Link } from "../graph/graph.js";
import { isReferent } from "../graph/graph.js";
import { exportOf, isImported } from "../graph/package-references.js";
import { boundParts } from "../inspector/bound-functions.js";
import { cachedUrl, urlOf } from "../inspector/function-urls.js";
import { isNative } from "../inspector/reflection.js";
import { foreignPath, globalPath, globalRoot, isGlobalName } from "../modules/globals.js";
import { builtinRef } from "../modules/module-refs.js";
import { symbolRefs } from "../modules/package-classes.js";
import { searchForSentinels } from "../modules/sentinels.js";
import { integrityLevel, ownProperties } from "../values/data-nodes.js";
import { unserializableFunction, unserializableInstance, unserializableNative } from "../values/unserializable.js";
import { expandUtilFunction } from "../values/util-functions.js";
import { bindNames } from "./bindings.js";
import { isFunctionPrototype, isUnchanged, parentOf, type SourceMember, sourceMembers } from "./class-nodes.js";
import { type ClassDetails, describeFunction, type FunctionExtras, setDependencies } from "./function-descriptions.js";
import { enclosingClass, homeOf } from "./function-homes.js";
import { inspectWithCache, isOwnNameReassigned } from "./function-inspection.js";

const functionToString = Function.prototype.toString;

export class FunctionCapturer {
  readonly #run: CaptureRun;
  readonly #extras = new Map<GraphNode, FunctionExtras>();
  readonly #homes = new Map<Function, object>();
  readonly #members = new Map<Function, NonNullable<FunctionCapture["member"]>>();
  readonly #serializablePrototypes = new Set<object>();
  readonly #prototypeToInner = new Map<object, string | null>();

  constructor(run: CaptureRun) {
    this.#run = run;
  }

  expand(node: GraphNode, fn: Function): void {
    const problem = unserializableFunction(fn);
    if (problem !== undefined) throw this.#run.captureError(node, problem);
    const text = functionToString.call(fn);
    const analysis = analyzeFunction(text);
    if (analysis.info.kind === "native") {
      this.#expandNative(node, fn);
      return;
    }
    const known = cachedUrl(fn);
    if (known !== undefined && this.#expandReference(node, fn, known)) return;
    const inspection = inspectWithCache(this.#run, fn, text, analysis);
    if (known === undefined && this.#expandReference(node, fn, inspection.script?.url ?? "")) return;
    if (analysis.info.kind === "unknown") {
      throw this.#run.captureError(node, {
        what: "a function whose source is not valid JavaScript",
        hint: "Write it so that its source can be read.",
      });
    }
    const capture: FunctionCapture = {
      fn,
      text,
      analysis: inspection.strict ? analysis : inSloppyCode(text, analysis),
      ...inspection,
      bindings: [],
      dropOwnName: false,
      home: undefined,
      member: undefined,
      nestedIn: undefined,
      isClass: analysis.info.kind === "class",
    };
    node.fn = capture;
    capture.dropOwnName = isOwnNameReassigned(capture);
    bindNames(this.#run, node, capture);
    this.#expandParts(node, capture);
  }

  #expandBuiltin(node: GraphNode, fn: Function): boolean {
    const path = globalPath(fn, true) ?? foreignPath(fn);
    if (path !== undefined) {
      node.description = { kind: NODE.global, strings: path };
      return true;
    }
    const ref = builtinRef(fn);
    if (ref !== undefined) this.#run.describeAsModule(node, ref);
    return ref !== undefined;
  }

  #expandNative(node: GraphNode, fn: Function): void {
    const [target, self, args] = boundParts(fn, this.#run.inspector);
    // Searching the built-ins loads some of them, such as `fetch`.
    const isVolleys = typeof target === "function" && this.#run.options.known(target) !== undefined;
    if (!isVolleys && this.#expandBuiltin(node, fn)) return;
    if (typeof target !== "function") {
      throw this.#run.captureError(node, unserializableNative(fn));
    }
    const slots = [target, self, ...Array.from(args as ArrayLike<unknown>)];
    for (const slot of slots) this.#run.graph.reach(slot, node, { kind: "silent" });
    const reach = (value: unknown, step: Link): void => this.#run.graph.reach(value, node, step);
    const properties = ownProperties(fn, reach, (key) => key === "name" || key === "length");
    node.description = { kind: NODE.bound, slots, ...properties };
    node.hard = slots.filter(isReferent);
  }

  /** Serializes Node's built-in functions and package exports by reference. */
  #expandReference(node: GraphNode, fn: Function, url: string): boolean {
    if (!url.startsWith("node:") && !isImported(this.#run.packages, fn, url)) return false;
    const path = url.startsWith("node:") ? globalPath(fn, true) : undefined;
    if (path !== undefined) {
      node.description = { kind: NODE.global, strings: path };
      return true;
    }
    const ref = url.startsWith("node:") ? builtinRef(fn) : exportOf(this.#run.packages, fn, url);
    if (ref !== undefined) {
      this.#run.describeAsModule(node, ref);
      return true;
    }
    if (!url.startsWith("node:")) {
      searchForSentinels(fn, url, this.#run.inspector);
      return false;
    }
    if (expandUtilFunction(this.#run, node, fn, url)) return true;
    // `emitter.once` wraps its listener in a function that can be copied. It is a closure over the
    // emitter and the listener. Before that, it is bound to them and uses only globals.
    if (url === "node:events" && Object.hasOwn(fn, "listener")) return false;
    const { free } = analyzeFunction(functionToString.call(fn));
    if (free !== undefined && [...free.names.keys()].every(isGlobalName)) return false;
    throw this.#run.captureError(node, {
      what: `a Node.js internal function (${fn.name || "anonymous"}, ${url}) that no module exports`,
      hint: "Create it inside the function that uses it.",
    });
  }

  /** True if a class or function is serialized as a reference to a module export. */
  isByReference(fn: Function): boolean {
    const node = this.#run.graph.get(fn);
    // A partially captured value may still be needed in full later.
    if (node?.description !== undefined && node.fn === undefined && node.onReached === undefined) return true;
    const url = this.urlOf(fn);
    return (
      url.startsWith("node:") ||
      (isImported(this.#run.packages, fn, url) && exportOf(this.#run.packages, fn, url) !== undefined)
    );
  }

  urlOf(fn: Function): string {
    return urlOf(this.#run, fn);
  }

  /** Returns the names of a class's private instance fields, or undefined if it is not a class with private members. */
  privateFieldsOf(constructor: Function): readonly string[] | undefined {
    const text = functionToString.call(constructor);
    // Comments often contain `#`, and scanning the source is cheaper than parsing a class with thousands of lines.
    if (!text.startsWith("class") || ownPrivateMemberOf(constructor) === undefined) return undefined;
    if (globalRoot(constructor) !== undefined) return undefined;
    const analysis = analyzeFunction(text);
    if (analysis.info.kind !== "class") return undefined;
    const outline = classOutline(analysis, text);
    return outline.hasPrivateMembers ? outline.privateFields : undefined;
  }

  /** Captures the function's own properties, its prototype and, for a class, its members. */
  #expandParts(node: GraphNode, capture: FunctionCapture): void {
    const { fn, analysis, text } = capture;
    const { graph } = this.#run;
    const reach = (value: unknown, step: Link): void => graph.reach(value, node, step);
    let details: ClassDetails | undefined;
    if (capture.isClass) details = this.#expandClass(node, capture, classOutline(analysis, text));
    const members = details?.members ?? [];
    const skip = (key: string | symbol): boolean =>
      key === "length" ||
      key === "prototype" ||
      key === "arguments" ||
      key === "caller" ||
      (key === "name" && hasOwnName(capture)) ||
      isUnchanged(fn, key, members, true);
    const properties = ownProperties(fn, reach, skip);
    const special = [
      ...(properties.special ?? []),
      ...(properties.keys ?? []).map((key, index) => plainProperty(key, properties.values?.[index])),
    ];
    const prototype = Object.getPrototypeOf(fn) as object | null;
    const isOrdinary = prototype !== null && (details?.outline.hasHeritage === true || isFunctionPrototype(prototype));
    if (!isOrdinary) graph.reach(prototype, node, { kind: "silent" });
    this.#extras.set(node, {
      special: [...this.#prototypeProperty(node, capture, members), ...special],
      prototype: isOrdinary ? undefined : prototype,
      closed: integrityLevel(fn),
      details,
    });
  }

  /**
   * Describes a function's `prototype` property, unless it is unmodified. A modified prototype is listed even if it is
   * the original object, so that its added properties are restored.
   */
  #prototypeProperty(
    node: GraphNode,
    { fn, ...capture }: FunctionCapture,
    members: readonly SourceMember[],
  ): SpecialDescription[] {
    const descriptor = Object.getOwnPropertyDescriptor(fn, "prototype");
    const prototype: unknown = descriptor?.value;
    if (typeof prototype !== "object" || prototype === null) return [];
    const isOwn = Object.getOwnPropertyDescriptor(prototype, "constructor")?.value === fn;
    const keys = Reflect.ownKeys(prototype);
    const named = { key: "prototype", attributes: descriptor?.writable === true ? 1 : 0, value: prototype };
    if (capture.isClass) {
      // If `constructor` was redefined as an accessor, only the class can identify its prototype.
      if (!isOwn && !this.#run.graph.has(prototype))
        this.expandPrototype(this.#run.graph.add(prototype, node, { kind: "silent" }), prototype, fn);
      this.#run.graph.reach(prototype, node, { kind: "silent" });
      const isUnmodified = keys.every((key) => key === "constructor" || isUnchanged(prototype, key, members, false));
      return isUnmodified ? [] : [{ ...named, set: undefined }];
    }
    if (
      keys.length === (isOwn ? 1 : 0) &&
      (isOwn ? Object.getPrototypeOf(prototype) === Object.prototype : capture.analysis.info.isGenerator)
    )
      return [];
    this.#run.graph.reach(prototype, node, { kind: "property", key: "prototype" });
    return [{ ...named, set: undefined }];
  }

  #expandClass(node: GraphNode, capture: FunctionCapture, outline: ClassOutline): ClassDetails {
    const { fn } = capture;
    const { graph } = this.#run;
    const members = sourceMembers(fn, outline);
    for (const { fn: member, key, which, isStatic } of members) {
      this.#members.set(member, { owner: fn, key, which, isStatic });
      if (typeof key === "symbol") graph.reach(key, node, { kind: "silent" });
    }
    if (outline.hasHeritage) graph.reach(parentOf(fn), node, { kind: "silent" });
    const fields = outline.staticPrivateFields.length === 0 ? [] : this.#run.inspector.privateFields(fn);
    const staticPrivates = outline.staticPrivateFields.map(
      (name) => fields.find((field) => field.name === name)?.value,
    );
    for (const [index, value] of staticPrivates.entries()) {
      graph.reach(value, node, { kind: "property", key: outline.staticPrivateFields[index]! });
    }
    return { outline, members, staticPrivates, nested: [] };
  }

  /** Expands the `prototype` of a function that is captured by value or by reference. */
  expandPrototype(node: GraphNode, prototype: object, constructor: Function): void {
    const { graph } = this.#run;
    graph.reach(constructor, node, { kind: "silent" });
    node.hard = [constructor];
    node.description = { kind: NODE.prototypeOf, slots: [constructor] };
    if (this.#run.options.known(constructor) !== undefined) return;
    if (this.#isReferenceNow(constructor)) {
      checkForAdditions(
        this.#run.packages,
        prototype,
        constructor,
        this.urlOf(constructor),
        false,
        this.#run.inspector,
      );
      return;
    }
    const analysis = analyzeFunction(functionToString.call(constructor));
    const members =
      analysis.info.kind === "class"
        ? sourceMembers(constructor, classOutline(analysis, functionToString.call(constructor)))
        : [];
    const reach = (value: unknown, step: Link): void => graph.reach(value, node, step);
    const properties = ownProperties(
      prototype,
      reach,
      (key) => key === "constructor" || isUnchanged(prototype, key, members, false),
    );
    for (const property of properties.special ?? []) this.recordHome(property.value, property.set, prototype);
    for (const item of properties.values ?? []) this.recordHome(item, undefined, prototype);
    const parent = Object.getPrototypeOf(prototype) as object | null;
    const isOrdinary = parent === Object.prototype || analysis.info.kind === "class";
    if (!isOrdinary && isReferent(parent)) {
      graph.reach(parent, node, { kind: "silent" });
      node.hard = [constructor, parent];
    }
    node.description = () => ({
      kind: NODE.prototypeOf,
      slots: [constructor],
      ...properties,
      ...(isOrdinary ? {} : { prototype: parent }),
    });
  }

  #isReferenceNow(constructor: Function): boolean {
    return (
      globalRoot(constructor) !== undefined ||
      this.#run.options.known(constructor) !== undefined ||
      isNative(constructor) ||
      this.isByReference(constructor)
    );
  }

  /**
   * Rejects instances of Node's classes, and of a package's internal subclass of an exported class. The subclass would
   * be copied, so `instanceof` checks in the package's functions, which are loaded by reference, would fail.
   */
  rejectInternalInstance(node: GraphNode, prototype: object): void {
    this.#rejectBuiltinInstance(node, prototype);
    const { constructor } = prototype;
    if (typeof constructor === "function" && this.#run.options.known(constructor) !== undefined) return;
    if (typeof constructor === "function" && this.isByReference(constructor)) {
      checkForHiddenState(this.#run.packages, node.value as object, constructor);
      if (constructor.prototype === prototype && this.#run.graph.get(constructor)?.description === undefined)
        checkForAdditions(
          this.#run.packages,
          prototype,
          constructor,
          this.urlOf(constructor),
          true,
          this.#run.inspector,
        );
      this.#referToSymbols(node, constructor);
    }
    let inner = this.#prototypeToInner.get(prototype);
    if (inner === undefined) {
      inner = this.#innerClassOf(prototype) ?? null;
      this.#prototypeToInner.set(prototype, inner);
    }
    if (inner === null) return;
    this.#run.packages.requestPackage(this.urlOf(prototype.constructor));
    throw this.#run.captureError(node, {
      what: `an instance of ${inner}, a class that its package does not export,`,
      hint: "Create it inside the function, or at the top level of one of your modules that the function imports.",
    });
  }

  /** Serializes the class's symbols and sentinels by reference, because the executor's copy of the class only recognizes its own. */
  #referToSymbols(node: GraphNode, constructor: Function): void {
    const url = this.urlOf(constructor);
    const ref =
      isPackageFile(url) && this.isByReference(constructor)
        ? exportOf(this.#run.packages, constructor, url)
        : undefined;
    if (ref === undefined) return;
    searchForSentinels(constructor, url, this.#run.inspector);
    for (const [symbol, found] of symbolRefs(node.value as object, constructor, ref))
      this.#run.addModuleReference(symbol, found, node, { kind: "silent" });
  }

  #innerClassOf(prototype: object): string | undefined {
    const [constructor, above] = [prototype, Object.getPrototypeOf(prototype) as object | null].map(
      (holder): unknown => holder && Object.getOwnPropertyDescriptor(holder, "constructor")?.value,
    );
    if (typeof constructor !== "function" || typeof above !== "function" || isNative(above)) return undefined;
    const url = this.urlOf(constructor);
    if (!isPackageFile(url) || this.urlOf(above) !== url) return undefined;
    return !this.isByReference(constructor) && this.isByReference(above) ? constructor.name || "a class" : undefined;
  }

  /** Rejects instances of Node classes such as sockets, timers and streams, whose state cannot be copied. */
  #rejectBuiltinInstance(node: GraphNode, prototype: object): void {
    for (let at: object | null = prototype; at !== null; at = Object.getPrototypeOf(at) as object | null) {
      if (this.#serializablePrototypes.has(at)) return;
      const constructor: unknown = Object.getOwnPropertyDescriptor(at, "constructor")?.value;
      if (typeof constructor !== "function" || constructor.prototype !== at) continue;
      if (globalRoot(constructor) !== undefined || this.#run.options.known(constructor) !== undefined) break;
      if (isNative(constructor) && foreignPath(constructor) !== undefined) break;
      const problem = this.urlOf(constructor).startsWith("node:") ? unserializableInstance(constructor) : undefined;
      if (problem !== undefined) throw this.#run.captureError(node, problem);
    }
    this.#serializablePrototypes.add(prototype);
  }

  /** Records the home object of a method that uses `super`: the object or class in which it was defined. */
  recordHome(value: unknown, setter: unknown, home: object): void {
    for (const fn of [value, setter]) {
      if (typeof fn !== "function" || this.#homes.has(fn) || isNative(fn)) continue;
      const text = functionToString.call(fn);
      if (!text.includes("super")) continue;
      const { info } = analyzeFunction(text);
      if (!info.usesSuper || info.kind === "arrow") continue;
      this.#homes.set(fn, home);
      const node = this.#run.graph.get(home);
      if (node !== undefined) this.#run.graph.reach(Object.getPrototypeOf(home), node, { kind: "silent" });
    }
  }

  /** Links methods to their class or home object among the reached nodes, and captures the target of `super`. */
  findHomes(): void {
    for (const node of this.#run.graph.nodes()) {
      const capture = node.fn;
      if (capture === undefined) continue;
      capture.member = this.#members.get(capture.fn);
      this.#findOwner(node, capture);
      capture.home ??= this.#homes.get(capture.fn) ?? homeOf(this.#run, capture);
      if (capture.home !== undefined)
        this.#run.graph.reach(Object.getPrototypeOf(capture.home), node, { kind: "silent" });
    }
  }

  /** A function that uses the private names of an enclosing class is created with that class. */
  #findOwner(node: GraphNode, capture: FunctionCapture): void {
    const { privateNames } = capture.analysis.free ?? { privateNames: new Set() };
    if (privateNames.size === 0 || capture.member !== undefined || capture.nestedIn !== undefined) return;
    const owner = enclosingClass(this.#run, capture);
    if (owner === undefined || this.isByReference(owner)) return;
    capture.nestedIn = owner;
    this.#run.graph.reach(owner, node, { kind: "silent" });
  }

  /** Sets the dependencies of every function, once all values have been reached. */
  finish(): void {
    for (const node of this.#run.graph.nodes()) {
      if (node.fn === undefined) continue;
      setDependencies(this.#run, node, node.fn, this.#extras.get(node));
      const { nestedIn } = node.fn;
      if (nestedIn !== undefined) this.#extras.get(this.#run.graph.node(nestedIn))?.details?.nested.push(node);
    }
  }

  describe(node: GraphNode, writer: EnvelopeWriter): NodeDescription {
    return describeFunction(this.#run, node, node.fn as FunctionCapture, (found) => this.#extras.get(found), writer);
  }
}

function plainProperty(key: string, value: unknown): SpecialDescription {
  return { key, attributes: 7, value, set: undefined };
}
