/**
 * Lets a request for small segments also fetch those of the tasks that are queued on this executor. In a wide shuffle, a
 * request costs the main threads of both executors about as much as a reduce task costs its slot.
 */

import type { TaskSpec } from "@volley/engine/runtime/task/task-spec.js";
import { READ_AHEAD_MAX } from "@volley/engine/wire/limits.js";
import type { ExecutorAddress, SegmentsRequest } from "@volley/engine/wire/messages.js";
import { splitSegmentsReplies } from "@volley/engine/wire/segments-reply.js";
import type { BlockClient } from "../net/block-client.js";

/** The limit for all replies to one request together. Larger ones take longer to transfer than to request. */
const REQUEST_BYTES_MAX = 16 << 20;

export interface ReadAheadHost {
  readonly client: Pick<BlockClient, "segments">;
  /** The tasks that no slot has started, in order. */
  readonly waitingTasks: () => Iterable<TaskSpec>;
  /** The limit for replies that are kept for such tasks. */
  readonly bytesMax: number;
}

interface EarlyReply {
  /** Undefined if the request failed. The task then sends its own. */
  readonly body: Promise<Uint8Array | undefined>;
  readonly bytes: number;
}

export class ReadAhead {
  readonly #host: ReadAheadHost;
  /** The replies that are kept for each task, by the request that the task is expected to make. */
  readonly #taskIdToReplies = new Map<number, Map<string, EarlyReply>>();
  #bytes = 0;

  constructor(host: ReadAheadHost) {
    this.#host = host;
  }

  /** Like `BlockClient.segments`, for a request of this task. */
  async segments(taskId: number, address: ExecutorAddress, request: SegmentsRequest): Promise<Uint8Array> {
    const early = await this.#take(taskId, keyOf(address, request))?.body;
    if (early !== undefined) return early;
    const followers = this.#followers(address, request);
    if (followers.length === 0) return this.#host.client.segments(address, request);
    const readAhead = followers.map(({ reducePartition }) => reducePartition);
    const bodies = this.#host.client
      .segments(address, { ...request, readAhead })
      .then((body) => splitSegmentsReplies(body, 1 + followers.length));
    for (const [at, follower] of followers.entries()) {
      const body = bodies.then(
        (all) => all[at + 1],
        () => undefined,
      );
      const replies = this.#taskIdToReplies.get(follower.taskId) ?? new Map<string, EarlyReply>();
      this.#taskIdToReplies.set(follower.taskId, replies.set(follower.key, { body, bytes: follower.bytes }));
      this.#bytes += follower.bytes;
    }
    return (await bodies)[0]!;
  }

  /** Drops what was kept for a task that has ended. */
  forget(taskId: number): void {
    for (const { bytes } of this.#taskIdToReplies.get(taskId)?.values() ?? []) this.#bytes -= bytes;
    this.#taskIdToReplies.delete(taskId);
  }

  /** Drops all replies, because they may lack outputs that have been recomputed or migrated since. */
  clear(): void {
    this.#taskIdToReplies.clear();
    this.#bytes = 0;
  }

  #take(taskId: number, key: string): EarlyReply | undefined {
    const replies = this.#taskIdToReplies.get(taskId);
    const reply = replies?.get(key);
    replies?.delete(key);
    this.#bytes -= reply?.bytes ?? 0;
    return reply;
  }

  /** Returns the waiting tasks that will probably make the same request for another reduce partition. */
  #followers(address: ExecutorAddress, request: SegmentsRequest) {
    const { bytesMax: bytes = Number.POSITIVE_INFINITY, shuffleId, mapRange } = request;
    const room = Math.min(REQUEST_BYTES_MAX - bytes, this.#host.bytesMax - this.#bytes);
    const countMax = Math.min(READ_AHEAD_MAX, Math.floor(room / bytes));
    const followers: { taskId: number; reducePartition: number; key: string; bytes: number }[] = [];
    // A request for a single output is not part of a wide read.
    if (!(countMax > 0) || mapRange[1] - mapRange[0] === 1) return followers;
    for (const { taskId, inputs } of this.#host.waitingTasks()) {
      const input = inputs.find((each) => each.kind === "shuffle" && each.shuffleId === shuffleId);
      if (input?.kind !== "shuffle") continue;
      const reducePartition = input.partition;
      const key = keyOf(address, { ...request, reducePartition });
      if (this.#taskIdToReplies.get(taskId)?.has(key) !== true) followers.push({ taskId, reducePartition, key, bytes });
      if (followers.length === countMax) break;
    }
    return followers;
  }
}

function keyOf({ incarnation, executorId }: ExecutorAddress, request: SegmentsRequest): string {
  const { shuffleId, reducePartition, mapRange, chunk, bytesMax } = request;
  return [executorId, incarnation, shuffleId, reducePartition, ...mapRange, chunk, bytesMax].join(" ");
}
