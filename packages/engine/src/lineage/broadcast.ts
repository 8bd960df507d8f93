/**
 * Broadcast variables, which are sent to each executor once, in chunks, and read through `value` (Spark's Broadcast).
 */

import { rejectSurplusArguments } from "../lib/arguments/argument-count.js";

/** The operations that a context provides to its broadcast variables. */
export interface BroadcastControl {
  unpersist(broadcastId: number): Promise<void>;
  destroy(broadcastId: number): Promise<void>;
}

/**
 * A value that is sent to each executor once, regardless of how many functions and tasks read it. Created by
 * `VolleyContext.broadcast`.
 *
 * @example const table = vc.broadcast(new Map(entries)); orders.map((o) => [o.id, table.value.get(o.user)])
 * @see Spark's Broadcast
 */
export class Broadcast<T> {
  /** The broadcast's id, unique within its context. */
  readonly id: number;
  readonly #read: () => T;
  readonly #control: BroadcastControl | undefined;

  /** @internal Created by `VolleyContext.broadcast`. */
  constructor(id: number, read: () => T, control?: BroadcastControl) {
    this.id = id;
    this.#read = read;
    this.#control = control;
  }

  /** A copy of the value as it was when it was broadcast, on the driver as in tasks. Do not modify it. */
  get value(): T {
    return this.#read();
  }

  /** Removes the copies on the executors; they are fetched again when next read. */
  async unpersist(): Promise<void> {
    await this.#control?.unpersist(this.id);
  }

  /** Removes all copies of the value. Any later use fails with BROADCAST_DESTROYED. */
  async destroy(): Promise<void> {
    await this.#control?.destroy(this.id);
  }
}

rejectSurplusArguments(Broadcast);
