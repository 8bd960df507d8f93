/**
 * Deserializes envelopes. An envelope is opened once per stage and deserialized once per task. Each task gets fresh
 * copies of the captured values, which isolates tasks from each other, but shares the compiled code. Stateless code is
 * created only once (`reused-code.ts`), and so is a large table that no task changes (`reused-tables.ts`).
 *
 * There are two passes, in node order, over the nodes reachable from the requested roots. The first creates every
 * object empty, and functions and classes with their captured values. The second fills in properties, elements and
 * late-bound values.
 */

import { assert } from "../lib/assert.js";
import { BoundedMap } from "../lib/bounded-map.js";
import { isPackageFile } from "../lib/call-sites/call-site.js";
import { createBuiltin } from "./deserialize-builtins.js";
import { createInstance, registerDeserializedClass, resolveClassMember } from "./deserialize-classes.js";
import { addElement, applyIntegrityLevel, define, importMeta, setEntry } from "./deserialize-members.js";
import { memberFrom, moduleMember } from "./deserialize-modules.js";
import type { DeserializedClass, WatchedVariable } from "./envelope-format.js";
import { ATTRIBUTE, ATTRIBUTE_PLAIN, BLOCK_HANDLE, NODE } from "./envelope-format.js";
import type { NodeRecord, NodeValue, SpecialProperty } from "./envelope-reader.js";
import { EnvelopeReader, HOLE, NodeRef } from "./envelope-reader.js";
import { compiledFactory, type Factory, recordRecipe } from "./factories.js";
import { resolveGlobalPath } from "./global-paths.js";
import { rememberImplicitMethod } from "./implicit-methods.js";
import { decodePlain } from "./plain-data.js";
import { ReusedCode } from "./reused-code.js";
import { ReusedTables } from "./reused-tables.js";
import { bindMethod } from "./stand-ins.js";
import type { DeserializeHost } from "./types.js";
import { isProgramFile, originOf, recordOrigin } from "./value-origins.js";
import type { UnfinishedSchemas } from "./zod-schemas.js";
import { finishSchema } from "./zod-schemas.js";

type SetLate = (values: readonly unknown[]) => void;

/** Receives each watched variable when a copy first has it, a function that returns the value of a node, and its envelope. */
export type OnVariable = (variable: WatchedVariable, valueOf: (node: number) => unknown, envelope: Envelope) => void;

/** Holds a captured variable that some function assigns to. All functions that capture the variable share one cell. */
export class Cell {
  v: unknown = undefined;
}

/** The number of node orders cached per envelope. Every task of a stage requests the same roots. */
const ORDERS_MAX = 64;

/** Opens an envelope's bytes (they are not copied, and must not change). */
export function openEnvelope(bytes: Uint8Array): Envelope {
  return new Envelope(bytes);
}

export class Envelope {
  readonly #reader: EnvelopeReader;
  readonly #factories: (Factory | undefined)[] = [];
  readonly #orders = new BoundedMap<string, Uint32Array>(ORDERS_MAX);
  readonly #tables = new ReusedTables();
  #hasWasmLoader: boolean | undefined;

  constructor(bytes: Uint8Array) {
    this.#reader = new EnvelopeReader(bytes);
  }

  /** Whether it has a copy of a package's function that instantiates WebAssembly. */
  get hasWasmLoader(): boolean {
    this.#hasWasmLoader ??= this.#reader.templates.some(
      ({ file, text }) => isPackageFile(file) && /\bWebAssembly\.(?:Instance|instantiate)/.test(text),
    );
    return this.#hasWasmLoader;
  }

  /** Whether a function or a class is the program's own: one of the envelope, or one that those have created since. */
  readonly isOfProgram = (code: Function): boolean => {
    if (originOf(code) !== undefined) return originOf(code) === "program";
    const source = Function.prototype.toString.call(code);
    return this.#reader.templates.some(({ file, text }) => isProgramFile(file) && text.includes(source));
  };

  get rootCount(): number {
    return this.#reader.roots.length;
  }

  /**
   * Returns fresh copies of these roots. Objects shared between roots stay shared within one call, but not across
   * calls.
   */
  deserialize(rootIndexes: readonly number[], host: DeserializeHost): unknown[] {
    return this.newCopy(host)(rootIndexes);
  }

  /** Like `deserialize`, but objects stay shared across the calls of the returned function. */
  newCopy(host: DeserializeHost, onVariable?: OnVariable): (rootIndexes: readonly number[]) => unknown[] {
    const run = new Deserializer(this.#reader, host, (index) => this.#factory(index, host), onVariable && this.#tables);
    const unseen = new Set(onVariable === undefined ? [] : this.#reader.watched);
    return (rootIndexes) => {
      run.deserialize(this.#order(rootIndexes));
      for (const variable of unseen) {
        if (run.valueOf(variable.node ?? variable.packageNodes[0]!) === undefined) continue;
        unseen.delete(variable);
        onVariable?.(variable, (node) => run.valueOf(node), this);
      }
      return rootIndexes.map((index) => {
        assert(index < this.rootCount, `root ${index} is in the envelope`);
        return run.resolve(this.#reader.roots[index]);
      });
    };
  }

  /**
   * Returns a copy of the first root, in which the given nodes, and what only they refer to, are not copied. `valueOf`
   * returns what a node has become.
   */
  copyExcept(
    nodeToOriginal: ReadonlyMap<number, unknown>,
    host: DeserializeHost,
  ): { readonly root: unknown; readonly valueOf: (node: number) => unknown } {
    const run = new Deserializer(this.#reader, host, (index) => this.#factory(index, host));
    for (const [id, original] of nodeToOriginal) run.provide(id, original);
    run.deserialize(this.#reach([0], nodeToOriginal));
    return { root: run.resolve(this.#reader.roots[0]), valueOf: (node) => run.valueOf(node) };
  }

  /** Returns the index of the root that is a copy of this class, or -1. */
  rootOfClass(classId: number): number {
    return this.#reader.roots.findLastIndex((root) => {
      const record = root instanceof NodeRef ? this.#reader.record(root.id) : undefined;
      return (record?.kind === NODE.class || record?.kind === NODE.function) && record.numbers[1] === classId;
    });
  }

  #factory(index: number, host: DeserializeHost): Factory {
    let factory = this.#factories[index];
    if (factory === undefined) {
      factory = compiledFactory(this.#reader.templates[index]!, host);
      this.#factories[index] = factory;
    }
    return factory;
  }

  /** Numbers of all nodes that these roots reach, ascending. */
  #order(rootIndexes: readonly number[]): Uint32Array {
    const key = rootIndexes.length <= ORDERS_MAX ? rootIndexes.join() : undefined;
    const cached = key === undefined ? undefined : this.#orders.get(key);
    if (cached !== undefined) return cached;
    const order = this.#reach(rootIndexes);
    if (key !== undefined) {
      this.#orders.set(key, order);
    }
    return order;
  }

  #reach(rootIndexes: readonly number[], excluded?: ReadonlyMap<number, unknown>): Uint32Array {
    const reached = new Uint8Array(this.#reader.nodeCount);
    const pending: number[] = [];
    let count = 0;
    const reach = (id: number): void => {
      if (reached[id] === 1 || excluded?.has(id) === true) return;
      reached[id] = 1;
      count++;
      pending.push(id);
    };
    for (const index of rootIndexes) {
      const root = this.#reader.roots[index];
      if (root instanceof NodeRef) reach(root.id);
    }
    for (let id = pending.pop(); id !== undefined; id = pending.pop()) {
      for (const ref of this.#reader.record(id).refs) reach(ref);
    }
    const order = new Uint32Array(count);
    let at = 0;
    for (let id = 0; id < reached.length; id++) {
      if (reached[id] === 1) order[at++] = id;
    }
    return order;
  }
}

/** One copy of an envelope's values. */
class Deserializer {
  readonly #reader: EnvelopeReader;
  readonly #host: DeserializeHost;
  readonly #factoryOf: (template: number) => Factory;
  readonly #values: unknown[] = [];
  readonly #late = new Map<number, SetLate>();
  readonly #classes = new Map<object, DeserializedClass>();
  readonly #reusedCode = new ReusedCode();
  readonly #schemas: UnfinishedSchemas = new Map();
  readonly #tables: ReusedTables | undefined;

  constructor(
    reader: EnvelopeReader,
    host: DeserializeHost,
    factoryOf: (template: number) => Factory,
    tables?: ReusedTables,
  ) {
    this.#tables = tables;
    this.#reader = reader;
    this.#host = host;
    this.#factoryOf = factoryOf;
  }

  deserialize(reached: Uint32Array): void {
    const order = this.#values.length === 0 ? reached : reached.filter((id) => !(id in this.#values));
    for (const id of order) {
      const record = this.#reader.record(id);
      this.#values[id] = this.#create(id, record);
      const hasTemplate = record.kind === NODE.function || record.kind === NODE.class;
      recordOrigin(
        this.#values[id],
        record.kind,
        hasTemplate ? this.#reader.templates[record.numbers[0]!]!.file : undefined,
      );
    }
    for (const id of order) this.#fill(id, this.#reader.record(id));
    for (const made of this.#schemas.keys()) finishSchema(made, this.#schemas);
    // Done last, because a non-extensible object accepts no more properties.
    for (const id of order) applyIntegrityLevel(this.#values[id], this.#reader.record(id).closed);
    this.#reusedCode.takeSnapshots();
    if (order.length > 0) this.#host.captured?.add(this.#capturedValues(order));
  }

  /** Yields what the functions among the nodes refer to. An operator's constants, which may hold rows, are not among that. */
  *#capturedValues(ids: Uint32Array): Iterable<unknown> {
    const reached = new Set(ids.filter((id) => typeof this.#values[id] === "function"));
    for (const id of reached) {
      for (const ref of this.#reader.record(id).refs) reached.add(ref);
      yield this.#values[id];
    }
  }

  /** Undefined if the node has not been deserialized. */
  valueOf(id: number): unknown {
    return this.#values[id];
  }

  provide(id: number, value: unknown): void {
    this.#values[id] = value;
  }

  resolve(slot: NodeValue): unknown {
    return slot instanceof NodeRef ? this.#values[slot.id] : slot;
  }

  #resolveAll(slots: readonly NodeValue[]): unknown[] {
    const values: unknown[] = new Array(slots.length);
    for (let index = 0; index < slots.length; index++) values[index] = this.resolve(slots[index]);
    return values;
  }

  #create(id: number, record: NodeRecord): unknown {
    switch (record.kind) {
      case NODE.object:
        return this.#createObject(record);
      case NODE.array:
        return this.#withPrototype(record.isFlat ? record.slots.slice() : new Array(record.slots.length), record);
      case NODE.function: {
        const fn = this.#createFunction(id, record);
        if (record.hasPrototype) Object.setPrototypeOf(fn, this.resolve(record.prototype) as object | null);
        const classId = record.numbers[1]!;
        if (classId >= 0) this.#host.registerClass(classId, fn as Function);
        return fn;
      }
      case NODE.class:
        return this.#createClass(id, record);
      case NODE.nested:
        return this.#createNested(id, record);
      case NODE.member:
        return resolveClassMember(
          this.resolve(record.slots[0]) as Function,
          this.resolve(record.slots[1]) as PropertyKey,
          record.numbers,
        );
      case NODE.prototypeOf: {
        const { prototype } = this.resolve(record.slots[0]) as { prototype: object };
        if (record.hasPrototype) Object.setPrototypeOf(prototype, this.resolve(record.prototype) as object | null);
        return prototype;
      }
      case NODE.bound: {
        const [target, self, ...args] = this.#resolveAll(record.slots);
        return bindMethod(target as Function, self, args);
      }
      case NODE.global:
        return resolveGlobalPath(record.strings);
      case NODE.module:
        return moduleMember(record, this.#host);
      case NODE.called: {
        const maker = memberFrom("", record.strings, this.#host) as Function;
        const args = this.#resolveAll(record.slots);
        return /^[A-Z]/.test(record.strings.at(-1) as string) ? Reflect.construct(maker, args) : maker(...args);
      }
      case NODE.known: {
        const value = this.#host.known(record.strings[0]!);
        for (const classId of record.numbers) this.#host.registerClass(classId, value as Function);
        return value;
      }
      case NODE.handle:
        return this.#createHandle(record);
      case NODE.require:
        return this.#host.requireFrom(record.strings[0]!, record.strings[1]);
      case NODE.importMeta:
        return importMeta(record.strings, this.#host);
      case NODE.importer:
        return this.#host.importFrom(record.strings[0]!, record.strings[1]);
      case NODE.cell:
        return new Cell();
      case NODE.plain: {
        const bytes = this.#withBytes(record).bytes as Uint8Array;
        return this.#tables?.copyOf(id, bytes, () => decodePlain(bytes)) ?? decodePlain(bytes);
      }
      case NODE.schema:
        return this.#createSchema(record);
      default:
        return this.#withPrivateFields(
          createBuiltin(this.#withBytes(record), (slot) => this.resolve(slot)) as object,
          record,
        );
    }
  }

  #createSchema({ slots }: NodeRecord): object {
    const made = Object.create((this.resolve(slots[0]) as Function).prototype as object) as object;
    this.#schemas.set(made, () => this.#resolveAll(slots));
    return made;
  }

  /** Loads a record's payload if it is stored in a separate block. */
  #withBytes(record: NodeRecord): NodeRecord {
    if (record.block === undefined) return record;
    return { ...record, bytes: this.#host.handle(BLOCK_HANDLE, { id: record.block }) as Uint8Array };
  }

  #createObject(record: NodeRecord): object {
    if (record.privates.length > 0) return this.#withPrivateFields({}, record);
    if (!record.hasPrototype) return {};
    return Object.create(this.resolve(record.prototype) as object | null) as object;
  }

  #withPrototype(value: object, record: NodeRecord): object {
    return record.hasPrototype || record.privates.length > 0 ? this.#withPrivateFields(value, record) : value;
  }

  #withPrivateFields(value: object, record: NodeRecord): object {
    let made = value;
    if (record.privates.length > 0) {
      const owners = record.privates.map(
        ({ classSlot }) => this.#classes.get(this.resolve(classSlot) as object) as DeserializedClass,
      );
      made = createInstance(value, owners);
    }
    if (record.hasPrototype) Object.setPrototypeOf(made, this.resolve(record.prototype) as object | null);
    return made;
  }

  #createFunction(id: number, record: NodeRecord): object {
    const index = record.numbers[0]!;
    const { lateCount } = this.#reader.templates[index]!;
    return lateCount === 0 ? this.#createEagerly(index, record) : this.#createWithLateBindings(id, index, record);
  }

  #createEagerly(index: number, record: NodeRecord): object {
    const template = this.#reader.templates[index]!;
    const factory = this.#factoryOf(index);
    const values = this.#resolveAll(record.slots);
    const isBare = template.assignsNothing && isUnmodified(record) && record.numbers[1] === -1;
    const state = withProperties(values, record);
    const reused = isBare ? this.#reusedCode.find(factory, state) : undefined;
    if (reused !== undefined) return reused as object;
    // Fast paths that avoid spreading in the common cases.
    const fn =
      values.length === 1
        ? factory(values[0])
        : values.length === 2
          ? factory(values[0], values[1])
          : factory(...values);
    if (isBare) this.#reusedCode.keep(factory, state, fn, fn as Function);
    recordRecipe(fn as object, { template, values });
    return fn as object;
  }

  #createWithLateBindings(id: number, index: number, { slots }: NodeRecord): object {
    const { lateCount } = this.#reader.templates[index]!;
    const early = this.#resolveAll(slots.slice(0, slots.length - lateCount));
    const [made, setLate] = this.#factoryOf(index)(...early) as [Function, SetLate];
    this.#late.set(id, setLate);
    return made;
  }

  #createNested(id: number, record: NodeRecord): unknown {
    const [index, lateCount] = record.numbers as [number, number];
    const [owner, ...values] = this.#resolveAll(record.slots.slice(0, record.slots.length - lateCount));
    const made = this.#classes.get(owner as object)?.nested?.[index]?.(...values);
    if (lateCount === 0) return made;
    const [fn, setLate] = made as [Function, SetLate];
    this.#late.set(id, setLate);
    return fn;
  }

  #createClass(id: number, record: NodeRecord): unknown {
    const [index, classId, statics] = record.numbers as [number, number, number];
    const { lateCount, assignsNothing } = this.#reader.templates[index]!;
    const count = record.slots.length - statics - lateCount;
    const factory = this.#factoryOf(index);
    const values = this.#resolveAll(record.slots.slice(0, count));
    const isBare = assignsNothing && isUnmodified(record) && lateCount === 0 && statics === 0;
    const state = withProperties(values, record);
    const reused = isBare ? (this.#reusedCode.find(factory, state) as DeserializedClass | undefined) : undefined;
    const image = reused ?? registerDeserializedClass(factory(...values) as DeserializedClass);
    if (isBare && reused === undefined) this.#reusedCode.keep(factory, state, image, image.made);
    this.#classes.set(image.made, image);
    if (image.setLate !== undefined) this.#late.set(id, image.setLate);
    if (record.hasPrototype) Object.setPrototypeOf(image.made, this.resolve(record.prototype) as object | null);
    if (classId >= 0) this.#host.registerClass(classId, image.made);
    return image.made;
  }

  #createHandle(record: NodeRecord): object {
    const [type, ...keys] = record.strings as [string, ...string[]];
    const data = Object.fromEntries(keys.map((key, index) => [key, this.resolve(record.slots[index])]));
    return this.#host.handle(type, data);
  }

  #fill(id: number, record: NodeRecord): void {
    const made = this.#values[id];
    switch (record.kind) {
      case NODE.array:
        if (!record.isFlat) this.#fillArray(made as unknown[], record.slots);
        break;
      case NODE.sparseArray:
        for (let at = 0; at < record.slots.length; at += 2)
          (made as unknown[])[record.slots[at] as number] = this.resolve(record.slots[at + 1]);
        break;
      case NODE.map:
      case NODE.weakMap:
        for (let at = 0; at < record.slots.length; at += 2) {
          setEntry.call(
            made as Map<unknown, unknown>,
            this.resolve(record.slots[at]),
            this.resolve(record.slots[at + 1]),
          );
        }
        break;
      case NODE.set:
      case NODE.weakSet:
        for (const slot of record.slots) addElement.call(made as Set<unknown>, this.resolve(slot));
        break;
      case NODE.cell:
        (made as Cell).v = this.resolve(record.slots[0]);
        break;
      case NODE.function:
        this.#fillLate(id, record.slots);
        break;
      case NODE.nested:
        if (this.#late.has(id)) this.#setLate(id, record.slots, record.numbers[1]!);
        break;
      case NODE.class:
        this.#fillClass(id, record);
        break;
      default:
    }
    this.#fillProperties(made as object, record);
  }

  #fillArray(array: unknown[], slots: readonly NodeValue[]): void {
    for (let index = 0; index < slots.length; index++) {
      const slot = slots[index];
      if (slot !== HOLE) array[index] = this.resolve(slot);
    }
  }

  #fillLate(id: number, slots: readonly NodeValue[]): void {
    if (!this.#late.has(id)) return;
    const { lateCount } = this.#reader.templates[this.#reader.record(id).numbers[0]!]!;
    this.#setLate(id, slots, lateCount);
  }

  #setLate(id: number, slots: readonly NodeValue[], lateCount: number): void {
    this.#late.get(id)?.(this.#resolveAll(slots.slice(slots.length - lateCount)));
  }

  #fillClass(id: number, record: NodeRecord): void {
    const statics = record.numbers[2]!;
    const end = record.slots.length - statics;
    this.#fillLate(id, record.slots.slice(0, end));
    if (statics > 0)
      this.#classes.get(this.#values[id] as object)?.setStaticPrivate?.(this.#resolveAll(record.slots.slice(end)));
  }

  #fillProperties(object: object, record: NodeRecord): void {
    const { keys, values } = record;
    const target = object as Record<PropertyKey, unknown>;
    for (let index = 0; index < keys.length; index++) {
      const key = keys[index]!;
      const value = this.resolve(values[index]);
      // Define own properties directly, so that inherited setters and read-only properties do not interfere.
      if (key === "__proto__" || (record.hasPrototype && key in target)) define(target, key, value);
      else target[key] = value;
    }
    for (const property of record.special) {
      if (record.kind === NODE.global) rememberImplicitMethod(object, property.key);
      this.#defineSpecial(object, property);
    }
    for (const { classSlot, values: own } of record.privates) {
      this.#classes.get(this.resolve(classSlot) as object)?.setPrivate?.(object, this.#resolveAll(own));
    }
  }

  #defineSpecial(object: object, property: SpecialProperty): void {
    const bits = property.attributes;
    const shared = {
      enumerable: (bits & ATTRIBUTE.enumerable) !== 0,
      configurable: (bits & ATTRIBUTE.configurable) !== 0,
    };
    const value = this.resolve(property.value);
    const isAccessor = (bits & ATTRIBUTE.accessor) !== 0;
    const descriptor: PropertyDescriptor = isAccessor
      ? { ...shared, get: value as () => unknown, set: this.resolve(property.set) as (value: unknown) => void }
      : { ...shared, value, writable: (bits & ATTRIBUTE.writable) !== 0 };
    Object.defineProperty(object, this.resolve(property.key) as PropertyKey, descriptor);
  }
}

/** Whether a function or class has only what its source defines, plus writable properties with primitive values. */
function isUnmodified({ hasPrototype, special, privates, closed, keys }: NodeRecord): boolean {
  const isPlain = ({ key, value, attributes }: SpecialProperty) =>
    attributes === ATTRIBUTE_PLAIN && !(key instanceof NodeRef) && !(value instanceof NodeRef);
  return !hasPrototype && keys.length + privates.length + closed === 0 && special.every(isPlain);
}

/** One task can use two copies of a class that differ only in a static field, so its properties are part of its identity. */
function withProperties(values: readonly unknown[], { special }: NodeRecord): readonly unknown[] {
  return special.length === 0 ? values : [...values, ...special.flatMap(({ key, value }) => [key, value])];
}
