/** Deserializes a task's broadcast and accumulator handles. */

import { openEnvelope } from "../../closure/deserialize.js";
import { BLOCK_HANDLE } from "../../closure/envelope-format.js";
import type { DeserializeHost } from "../../closure/types.js";
import { assert } from "../../lib/assert.js";
import { Broadcast } from "../../lineage/broadcast.js";
import { type AccumulatorLike, TaskAccumulators } from "./task-accumulators.js";
import type { TaskIo } from "./task-io.js";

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
  const [value] = openEnvelope(bytes).newCopy(host, ({ node, packageNodes }, valueOf) => {
    if (node !== undefined) variables.push(valueOf(node));
    packageVariables.push(...packageNodes.map(valueOf));
  })([0]);
  return { value, variables, packageVariables };
}

export class TaskHandles {
  readonly accumulators = new TaskAccumulators();
  readonly #io: Pick<TaskIo, "readBlock">;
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
    return this.accumulators.instanceOf(id, zero);
  }

  #broadcast(id: number, host: DeserializeHost): Broadcast<unknown> {
    let wasRead = false;
    return new Broadcast(id, () => {
      let copy = broadcastValues.get(id);
      if (copy === undefined) {
        if (broadcastValues.size >= BROADCASTS_MAX)
          broadcastValues.delete(broadcastValues.keys().next().value as number);
        this.accumulators.serveLaterTasks();
        copy = copyOfBroadcast(this.#io.readBlock({ kind: "broadcast", broadcastId: id }), host);
        broadcastValues.set(id, copy);
      }
      if (!wasRead) this.#onBroadcast?.(id, copy);
      wasRead = true;
      return copy.value;
    });
  }
}
