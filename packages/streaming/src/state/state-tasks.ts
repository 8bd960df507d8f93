/** The task side of the state store, which all stateful operators share. */

import { type CollectionAccumulator, VolleyError } from "volley";
import type { Batch } from "volley/extend";
import { compareEntries, type Entry, HASH_VALUES, hashOf, isLive, NEVER } from "./entry.js";
import { type Meter, report } from "./meters.js";
import { type Page, type SegmentFile, SegmentWriter, writeSegment } from "./segment.js";
import { lowerBound, StateReader } from "./state-reader.js";
import { stateRowsOf } from "./state-rows.js";
import { STORED_KEY, typesOf } from "./state-types.js";

/** The most keys of one batch in one partition. With a hash, their indexes fit into a safe integer. */
const BATCH_KEYS_MAX = 2 ** 53 / HASH_VALUES;
/** The changes of a task whose types are recorded. */
const SAMPLED_ENTRIES = 16;

export type KeyInput = [key: unknown, input: unknown];

/** What an operator did to the keys with one hash. */
export interface Changes {
  /** New versions of entries, in any order. */
  entries: Entry[];
  /** The change of `numStateRows`. */
  addedRows: number;
}

/** The behavior of a stateful operator in one batch. */
export interface StateUpdater {
  /** By default, only the keys with input or with a timer that may be due are visited. */
  readonly visitsAllKeys: boolean;
  /** Yields the output of the keys with one hash. */
  visit(hash: number, inputs: readonly KeyInput[], state: StateReader, changes: Changes): Iterable<unknown>;
}

/** The times from `from` to `to`, inclusive. Timers before `from` fired in earlier batches. */
export type Interval = readonly [from: number, to: number];

export interface StateStep {
  readonly createUpdater: () => StateUpdater;
  readonly signature: string;
  readonly file: SegmentFile;
  /** The number of old segments that stay. The new segment replaces the others. */
  readonly keptSegments: number;
  readonly eventTimers: Interval;
  readonly clockTimers: Interval;
  readonly meters: Readonly<Record<"addedRows" | "bytes" | "nextTimeout" | "nextEventTimer", Meter>>;
  readonly types: CollectionAccumulator<string>;
}

type SegmentsAndPartition = [...segments: Iterable<Batch<Page>>[], partition: number];

/**
 * Runs a batch on one partition: yields the operator's output, and writes the new segment. It visits the keys in the order
 * of their hashes, so only the input and the serialized state are in memory at once.
 */
export function* updatePartition(step: StateStep, input: Iterable<Batch<KeyInput>>, ...rest: SegmentsAndPartition) {
  const partition = rest.at(-1) as number;
  const segments = segmentsOf(rest);
  const updater = step.createUpdater();
  const inputs = new SortedInputs(rowsOf(input));
  const due = dueHashes(segments, step);
  const state = new StateReader(segments);
  const replaced = new StateReader(segments.slice(step.keptSegments));
  const writer = new SegmentWriter();
  const write = (entries: readonly Entry[]) => {
    // A snapshot has no older entries that a removal could hide.
    for (const entry of entries) {
      if (step.keptSegments > 0 || isLive(entry)) writer.add(entry);
    }
  };
  const changes: Changes = { entries: [], addedRows: 0 };
  const types = new Set<string>();
  const sampledKinds = new Set<string>();

  for (let nextDue = 0, sampled = 0; ;) {
    const nextDueHash = nextDue < due.length ? due[nextDue]! : NEVER;
    const hash = Math.min(inputs.nextHash, nextDueHash, updater.visitsAllKeys ? state.nextHash : NEVER);
    for (let old = replaced.nextHash; old < hash; old = replaced.nextHash) write(replaced.take(old));
    if (hash === NEVER) break;
    while (nextDue < due.length && due[nextDue] === hash) nextDue++;
    changes.entries = [];
    const { addedRows } = changes;
    const hasInput = hash === inputs.nextHash;
    yield* updater.visit(hash, inputs.take(hash), state, changes);
    if (hasInput && changes.addedRows === addedRows && changes.entries.some(isLive)) types.add(STORED_KEY);
    for (const entry of changes.entries) {
      if (sampled >= SAMPLED_ENTRIES && sampledKinds.has(typeof entry.key)) continue;
      sampled++;
      sampledKinds.add(typeof entry.key);
      for (const type of typesOf(stateRowsOf(step.signature, entry)[0])) types.add(type);
    }
    write(replaced.take(hash, changes.entries));
  }

  const pages = writer.finish();
  report(step.meters.bytes, partition, writeSegment(step.file, partition, pages));
  report(step.meters.addedRows, partition, changes.addedRows);
  const kept = segments.slice(0, step.keptSegments).flat();
  const nextTimeoutMs = Math.min(
    firstTimer(kept, "clockTimers", step.clockTimers[1]),
    firstTimer(pages, "clockTimers", -NEVER),
  );
  report(step.meters.nextEventTimer, partition, firstTimer([...kept, ...pages], "eventTimers", step.eventTimers[1]));
  report(step.meters.nextTimeout, partition, nextTimeoutMs);
  for (const type of types) step.types.add(type);
}

/** Yields the output of an operator that only reads one partition of a segment. */
export function* readPartition(
  createUpdater: () => StateUpdater,
  input: Iterable<Batch<KeyInput>>,
  ...rest: SegmentsAndPartition
) {
  const updater = createUpdater();
  const inputs = new SortedInputs(rowsOf(input));
  const state = new StateReader(segmentsOf(rest));
  for (let hash = inputs.nextHash; hash !== NEVER; hash = inputs.nextHash)
    yield* updater.visit(hash, inputs.take(hash), state, { entries: [], addedRows: 0 });
}

/** The keys of a batch, in the order of their hashes. */
class SortedInputs {
  readonly #inputs: readonly KeyInput[];
  /** Each number holds a hash and an index, because sorting without a comparator is several times as fast. */
  readonly #order: Float64Array;
  #position = 0;

  constructor(inputs: readonly KeyInput[]) {
    if (inputs.length > BATCH_KEYS_MAX) {
      const advice = 'Restart the query with a larger numPartitions and allowChanges: ["numPartitions"]';
      throw new VolleyError("RECORD_TOO_LARGE", `a partition of the batch has ${inputs.length} keys. ${advice}`);
    }
    this.#inputs = inputs;
    this.#order = new Float64Array(inputs.length);
    for (let at = 0; at < inputs.length; at++) this.#order[at] = hashOf(inputs[at]![0]) * BATCH_KEYS_MAX + at;
    this.#order.sort();
  }

  get nextHash(): number {
    return this.#position < this.#order.length ? Math.floor(this.#order[this.#position]! / BATCH_KEYS_MAX) : NEVER;
  }

  take(hash: number): KeyInput[] {
    const taken: KeyInput[] = [];
    while (this.nextHash === hash) taken.push(this.#inputs[this.#order[this.#position++]! - hash * BATCH_KEYS_MAX]!);
    return taken;
  }
}

/**
 * Returns the sorted hashes of the keys whose timers are due. Some timers belong to entries that were replaced since, so
 * the operator checks each key again.
 */
function dueHashes(segments: readonly Page[][], step: StateStep): Uint32Array {
  const due: number[] = [];
  for (const clock of ["eventTimers", "clockTimers"] as const) {
    for (const pages of segments) {
      // The last batch may have set a timer in the past.
      const from = pages === segments.at(-1) ? -NEVER : step[clock][0];
      for (const { times, hashes } of pages.map((page) => page[clock])) {
        const first = lowerBound(times.length, (at) => times[at]! < from);
        for (let at = first; at < times.length && times[at]! <= step[clock][1]; at++) due.push(hashes[at]!);
      }
    }
  }
  return new Uint32Array(due).sort();
}

function firstTimer(pages: readonly Page[], clock: "eventTimers" | "clockTimers", from: number): number {
  return pages.reduce((first, { [clock]: { times } }) => {
    return Math.min(first, times[lowerBound(times.length, (at) => times[at]! < from)] ?? NEVER);
  }, NEVER);
}

/** Returns the entries of one partition of the state. */
export function liveEntries(...parameters: SegmentsAndPartition): Iterable<Entry> {
  return new StateReader(segmentsOf(parameters)).liveEntries();
}

/** Turns entries that are in the order of their hashes into a segment. */
export function* buildSegment(entries: Iterable<[key: unknown, entry: Entry]>): Generator<Page> {
  const writer = new SegmentWriter();
  let group: Entry[] = [];
  const flush = () => {
    for (const entry of group.sort(compareEntries)) writer.add(entry);
    group = [];
  };
  for (const [, entry] of entries) {
    if (group.length > 0 && group[0]!.hash !== entry.hash) flush();
    group.push(entry);
  }
  flush();
  yield* writer.finish();
}

function segmentsOf(parameters: SegmentsAndPartition): Page[][] {
  return (parameters.slice(0, -1) as Iterable<Batch<Page>>[]).map(rowsOf);
}

function rowsOf<T>(batches: Iterable<Batch<T>>): T[] {
  const rows: T[] = [];
  for (const batch of batches) {
    for (const row of batch.rows()) rows.push(row);
  }
  return rows;
}
