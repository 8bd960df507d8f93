/** The main thread's side of a remote shuffle read: sends the requests that a slot has planned, and keeps their replies. */

import { setTimeout as sleep } from "node:timers/promises";
import { assert } from "@volley/engine/lib/assert.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import type { BlockClient } from "../net/block-client.js";
import type { FetchOutcome, SegmentFetch } from "../shared/slot-messages.js";
import { hasMoved, type ShuffleLocations } from "./shuffle-location-cache.js";

/** The pauses before further attempts to reach an executor, which let a brief network fault pass. */
const RETRY_PAUSES_MS = [500, 1_000, 2_000];
/** After the first retry, no other one begins later than this, because attempts that time out have waited long enough. */
const RETRY_LIMIT_MS = 10_000;

export class SegmentFetches {
  readonly #client: Pick<BlockClient, "segments">;
  readonly #refresh: (shuffleId: number) => Promise<ShuffleLocations>;
  readonly #idToOutcome = new Map<number, Promise<FetchOutcome>>();
  #closed = false;

  constructor(client: Pick<BlockClient, "segments">, refresh: (shuffleId: number) => Promise<ShuffleLocations>) {
    this.#client = client;
    this.#refresh = refresh;
  }

  start(fetch: SegmentFetch): void {
    const outcome = this.#fetch(fetch);
    // The task sees the error when it takes this reply. If it never does, the error can be ignored.
    outcome.catch(() => undefined);
    this.#idToOutcome.set(fetch.id, outcome);
  }

  /** Hands over the outcome of a request, once. */
  take(id: number): Promise<FetchOutcome> {
    const outcome = this.#idToOutcome.get(id);
    assert(outcome !== undefined, "the request has been started");
    this.#idToOutcome.delete(id);
    return outcome;
  }

  close(): void {
    this.#closed = true;
    this.#idToOutcome.clear();
  }

  async #fetch(fetch: SegmentFetch): Promise<FetchOutcome> {
    try {
      return { body: await this.#requestWithRetries(fetch) };
    } catch (error) {
      if (!VolleyError.is(error)) throw error;
      return { error: error.message, isUnreachable: isUnreachable(error) };
    }
  }

  /** Repeats a request that gets no answer, as long as the driver says that its first output is still there. */
  async #requestWithRetries({ address, request, first }: SegmentFetch): Promise<Uint8Array> {
    if (address === undefined) throw new VolleyError("FETCH_FAILED", `executor ${first.executorId} is gone`);
    const deadline = performance.now() + RETRY_LIMIT_MS;
    for (let retries = 0; ; retries++) {
      try {
        return await this.#client.segments(address, request);
      } catch (error) {
        const pauseMs = RETRY_PAUSES_MS[retries];
        const isLate = retries > 0 && performance.now() > deadline;
        if (!isUnreachable(error) || pauseMs === undefined || isLate || this.#closed) throw error;
        if (hasMoved(first, await this.#refresh(request.shuffleId)) !== false) throw error;
        await sleep(pauseMs);
        if (this.#closed) throw error;
      }
    }
  }
}

function isUnreachable(error: unknown): boolean {
  return VolleyError.is(error, "FETCH_FAILED") && error.cause !== undefined;
}
