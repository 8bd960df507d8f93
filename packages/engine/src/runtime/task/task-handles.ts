/** Deserializes a task's broadcast and accumulator handles, and collects its accumulator updates when it ends. */

import { openEnvelope } from "../../closure/deserialize.js";
import { BLOCK_HANDLE } from "../../closure/envelope-format.js";
import type { DeserializeHost } from "../../closure/types.js";
import { encodeRows } from "../../columnar/block-writer.js";
import type { ClassRegistry } from "../../columnar/types.js";
import { copyRow } from "../../columnar/values/row-copier.js";
import { assert } from "../../lib/assert.js";
import { Broadcast } from "../../lineage/broadcast.js";
import type { TaskIo } from "./task-io.js";

/** The part of Spark's AccumulatorV2 interface that a task needs. */
interface AccumulatorLike {
  readonly isZero: boolean | (() => boolean);
  reset(): void;
}

/** What a task has added to an accumulator: for itself, or while it computed the cached partition `block`. */
export type AccumulatorUpdate = [id: number, fields: object, block?: string | undefined];

/** A slot's copy of a broadcast, with the variables of the program's and of packages' functions in it. */
export interface BroadcastCopy {
  readonly value: unknown;
  readonly variables: readonly unknown[];
  readonly packageVariables: readonly unknown[];
}

/** The maximum number of deserialized broadcast values cached per slot. The executor holds the serialized bytes. */
const BROADCASTS_MAX = 8;
const broadcastValues = new Map<number, BroadcastCopy>();

function copyOfBroadcast(bytes: Uint8Array, host: DeserializeHost): BroadcastCopy {
  const variables: unknown[] = [];
  const packageVariables: unknown[] = [];
  const [value] = openEnvelope(bytes).newCopy(host, ({ node, packageNodes, isLazy }, valueOf) => {
    if (node !== undefined && isLazy !== true) variables.push(valueOf(node));
    packageVariables.push(...packageNodes.map(valueOf));
  })([0]);
  return { value, variables, packageVariables };
}

export class TaskHandles {
  readonly #io: Pick<TaskIo, "readBlock">;
  readonly #accumulators = new Map<number, AccumulatorLike>();
  readonly #updates: AccumulatorUpdate[] = [];
  /** The cached partitions that are being computed, with the innermost last. */
  readonly #blocks: string[] = [];

  readonly #onBroadcast: ((id: number, copy: BroadcastCopy) => void) | undefined;

  /** `onBroadcast` is called when a handle first returns its value. */
  constructor(io: Pick<TaskIo, "readBlock">, onBroadcast?: (id: number, copy: BroadcastCopy) => void) {
    this.#onBroadcast = onBroadcast;
    this.#io = io;
  }

  /** Deserializes a handle from the `type` and `data` written by closure capture. */
  deserialize(type: string, data: unknown, host: DeserializeHost): object {
    if (type === BLOCK_HANDLE)
      return this.#io.readBlock({ kind: "broadcast", broadcastId: (data as { id: number }).id });
    if (type === "broadcast") return this.#broadcast((data as { id: number }).id, host);
    assert(type === "accumulator", `handle of type ${type}`);
    const { id, zero } = data as { id: number; zero: AccumulatorLike };
    const known = this.#accumulators.get(id);
    if (known !== undefined) return known;
    this.#accumulators.set(id, zero);
    return zero;
  }

  #broadcast(id: number, host: DeserializeHost): Broadcast<unknown> {
    let wasRead = false;
    return new Broadcast(id, () => {
      let copy = broadcastValues.get(id);
      if (copy === undefined) {
        if (broadcastValues.size >= BROADCASTS_MAX)
          broadcastValues.delete(broadcastValues.keys().next().value as number);
        copy = copyOfBroadcast(this.#io.readBlock({ kind: "broadcast", broadcastId: id }), host);
        broadcastValues.set(id, copy);
      }
      if (!wasRead) this.#onBroadcast?.(id, copy);
      wasRead = true;
      return copy.value;
    });
  }

  /** Keeps the updates for a cached partition apart, so that the driver can ignore them if it is computed again. */
  countForBlock(block: string): () => void {
    this.#takeUpdates();
    this.#blocks.push(block);
    return () => {
      this.#takeUpdates();
      this.#blocks.splice(this.#blocks.lastIndexOf(block), 1);
    };
  }

  /** Encodes the task's `AccumulatorUpdate`s as rows. Returns undefined if there are none. */
  updates(classes: ClassRegistry, includesOwn: boolean): Uint8Array | undefined {
    const own = this.#changed().map(([id, accumulator]): AccumulatorUpdate => [id, ownFields(accumulator)]);
    const rows = [...this.#updates, ...own].filter(([, , block]) => includesOwn || block !== undefined);
    return rows.length === 0 ? undefined : encodeRows(rows, classes);
  }

  #takeUpdates(): void {
    for (const [id, accumulator] of this.#changed()) {
      // `reset` may clear a collection in place.
      this.#updates.push([id, copyRow(ownFields(accumulator)), this.#blocks.at(-1)]);
      accumulator.reset();
    }
  }

  #changed(): [number, AccumulatorLike][] {
    return [...this.#accumulators].filter(([, it]) => !(typeof it.isZero === "function" ? it.isZero() : it.isZero));
  }
}

/** A plain object with the same own properties, including those that spreading would skip. */
function ownFields(accumulator: object): object {
  return Object.defineProperties({}, Object.getOwnPropertyDescriptors(accumulator));
}
