/** Deserializes a task's broadcast and accumulator handles, and collects its accumulator updates when it ends. */

import { openEnvelope } from "../../closure/deserialize.js";
import { BLOCK_HANDLE } from "../../closure/envelope-format.js";
import type { DeserializeHost } from "../../closure/types.js";
import { encodeRows } from "../../columnar/block-writer.js";
import type { ClassRegistry } from "../../columnar/types.js";
import { assert } from "../../lib/assert.js";
import { Broadcast } from "../../lineage/broadcast.js";
import type { TaskIo } from "./task-io.js";

/** The part of Spark's AccumulatorV2 interface that a task needs. */
interface AccumulatorLike {
  readonly isZero: boolean | (() => boolean);
}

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

  /**
   * Encodes the task's accumulator updates as rows [accumulator id, own fields]. Returns undefined if there are none.
   */
  updates(classes: ClassRegistry): Uint8Array | undefined {
    const rows: [number, object][] = [];
    for (const [id, accumulator] of this.#accumulators) {
      const zero = typeof accumulator.isZero === "function" ? accumulator.isZero() : accumulator.isZero;
      if (!zero) rows.push([id, ownFields(accumulator)]);
    }
    return rows.length === 0 ? undefined : encodeRows(rows, classes);
  }
}

/** A plain object with the same own properties, including those that spreading would skip. */
function ownFields(accumulator: object): object {
  return Object.defineProperties({}, Object.getOwnPropertyDescriptors(accumulator));
}
