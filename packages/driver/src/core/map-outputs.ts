/**
 * Tracks the locations of every shuffle's accepted map outputs. A shuffle outlives its jobs and stays until it is
 * released.
 *
 * A shuffle may have a million map partitions, so the data is stored in columns instead of objects, at about 50 bytes
 * per output, whatever the number of its segments. The outputs on each executor form a linked list (`previous` and `next`), so losing an
 * executor only visits its own outputs.
 */

import { assert } from "@volley/engine/lib/assert.js";
import type { MapStatus } from "@volley/engine/wire/messages.js";
import type { SegmentIndex } from "@volley/engine/wire/segment-index.js";
import type { TaskDescription } from "./events.js";
import type { Executor } from "./executors.js";
import type { Stage } from "./stage.js";

const NO_HOLDER = -1;
const NONE = -1;
/** Listing the segments of a sparse output saves reducers a request, but every executor has to download the list. */
const LISTED_PARTITIONS_MAX = 256;
const NO_SPILLS: readonly number[] = [];

export interface MapOutputData extends SegmentIndex {
  /** For keyed output, an order-independent digest of the keys. */
  readonly keys?: number | undefined;
  /** The points at which the task's tables spilled, if they did. */
  readonly spills?: readonly number[] | undefined;
}

export class Shuffle {
  readonly shuffleId: number;
  /** The number of map partitions. */
  readonly size: number;
  /** The unreleased upstream shuffles that this shuffle was computed from. */
  readonly upstream: Set<Shuffle>;
  /** Downstream shuffles computed from this one, in any job. */
  readonly readers = new Set<Shuffle>();
  /** The stage that writes it, while a job refers to it. */
  stage: Stage | undefined;
  /** Stages of active jobs that read this shuffle. */
  readonly consumers = new Set<Stage>();
  /** The number of accepted outputs that are still available. */
  availableCount = 0;
  /** The value of `isWhole` that was last propagated to the stages. */
  propagatedIsComplete = false;
  /** Incremented whenever an output is lost or migrated. Locations fetched under an older version may be stale. */
  version = 0;
  /** The scheduler step at which any output was last accepted, lost or migrated. */
  lastChangedStep = -1;
  /** Incremented whenever recomputation produces different rows. */
  rowsVersion = 0;
  /** RDDs whose cached partitions may have been computed from this shuffle. */
  readonly cachedRddIds = new Set<number>();
  /**
   * Incremented whenever an accepted output is invalidated. Later jobs continue the stage's run numbers from this
   * value.
   */
  run = 0;
  /** Whether the shuffle was ever complete. Until then, its outputs are only useful to the jobs that are writing it. */
  wasComplete: boolean;
  /** Set when the shuffle is released. If a job is still reading it, it is removed when that job ends. */
  isReleased = false;
  /** Whether executors may hold copies of outputs that the driver does not know about. */
  mayHaveUntrackedCopies = false;

  /** Index of the executor that holds the accepted output. */
  readonly #holder: Int32Array;
  readonly #attempt: Uint32Array;
  readonly #nextAttempt: Uint32Array;
  /** Task ids of the accepted attempts. */
  readonly #taskId: Float64Array;
  /**
   * Digest of the last accepted attempt's checksums. It is kept when the output is lost, because the recomputed output
   * must match it.
   */
  readonly #digestHigh: Uint32Array;
  readonly #digestLow: Uint32Array;
  readonly #hasDigest: Uint8Array;
  /** The key digests and spill points of the same attempts, where present. */
  readonly #keys: (number | undefined)[] = [];
  readonly #spills: (readonly number[] | undefined)[] = [];
  digestCount = 0;
  /** The scheduler step at which each output last changed. */
  readonly #changedStep: Float64Array;
  readonly #previous: Int32Array;
  readonly #next: Int32Array;
  readonly #meanSegmentBytes: Float64Array;
  readonly #partitions: (number[] | undefined)[] = [];
  /** The bytes of each reduce partition. Outputs that were recomputed with different rows are counted twice. */
  #reduceBytes: number[] = [];
  /** The head of each executor's linked list of outputs. */
  readonly #firstByHolder = new Map<number, number>();

  /** `before` is the same shuffle with a different size. Attempt numbers, runs and versions continue from it. */
  constructor(shuffleId: number, size: number, upstream: Iterable<Shuffle>, before?: Shuffle) {
    if (before !== undefined) {
      this.version = before.version + 1;
      this.run = before.run;
      this.mayHaveUntrackedCopies = before.mayHaveUntrackedCopies;
    }
    this.shuffleId = shuffleId;
    this.size = size;
    this.wasComplete = size === 0;
    this.upstream = new Set(upstream);
    this.#holder = new Int32Array(size).fill(NO_HOLDER);
    this.#attempt = new Uint32Array(size);
    this.#nextAttempt = new Uint32Array(size);
    if (before !== undefined) this.#nextAttempt.fill(before.#nextAttempt.reduce((a, b) => Math.max(a, b), 0));
    this.#taskId = new Float64Array(size);
    this.#digestHigh = new Uint32Array(size);
    this.#digestLow = new Uint32Array(size);
    this.#hasDigest = new Uint8Array(size);
    this.#changedStep = new Float64Array(size);
    this.#previous = new Int32Array(size).fill(NONE);
    this.#next = new Int32Array(size).fill(NONE);
    this.#meanSegmentBytes = new Float64Array(size);
  }

  get isComplete(): boolean {
    return this.availableCount === this.size;
  }

  has(mapPartition: number): boolean {
    return this.#holder[mapPartition] !== NO_HOLDER;
  }

  /** Executor index, or -1. */
  holderOf(mapPartition: number): number {
    return this.#holder[mapPartition] ?? NO_HOLDER;
  }

  attemptOf(mapPartition: number): number {
    return this.#attempt[mapPartition]!;
  }

  taskIdOf(mapPartition: number): number {
    return this.#taskId[mapPartition]!;
  }

  statusOf(mapPartition: number, executorId: string): MapStatus {
    const attempt = this.#attempt[mapPartition]!;
    const meanSegmentBytes = this.#meanSegmentBytes[mapPartition]!;
    const partitions = this.#partitions[mapPartition];
    const status = { mapPartition, attempt, executorId, meanSegmentBytes };
    return partitions === undefined ? status : { ...status, partitions };
  }

  reduceBytesOf(reducePartition: number): number {
    return this.#reduceBytes[reducePartition] ?? 0;
  }

  changedStepOf(mapPartition: number): number {
    return this.#changedStep[mapPartition]!;
  }

  /** Attempt numbers of a map partition are unique across jobs, because they are part of the block name. */
  takeAttemptNumber(mapPartition: number): number {
    const attempt = this.#nextAttempt[mapPartition]!;
    this.#nextAttempt[mapPartition] = attempt + 1;
    return attempt;
  }

  /** Records an accepted output. Returns whether its rows may differ from those of a previously accepted attempt. */
  put(
    { partition: mapPartition, attempt, taskId }: TaskDescription,
    holder: Executor,
    data: MapOutputData,
    step: number,
  ): { readonly differs: boolean } {
    assert(!this.has(mapPartition), "a map output is accepted once");
    const [high, low] = digest(data);
    const differs =
      this.#hasDigest[mapPartition] === 1 &&
      (this.#digestHigh[mapPartition] !== high || this.#digestLow[mapPartition] !== low) &&
      !this.#hasSameKeys(mapPartition, data);
    this.#recordSegments(mapPartition, data, differs || this.#hasDigest[mapPartition] === 0);
    if (this.#hasDigest[mapPartition] === 0) this.digestCount++;
    this.#hasDigest[mapPartition] = 1;
    this.#digestHigh[mapPartition] = high;
    this.#digestLow[mapPartition] = low;
    if (data.keys !== undefined || mapPartition in this.#keys) this.#keys[mapPartition] = data.keys;
    if (data.spills !== undefined || mapPartition in this.#spills) this.#spills[mapPartition] = data.spills;
    this.#holder[mapPartition] = holder.index;
    this.#attempt[mapPartition] = attempt;
    this.#taskId[mapPartition] = taskId;
    this.#changedStep[mapPartition] = this.lastChangedStep = step;
    this.availableCount++;
    if (this.isComplete) this.wasComplete = true;
    this.#chain(mapPartition, holder.index);
    return { differs };
  }

  #recordSegments(mapPartition: number, { partitions, offsets }: MapOutputData, areNewRows: boolean): void {
    let count = 0;
    let total = 0;
    for (let segment = 0; segment + 1 < offsets.length; segment++) {
      const partition = partitions?.[segment] ?? segment;
      const bytes = Math.max(0, offsets[segment + 1]! - offsets[segment]!);
      if (areNewRows) this.#reduceBytes[partition] = this.reduceBytesOf(partition) + bytes;
      if (bytes > 0) count++;
      total += bytes;
    }
    this.#meanSegmentBytes[mapPartition] = count === 0 ? 0 : Math.ceil(total / count);
    const listed =
      partitions !== undefined && partitions.length <= LISTED_PARTITIONS_MAX ? Array.from(partitions) : undefined;
    if (listed !== undefined || mapPartition in this.#partitions) this.#partitions[mapPartition] = listed;
  }

  /**
   * A rerun with less memory may spill at different points, which changes the output order. In that case, the key
   * digest shows whether rows were added or removed.
   */
  #hasSameKeys(mapPartition: number, { keys, spills }: MapOutputData): boolean {
    const hasSpilled = spills !== undefined || this.#spills[mapPartition] !== undefined;
    return hasSpilled && keys !== undefined && keys === this.#keys[mapPartition];
  }

  /**
   * Returns the spill points that the next attempt must repeat, or undefined if there is no earlier output to match.
   */
  spillsBefore(mapPartition: number): readonly number[] | undefined {
    return this.#hasDigest[mapPartition] === 1 ? (this.#spills[mapPartition] ?? NO_SPILLS) : undefined;
  }

  /** Records that the output was migrated to another executor. */
  move(mapPartition: number, to: Executor, step: number): void {
    assert(this.has(mapPartition), "only a registered output is migrated");
    this.#unchain(mapPartition);
    this.#holder[mapPartition] = to.index;
    this.#changedStep[mapPartition] = this.lastChangedStep = step;
    this.version++;
    this.#chain(mapPartition, to.index);
  }

  /** Forgets an output. */
  drop(mapPartition: number, step: number): void {
    assert(this.has(mapPartition), "only a registered output is dropped");
    this.#unchain(mapPartition);
    this.#holder[mapPartition] = NO_HOLDER;
    this.#changedStep[mapPartition] = this.lastChangedStep = step;
    this.availableCount--;
    this.version++;
  }

  /** Called after a rollback, when new outputs are allowed to differ from earlier ones. */
  forgetDigests(): void {
    this.#hasDigest.fill(0);
    this.#reduceBytes = [];
    this.digestCount = 0;
  }

  isHeldBy(executorIndex: number): boolean {
    return this.#firstByHolder.has(executorIndex);
  }

  /** Returns the map partitions whose output is on the executor, in no particular order. */
  heldBy(executorIndex: number): number[] {
    const held: number[] = [];
    for (let at = this.#firstByHolder.get(executorIndex) ?? NONE; at !== NONE; at = this.#next[at]!) held.push(at);
    return held;
  }

  holders(): number[] {
    return [...this.#firstByHolder.keys()];
  }

  #chain(mapPartition: number, holder: number): void {
    const first = this.#firstByHolder.get(holder) ?? NONE;
    this.#next[mapPartition] = first;
    this.#previous[mapPartition] = NONE;
    if (first !== NONE) this.#previous[first] = mapPartition;
    this.#firstByHolder.set(holder, mapPartition);
  }

  #unchain(mapPartition: number): void {
    const previous = this.#previous[mapPartition]!;
    const next = this.#next[mapPartition]!;
    if (next !== NONE) this.#previous[next] = previous;
    if (previous !== NONE) this.#next[previous] = next;
    else if (next !== NONE) this.#firstByHolder.set(this.#holder[mapPartition]!, next);
    else this.#firstByHolder.delete(this.#holder[mapPartition]!);
  }

  validate(): void {
    let available = 0;
    let digests = 0;
    for (let index = 0; index < this.size; index++) {
      if (this.has(index)) available++;
      if (this.has(index)) assert(this.#hasDigest[index] === 1, "an accepted output has a digest");
      if (this.#hasDigest[index] === 1) digests++;
      assert(this.#attempt[index]! <= this.#nextAttempt[index]!, "the number of an accepted attempt was issued");
    }
    assert(available === this.availableCount, "available outputs are counted");
    assert(digests === this.digestCount, "digests are counted");
    assert(this.propagatedIsComplete === this.isComplete, "the shuffle's completeness was propagated to its stages");
    assert(this.wasComplete || !this.isComplete, "a complete shuffle is recorded as having been complete");
    if (this.stage === undefined && !this.wasComplete)
      assert(available === 0 && digests === 0, "a shuffle without a stage has outputs only if it was once complete");
    let chained = 0;
    for (const holder of this.#firstByHolder.keys()) {
      const held = this.heldBy(holder);
      assert(held.length > 0, "no output list is empty");
      for (const mapPartition of held)
        assert(this.#holder[mapPartition] === holder, "an executor's list contains only its own outputs");
      chained += held.length;
    }
    assert(chained === available, "every output is in one list");
    for (const source of this.upstream) assert(source.readers.has(this), "an upstream shuffle lists its readers");
    for (const reader of this.readers) assert(reader.upstream.has(this), "a reader lists its upstream shuffles");
  }
}

/** All shuffles that have not been released. */
export class MapOutputs {
  readonly byId = new Map<number, Shuffle>();

  add(shuffleId: number, size: number, upstream: Iterable<Shuffle>, before?: Shuffle): Shuffle {
    assert(!this.byId.has(shuffleId), "a shuffle is added once");
    const shuffle = new Shuffle(shuffleId, size, upstream, before);
    this.byId.set(shuffleId, shuffle);
    for (const source of shuffle.upstream) source.readers.add(shuffle);
    return shuffle;
  }

  /**
   * Returns the shuffle written by a map stage of `size` tasks. A shuffle that never completed may be resubmitted with
   * a different size, if an RDD has been persisted since and its partitions are no longer split across tasks.
   */
  sized(shuffleId: number, size: number, upstream: Iterable<Shuffle>): Shuffle {
    const known = this.byId.get(shuffleId);
    if (known === undefined) return this.add(shuffleId, size, upstream);
    if (known.size === size) return known;
    assert(!known.wasComplete, "a shuffle that was written keeps its number of map partitions");
    this.remove(known);
    return this.add(shuffleId, size, upstream, known);
  }

  /** Removes a shuffle and links its downstream shuffles directly to its upstream ones. */
  remove(shuffle: Shuffle): void {
    assert(shuffle.stage === undefined && shuffle.consumers.size === 0, "a shuffle in use is not removed");
    this.byId.delete(shuffle.shuffleId);
    for (const source of shuffle.upstream) source.readers.delete(shuffle);
    for (const reader of shuffle.readers) {
      reader.upstream.delete(shuffle);
      for (const source of shuffle.upstream) {
        reader.upstream.add(source);
        source.readers.add(reader);
      }
    }
  }

  validate(): void {
    for (const shuffle of this.byId.values()) shuffle.validate();
  }
}

/** Hashes a list of numbers to 64 bits. Different lists collide with a probability of about 1 in 2^64. */
function digest({ checksums, partitions = [] }: SegmentIndex): readonly [number, number] {
  let high = 0x9e3779b9 ^ (checksums.length + partitions.length);
  let low = 0x85ebca6b;
  for (const values of [checksums, partitions]) {
    for (let index = 0; index < values.length; index++) {
      const value = values[index]!;
      high = Math.imul(high ^ value, 0x01000193);
      high ^= high >>> 15;
      low = Math.imul((low << 13) | (low >>> 19), 0xc2b2ae35) ^ value ^ Math.imul(value, 0x27d4eb2f);
    }
  }
  return [high >>> 0, low >>> 0];
}
