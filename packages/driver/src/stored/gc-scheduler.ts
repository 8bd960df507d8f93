/**
 * Requests garbage collections on the driver while executors store data for it.
 *
 * A shuffle, cache or broadcast is removed when its handle is collected. A handle is tiny, so a driver that allocates
 * little could fill the executors' disks long before V8 sees a reason to collect. Spark has the same problem and collects
 * every 30 minutes (spark.cleaner.periodicGC.interval).
 */

import { parseBlockName } from "@volley/engine/wire/block-id.js";
import type { VolleyEvent } from "../observe/events.js";

/** Less stored data than this is not worth a pause. */
const BYTES_MIN = 512 << 20;
/** Gives the application time to drop the handles of the job that has just ended. */
const FIRST_DELAY_MS = 100;
/** Data that survives a collection is probably in use, so the delay doubles each time, up to this limit. */
const DELAY_MAX_MS = 5 * 60_000;
/** The time between two collections, as a multiple of the last pause. This limits their cost to 5% of the time. */
const PAUSE_MULTIPLE = 20;

type StoredKind = "shuffle" | "rdd" | "broadcast";

export class GcScheduler {
  readonly #collect: () => number;
  /** An estimate: recomputed and moved blocks count again, and lost blocks count until their handle is released. */
  readonly #keyToBytes = new Map<string, number>();
  readonly #stageIdToShuffleId = new Map<number, number>();
  #storedBytes = 0;
  #bytesSinceCollection = 0;
  #delayMs = FIRST_DELAY_MS;
  #notBefore = 0;
  #timer: NodeJS.Timeout | undefined;
  #dueAt = Number.POSITIVE_INFINITY;

  /** `collect` runs a collection and returns its pause in milliseconds. */
  constructor(collect: () => number) {
    this.#collect = collect;
  }

  stored(kind: StoredKind, id: number, bytes: number): void {
    const key = `${kind} ${id}`;
    this.#keyToBytes.set(key, (this.#keyToBytes.get(key) ?? 0) + bytes);
    this.#storedBytes += bytes;
    this.#bytesSinceCollection += bytes;
  }

  released(kind: StoredKind, id: number): void {
    const key = `${kind} ${id}`;
    this.#storedBytes -= this.#keyToBytes.get(key) ?? 0;
    this.#keyToBytes.delete(key);
  }

  /** Follows the event log, which reports what tasks write and when jobs end. */
  onEvent(event: VolleyEvent): void {
    if (event.kind === "stageSubmitted" && event.shuffleId !== undefined) {
      this.#stageIdToShuffleId.set(event.stageId, event.shuffleId);
    } else if (event.kind === "stageCompleted") {
      this.#stageIdToShuffleId.delete(event.stageId);
    } else if (event.kind === "taskEnd" && event.outcome === "succeeded") {
      const shuffleId = this.#stageIdToShuffleId.get(event.stageId);
      if (shuffleId !== undefined) this.stored("shuffle", shuffleId, event.metrics["shuffleBytesWritten"] ?? 0);
    } else if (event.kind === "blockUpdated" && event.where !== "gone") {
      const block = parseBlockName(event.block);
      if (block?.kind === "rdd") this.stored("rdd", block.rddId, event.bytes);
    } else if (event.kind === "jobEnd" && this.#bytesSinceCollection >= BYTES_MIN) {
      this.#delayMs = FIRST_DELAY_MS;
      this.#schedule();
    } else if (event.kind === "applicationEnd") {
      clearTimeout(this.#timer);
    }
  }

  #schedule(): void {
    const now = performance.now();
    const dueAt = Math.max(now + this.#delayMs, this.#notBefore);
    if (dueAt >= this.#dueAt) return;
    clearTimeout(this.#timer);
    this.#dueAt = dueAt;
    this.#timer = setTimeout(() => this.#run(), dueAt - now).unref();
  }

  #run(): void {
    this.#dueAt = Number.POSITIVE_INFINITY;
    if (this.#storedBytes < BYTES_MIN) return;
    this.#bytesSinceCollection = 0;
    const pauseMs = this.#collect();
    this.#notBefore = performance.now() + pauseMs * PAUSE_MULTIPLE;
    this.#delayMs = Math.min(2 * this.#delayMs, DELAY_MAX_MS);
    this.#schedule();
  }
}
