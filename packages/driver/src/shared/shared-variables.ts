/** Creates, serializes and merges a context's broadcast variables and accumulators. */

import type { CapturedEnvelope } from "@volley/capture/capture.js";
import { decodeRows } from "@volley/engine/columnar/block-reader.js";
import type { ClassRegistry } from "@volley/engine/columnar/types.js";
import { privateMemberOf, privateStateOf } from "@volley/engine/columnar/values/row-classes.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { Accumulator } from "@volley/engine/lineage/accumulator.js";
import { Broadcast } from "@volley/engine/lineage/broadcast.js";
import type { AccumulatorUpdate } from "@volley/engine/runtime/task/task-accumulators.js";

type AnyAccumulator = Accumulator<never, unknown>;

type Encode = (value: unknown) => Pick<CapturedEnvelope, "bytes" | "driverCopier">;

/** The methods that an accumulator must implement. They are checked at run time for the sake of plain JavaScript. */
const ACCUMULATOR_METHODS = ["add", "merge", "reset", "copy"] as const;

/** Serves the bytes of broadcasts to executors. */
export interface BroadcastStore {
  putBlock(id: { readonly kind: "broadcast"; readonly broadcastId: number }, bytes: Uint8Array): void;
  /** Removes the executors' copies, and with `destroy` also the driver's. */
  removeBroadcast(broadcastId: number, destroy: boolean): Promise<void>;
}

/** The task that accumulator updates come from. */
interface UpdateSource {
  /** Identifies the output of a map task. It is the same if that is computed again after a loss. */
  readonly mapOutput?: string | undefined;
  /** See `Sink.isUncounted`. */
  readonly isUncounted?: boolean | undefined;
  /** The repeated partitions that the task's action has counted, for each accumulator. `merge` adds to it. */
  readonly countedInAction?: Set<string>;
}

export class SharedVariables {
  readonly #store: BroadcastStore;
  readonly #encode: Encode;
  readonly #classes: ClassRegistry;
  /** Each function throws if its broadcast was destroyed. */
  readonly #broadcastToCheck = new WeakMap<object, () => void>();
  /**
   * Removes broadcasts that are no longer referenced, not even by the envelope of a closure that may still run (like
   * Spark's ContextCleaner).
   */
  readonly #unreachable = new FinalizationRegistry<number>((id) => void this.#store.removeBroadcast(id, true));
  /** Held weakly. Updates to an accumulator that has been garbage-collected are dropped. */
  readonly #accumulators = new Map<number, WeakRef<AnyAccumulator>>();
  /** A streaming query creates an accumulator per batch, so the entries of collected ones must not pile up. */
  readonly #collectedAccumulators = new FinalizationRegistry<number>((id) => this.#accumulators.delete(id));
  readonly #accumulatorIds = new WeakMap<object, number>();
  /** The cached partitions and map outputs whose updates each accumulator has received. */
  readonly #counted = new WeakMap<object, Set<string>>();
  #ids = 0;

  /** `encode` serializes a value and everything that it references. */
  constructor(store: BroadcastStore, classes: ClassRegistry, encode: Encode) {
    this.#store = store;
    this.#classes = classes;
    this.#encode = encode;
  }

  /** Allocates an id that is unique within the context, so that broadcast block names never collide. */
  nextId(): number {
    return this.#ids++;
  }

  /** Serializes the value immediately, so neither tasks nor `value` on the driver see later changes to it. */
  broadcast<T>(value: T): Broadcast<T> {
    const id = this.nextId();
    const { bytes, driverCopier } = this.#encode(value);
    const copyValue = driverCopier();
    // Most broadcasts are never read on the driver, so the copy is made on demand.
    let copy: { readonly value: T } | undefined;
    let destroyed = false;
    const alive = (): void => {
      if (destroyed)
        throw new VolleyError(
          "BROADCAST_DESTROYED",
          `broadcast ${id} was destroyed and cannot be used any more; create a new one with broadcast()`,
        );
    };
    const read = (): T => {
      alive();
      copy ??= { value: copyValue() as T };
      return copy.value;
    };
    this.#store.putBlock({ kind: "broadcast", broadcastId: id }, bytes);
    const broadcast = new Broadcast(id, read, {
      unpersist: async () => {
        alive();
        await this.#store.removeBroadcast(id, false);
      },
      destroy: async () => {
        alive();
        destroyed = true;
        this.#unreachable.unregister(broadcast);
        await this.#store.removeBroadcast(id, true);
      },
    });
    this.#broadcastToCheck.set(broadcast, alive);
    this.#unreachable.register(broadcast, id, broadcast);
    return broadcast;
  }

  register<A extends AnyAccumulator>(accumulator: A, name?: string): A {
    if (!(accumulator instanceof Accumulator)) {
      throw new VolleyError("INVALID_ARGUMENT", "register takes an instance of a class that extends Accumulator");
    }
    const missing = ACCUMULATOR_METHODS.find((method) => typeof accumulator[method] !== "function");
    if (missing !== undefined) {
      throw new VolleyError(
        "INVALID_ARGUMENT",
        `the class ${accumulator.constructor.name} has no method ${missing}(); an accumulator needs ${ACCUMULATOR_METHODS.join(", ")}`,
      );
    }
    if (this.#accumulatorIds.has(accumulator)) {
      throw new VolleyError("INVALID_ARGUMENT", "this accumulator is already registered");
    }
    const field = privateStateOf(accumulator.constructor);
    if (field !== undefined) {
      throw new VolleyError(
        "INVALID_ARGUMENT",
        `the class ${accumulator.constructor.name} keeps state in the private member ${field}, which executors cannot send back; use an ordinary field`,
      );
    }
    const id = this.nextId();
    this.#accumulators.set(id, new WeakRef(accumulator));
    this.#collectedAccumulators.register(accumulator, id);
    this.#accumulatorIds.set(accumulator, id);
    accumulator.name = name;
    return accumulator;
  }

  /**
   * Returns the serialized handle for a captured broadcast or accumulator, or undefined for other values. A broadcast
   * is also added to `broadcasts`, which keeps it alive.
   */
  handle(value: object, broadcasts: object[] = []): { readonly type: string; readonly data: unknown } | undefined {
    // A prototype passes `instanceof` for its parent class, but it is serialized with its own class.
    if (Object.hasOwn(value, "constructor")) return undefined;
    if (value instanceof Broadcast) {
      // Ids start at 0 in every context, so another context's broadcast would be mistaken for one of ours.
      const requireAlive = this.#broadcastToCheck.get(value);
      if (requireAlive === undefined) {
        throw new VolleyError(
          "INVALID_ARGUMENT",
          "a function uses a broadcast that was created by another context; create one with this context's broadcast()",
        );
      }
      requireAlive();
      broadcasts.push(value);
      return { type: "broadcast", data: { id: value.id } };
    }
    if (!(value instanceof Accumulator)) return undefined;
    const id = this.#accumulatorIds.get(value);
    // The zeroed copy that a task starts from is also an accumulator, but it is captured by value.
    if (id === undefined) return this.#zeros.has(value) ? undefined : throwUnregistered();
    const zero = value.copy() as AnyAccumulator;
    zero.reset();
    this.#zeros.add(zero);
    return { type: "accumulator", data: { id, zero } };
  }

  /** Returns the class and the name of an accumulator that is in use. */
  describeAccumulator(id: number): string {
    const accumulator = this.#accumulators.get(id)?.deref();
    return accumulator === undefined ? "" : nameOf(accumulator);
  }

  readonly #zeros = new WeakSet<object>();

  /**
   * Merges the accumulator updates of an accepted task, and returns its marks and those that counted. A cached partition or a map
   * output counts only the first time that it is computed, and any other partition once per action.
   */
  merge(
    bytes: Uint8Array,
    { mapOutput, isUncounted, countedInAction = new Set() }: UpdateSource = {},
  ): AccumulatorUpdate[] {
    const reported = decodeRows(bytes, this.#classes) as AccumulatorUpdate[];
    const updates = reported.flatMap((update) => {
      const [id, , block] = update;
      const accumulator = this.#accumulators.get(id)?.deref();
      const stored = block ?? mapOutput;
      if (accumulator === undefined) return [];
      const isNew = stored === undefined ? isUncounted !== true : this.#counted.get(accumulator)?.has(stored) !== true;
      return isNew ? [{ update, accumulator, stored }] : [];
    });
    const merged = reported.filter(([id]) => id < 0);
    for (const { update, accumulator, stored } of updates) {
      const [id, fields, , repeated] = update;
      if (stored !== undefined)
        this.#counted.set(accumulator, (this.#counted.get(accumulator) ?? new Set<string>()).add(stored));
      if (repeated !== undefined) {
        const name = `accumulator ${id} ${repeated}`;
        if (countedInAction.has(name)) continue;
        countedInAction.add(name);
      }
      mergeInto(accumulator, withFields(zeroLike(accumulator), fields));
      merged.push(update);
    }
    return merged;
  }

  /** After an RDD's cache has been dropped on purpose, its partitions count again when they are computed. */
  forgetCounted(rddId: number): void {
    for (const reference of this.#accumulators.values()) {
      const accumulator = reference.deref();
      const counted = accumulator && this.#counted.get(accumulator);
      for (const name of counted ?? []) {
        if (name.startsWith(`rdd_${rddId}_`)) counted?.delete(name);
      }
    }
  }
}

/**
 * Calls the user's `merge`, which any action can trigger. An exception is reported as a user error, not an internal
 * one.
 */
function mergeInto(accumulator: AnyAccumulator, update: object): void {
  try {
    accumulator.merge(update as never);
  } catch (cause) {
    if (VolleyError.is(cause)) throw cause;
    const thrown = cause instanceof Error ? `${cause.name}: ${cause.message}` : String(cause);
    const named = nameOf(accumulator);
    throw new VolleyError("USER_FUNCTION_FAILED", `merge of the accumulator ${named} threw ${thrown}`, { cause });
  }
}

function nameOf({ constructor, name }: AnyAccumulator): string {
  return name === undefined ? constructor.name : `${constructor.name} ${JSON.stringify(name)}`;
}

/**
 * Returns an instance of the accumulator's class to fill in. A class with private methods needs its constructor to run.
 */
function zeroLike(accumulator: AnyAccumulator): object {
  if (privateMemberOf(accumulator.constructor) === undefined)
    return Object.create(Object.getPrototypeOf(accumulator) as object) as object;
  const zero = accumulator.copy();
  zero.reset();
  return zero;
}

/** Like `Object.assign`, but includes non-enumerable properties and does not call the setters of a class. */
function withFields(target: object, fields: object): object {
  for (const [name, property] of Object.entries(Object.getOwnPropertyDescriptors(fields)))
    Object.defineProperty(target, name, Object.hasOwn(target, name) ? { value: property.value } : property);
  return target;
}

function throwUnregistered(): never {
  throw new VolleyError(
    "ACCUMULATOR_UNREGISTERED",
    "an accumulator must be registered (vc.register) before a function uses it",
  );
}
