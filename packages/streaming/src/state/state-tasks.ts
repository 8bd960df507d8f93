/** The task side of the state store, which all stateful operators share. */

import { type Batch, KeyMap } from "volley/extend";
import { ChunkWriter, decodeChunk, readChunks, type StateFile, writeChunks } from "./chunks.js";
import { type Meter, report } from "./meters.js";

/** Marks a key without state or without input. `undefined` cannot, because it is a valid total. */
export const ABSENT = Symbol("absent");
export type Maybe<T> = T | typeof ABSENT;

/** The behavior of a stateful operator in one batch. A key has state `S`, and at most one input `I` per batch. */
export interface StateLogic<K = unknown, S = unknown, I = unknown> {
  /** Yields the key's output rows, and returns its new state. */
  update(key: K, state: Maybe<S>, input: Maybe<I>): Generator<unknown, Maybe<S>>;
  /** Whether a key without input needs an update, typically because the watermark has passed its state. */
  isDue(key: K, state: S): boolean;
  /** Returns the output row of a key that is not updated. Without this method, such a key has no output. */
  unchangedRow?(key: K, state: S): unknown;
  /** The key's contribution to `numStateRows`. The default is 1. */
  rowCount?(state: S): number;
  /** The processing time after which the key is due, or Infinity. */
  timeoutMs?(state: S): number;
}

export interface StateStep {
  readonly createLogic: () => StateLogic;
  readonly file: StateFile;
  readonly isSnapshot: boolean;
  readonly stateRows: Meter;
  readonly nextTimeout: Meter;
}

/**
 * Runs a batch on one partition: yields the operator's output, and writes the delta or snapshot. The input is held in
 * memory, and the old state is read one chunk at a time.
 */
export function* updatePartition(
  step: StateStep,
  stateBatches: Iterable<Batch<Uint8Array>>,
  inputBatches: Iterable<Batch<[unknown, unknown]>>,
  partition: number,
): Generator<unknown> {
  const logic = step.createLogic();
  const inputs = new KeyMap<unknown, unknown>();
  for (const batch of inputBatches) for (const [key, input] of batch.rows()) inputs.set(key, input);

  const writer = new ChunkWriter();
  let stateRows = 0;
  let nextTimeoutMs = Number.POSITIVE_INFINITY;
  const keep = (key: unknown, state: unknown, isChanged: boolean) => {
    if (isChanged || step.isSnapshot) writer.put(key, state);
    stateRows += logic.rowCount?.(state) ?? 1;
    if (logic.timeoutMs !== undefined) nextTimeoutMs = Math.min(nextTimeoutMs, logic.timeoutMs(state));
  };

  for (const bytes of rowsOf(stateBatches)) {
    const { keys, values } = decodeChunk(bytes);
    for (let index = 0; index < keys.length; index++) {
      const key = keys[index];
      const state = values[index];
      const input = takeInput(inputs, key);
      if (input === ABSENT && !logic.isDue(key, state)) {
        if (logic.unchangedRow !== undefined) yield logic.unchangedRow(key, state);
        keep(key, state, false);
        continue;
      }
      const updated = yield* logic.update(key, state, input);
      if (updated !== ABSENT) keep(key, updated, true);
      else if (!step.isSnapshot) writer.remove(key);
    }
  }
  for (const [key, input] of inputs) {
    const created = yield* logic.update(key, ABSENT, input);
    if (created !== ABSENT) keep(key, created, true);
  }

  writeChunks(step.file, partition, writer.finish());
  report(step.stateRows, partition, stateRows);
  report(step.nextTimeout, partition, nextTimeoutMs);
}

function takeInput(inputs: Map<unknown, unknown>, key: unknown): Maybe<unknown> {
  if (inputs.size === 0) return ABSENT;
  const input = inputs.get(key);
  return inputs.delete(key) ? input : ABSENT;
}

/** Returns a partition's state after a batch, given its state before that batch and the batch's delta. */
export function* applyDelta(delta: StateFile, stateBatches: Iterable<Batch<Uint8Array>>, partition: number) {
  const deltaChunks: Uint8Array[] = [];
  const replaced = new KeyMap<unknown, true>();
  for (const bytes of readChunks(delta, partition)) {
    const { keys, removedKeys } = decodeChunk(bytes);
    for (const key of keys) replaced.set(key, true);
    for (const key of removedKeys) replaced.set(key, true);
    if (keys.length > 0) deltaChunks.push(bytes);
  }
  const survivors = new ChunkWriter();
  for (const bytes of rowsOf(stateBatches)) {
    const chunk = replaced.size === 0 ? undefined : decodeChunk(bytes);
    if (chunk === undefined || !chunk.keys.some((key) => replaced.has(key))) {
      yield bytes;
      continue;
    }
    chunk.keys.forEach((key, index) => {
      if (!replaced.has(key)) survivors.put(key, chunk.values[index]);
    });
    yield* survivors.take();
  }
  yield* survivors.finish();
  yield* deltaChunks;
}

/** Reads a snapshot. Without one, the state is empty. */
export function loadSnapshot(snapshot: StateFile | undefined, partition: number): Iterable<Uint8Array> {
  return snapshot === undefined ? [] : readChunks(snapshot, partition);
}

function* rowsOf<T>(batches: Iterable<Batch<T>>): Generator<T> {
  for (const batch of batches) yield* batch.rows();
}
