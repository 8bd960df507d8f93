/**
 * The runtime of the asynchronous operators with `memoize`. A task receives the rows of one range of key hashes, sorted
 * by hash, and works through them in windows. Equal keys are therefore adjacent, each file of results covers few
 * windows, and only the results of one window are in memory.
 */

import { decodeValue, encodeValue, NO_CLASSES } from "../../columnar/values/value-codec.js";
import { VolleyError } from "../../lib/errors.js";
import { hashKey } from "../../lib/keys/hash.js";
import { keysEqual, roundedKeysEqual } from "../../lib/keys/keys-equal.js";
import { estimateSize } from "../../lib/memory/size-estimate.js";
import { showValue } from "../../lib/text/show-value.js";
import { checkedIterable } from "../rows/checked-iterable.js";
import { RowFailure } from "../task/row-failure.js";
import type { TaskIo } from "../task/task-io.js";
import type { HashRange, Memo, MemoStore } from "./call-host.js";
import { chunksOf } from "./call-rows.js";
import { argumentOf, Caller, type CallSettings, type Outcome, outputOf } from "./caller.js";
import { type FieldHash, fieldsOf, mismatchError, repeatedFields } from "./repeated-fields.js";

const HASHES = 2 ** 31;
/** The memory for a window's rows, and again for its results. */
const WINDOW_BYTES = 16 << 20;
const WINDOW_ROWS_MAX = 65_536;
/** A window ends with fewer calls than `concurrency`, so it has at least this many rounds of calls. */
const WINDOW_ROUNDS_MIN = 4;
/** Only every n-th row is measured. */
const SIZE_SAMPLE_STRIDE = 16;

type KeyedRow = readonly [hash: number, rest: readonly [position: number, key: unknown, row: unknown]];

/** A distinct key, with the first row that has it. */
interface Entry {
  readonly hash: number;
  key: unknown;
  readonly row: unknown;
  /** Counts distinct keys, so that one bad key with many rows is not a series of failures. */
  readonly position: number;
  /** Another key with the same hash. */
  readonly next: Entry | undefined;
  state: "missing" | "stored" | "called" | "failed";
  /** The result, or the error if the call has failed. */
  value: unknown;
  /** The fields that the result repeats from the row that it was made for. */
  repeated?: readonly FieldHash[] | undefined;
}

/** Returns the hash under which a key's result is stored. Changing it makes all stored results unreachable. */
export function memoHash(key: unknown): number {
  // These keys usually come from a misspelled field, and would give every row the result of the first.
  if (key === undefined || key === null || Number.isNaN(key))
    throw new VolleyError(
      "UNSUPPORTED_KEY",
      `memoize.key returned ${showValue(key)}; return a value that identifies the row`,
    );
  return hashKey(key) >>> 1;
}

export function hashRangeOf(partition: number, numPartitions: number): HashRange {
  const start = (index: number) => Math.floor((index * HASHES) / numPartitions);
  return { from: start(partition), until: start(partition + 1) };
}

/** Yields the `[position, output]` pairs of each window. */
export async function* callMemoized(
  rows: Iterable<KeyedRow>,
  f: (argument: unknown) => unknown,
  settings: CallSettings,
  { memo, numPartitions }: { readonly memo: Memo; readonly numPartitions: number },
  io: TaskIo,
): AsyncGenerator<readonly unknown[]> {
  const caller = new Caller(f, settings, io);
  let store: MemoStore | undefined;
  try {
    store = await caller.session.openMemo(memo, hashRangeOf(io.partition, numPartitions));
    let keys = 0;
    let last: Entry | undefined;
    for (const window of windowsOf(rows, settings, store)) {
      io.checkCancelled();
      // The sort has read all rows before it returns the first.
      caller.scan.skip(window.length);
      caller.scan.expect(io.metrics.shuffleRowsRead);
      // The rows of a frequent key span several windows.
      const hashToEntry = new Map<number, Entry>(last === undefined ? [] : [[last.hash, last]]);
      const entries = window.map((row) => entryFor(row, hashToEntry, () => keys++));
      const range = { from: entries[0]!.hash, until: entries.at(-1)!.hash + 1 };
      last = hashToEntry.get(range.until - 1);
      store.find(range, hashToEntry, (hash, [key, value, reducedBy, repeated, isExact]) => {
        const isEqual = isExact === true ? keysEqual : roundedKeysEqual;
        for (let entry = hashToEntry.get(hash); entry !== undefined; entry = entry.next) {
          if (entry.state !== "missing" || !isEqual(entry.key, key)) continue;
          if (reducedBy !== undefined && reducedBy !== settings.kind)
            throw new VolleyError(
              "INVALID_ARGUMENT",
              `the results in ${memo.directory.path} were stored by ${reducedBy}Async, which keeps only the part of a result that it uses. Give this operator its own path for memoize`,
            );
          entry.state = "stored";
          entry.value = value;
          entry.repeated = repeated;
        }
      });
      await callMissing(entries, caller, settings, store);
      store.flush();
      yield await outputsOf(window, entries, caller, settings);
    }
    store.compact();
  } finally {
    caller.close();
    // The calls have been paid for, even if the task has failed.
    store?.flush();
  }
}

function* windowsOf(rows: Iterable<KeyedRow>, settings: CallSettings, store: MemoStore): Generator<KeyedRow[]> {
  const rowsMin = settings.concurrency * (settings.chunkSize ?? 1) * WINDOW_ROUNDS_MIN;
  const rowsThatFit = () => Math.min(WINDOW_ROWS_MAX, WINDOW_BYTES / (store.averageBytes() ?? WINDOW_BYTES));
  let window: KeyedRow[] = [];
  let bytes = 0;
  let rowsMax = rowsThatFit();
  for (const row of rows) {
    if (window.push(row) % SIZE_SAMPLE_STRIDE === 0) bytes += SIZE_SAMPLE_STRIDE * estimateSize(row);
    if (window.length < rowsMin || (window.length < rowsMax && bytes < WINDOW_BYTES)) continue;
    yield window;
    [window, bytes, rowsMax] = [[], 0, rowsThatFit()];
  }
  if (window.length > 0) yield window;
}

function entryFor([hash, [, key, row]]: KeyedRow, hashToEntry: Map<number, Entry>, nextPosition: () => number): Entry {
  const next = hashToEntry.get(hash);
  let entry = findEntry(next, key);
  if (entry === undefined) {
    entry = { hash, key, row, position: nextPosition(), next, state: "missing", value: undefined };
    hashToEntry.set(hash, entry);
  }
  return entry;
}

function findEntry(first: Entry | undefined, key: unknown): Entry | undefined {
  let entry = first;
  while (entry !== undefined && !keysEqual(entry.key, key)) entry = entry.next;
  return entry;
}

async function callMissing(entries: readonly Entry[], caller: Caller, settings: CallSettings, store: MemoStore) {
  const missing = new Set(entries.filter(({ state }) => state === "missing"));
  caller.count("rowsReused", entries.filter(({ state }) => state === "stored").length);
  const { kind, hasOwnKey } = settings;
  const reducedBy = kind === "map" || kind === "mapValues" ? undefined : kind;
  const entryToFields = new Map<Entry, ReadonlyMap<number, string>>();
  const call = async (chunk: readonly Entry[]): Promise<void> => {
    // A key may be a part of its row, which the function may modify.
    for (const entry of chunk) {
      if (typeof entry.key === "object") entry.key = decodeValue(encodeValue(entry.key, NO_CLASSES), NO_CLASSES);
    }
    if (hasOwnKey) {
      for (const entry of chunk) entryToFields.set(entry, fieldsOf(argumentOf(kind, entry.row)));
    }
    await caller.call(chunk, settle);
  };
  const settle = (chunk: readonly Entry[], outcome: Outcome): void => {
    for (const [index, entry] of chunk.entries()) {
      entry.state = outcome.values === undefined ? "failed" : "called";
      entry.value = outcome.values === undefined ? outcome.error : outcome.values[index];
      const fields = entryToFields.get(entry);
      entryToFields.delete(entry);
      if (entry.state === "failed") continue;
      try {
        // Once stored, an unusable result would fail every later run.
        const results = kind === "flatMap" ? [...checkedIterable(entry.value)] : [entry.value];
        entry.repeated = fields && repeatedFields(fields, results);
        const { hash, key, value, repeated = [] } = entry;
        if (typeof key === "object") store.add(hash, [key, value, reducedBy, repeated, true]);
        else if (repeated.length > 0) store.add(hash, [key, value, reducedBy, repeated]);
        else store.add(hash, reducedBy === undefined ? [key, value] : [key, value, reducedBy]);
      } catch (error) {
        throw new RowFailure(entry.row, error);
      }
    }
  };
  for await (const _ of caller.inOrder(chunksOf(missing, settings.chunkSize ?? 1), call));
  // The further rows of a key are counted once its outcome is known.
  const further = entries.filter((entry) => !missing.delete(entry) && entry.state !== "stored");
  caller.count("rowsFailed", further.filter(({ state }) => state === "failed").length);
  caller.count("rowsReused", further.filter(({ state }) => state === "called").length);
}

async function outputsOf(
  window: readonly KeyedRow[],
  entries: readonly Entry[],
  caller: Caller,
  { kind }: CallSettings,
) {
  const outputs: unknown[] = [];
  for (let index = 0; index < window.length; index++) {
    const [position, , row] = window[index]![1];
    const entry = entries[index]!;
    const isReused = entry.state === "stored" || row !== entry.row;
    const error = isReused && entry.repeated?.length ? mismatchError(entry.repeated, argumentOf(kind, row)) : undefined;
    if (error !== undefined) throw new RowFailure(row, error, { isPermanent: true });
    const value = entry.state === "failed" ? await caller.recover(entry.value, row) : entry.value;
    if (kind !== "filter" || value) outputs.push([position, outputOf(kind, row, value)]);
  }
  return outputs;
}
