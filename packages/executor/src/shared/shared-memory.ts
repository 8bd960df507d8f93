/**
 * Allocates shared memory and triggers GCs for it. V8 does not account for SharedArrayBuffers, so a thread can drop
 * gigabytes of them without causing a GC (measured: 400 buffers of 10 MB, each dropped immediately, used 4 GB). Each
 * thread therefore counts the shared bytes it handles and forces a GC itself. A minor GC takes about a millisecond.
 *
 * A forced full GC can also discard optimized code that depends on the hidden classes of user objects,
 * whereas incremental GCs started by V8 keep all of it. Full GCs are
 * therefore forced only when the process holds much more than the tracked memory. An idle thread prompts V8 to start an
 * incremental one instead.
 */

import { VolleyError } from "@volley/engine/lib/errors.js";
import { MEMORY_REMEDY } from "@volley/engine/wire/memory-description.js";
import { collectFull, collectYoung } from "./garbage-collector.js";
import type { ProcessMemory } from "./process-memory.js";

/** Bytes that may have become garbage between two collections. */
const COLLECT_AFTER_BYTES = 32 << 20;
/** The limit is lower for bytes that go to or from the disk, because their rows hold a second copy. */
const COLLECT_AFTER_DISK_BYTES = 16 << 20;
/** The fraction of a thread's time that full GCs may take. On a large heap, one takes hundreds of milliseconds. */
const MAJOR_TIME_SHARE = 0.04;
/** Bytes after which a full GC is due. Only a full GC frees objects that have survived two minor GCs. */
const MAJOR_AFTER_BYTES = 64 << 20;

/** A thread that has had no work for this long is considered idle and has time for a full GC. */
const IDLE_MS = 1_500;
/** An idle thread that has referenced less than this can free too little to justify a full GC. */
const IDLE_COLLECT_BYTES_MIN = 16 << 20;
/** Size of a buffer that is never written to. V8 still counts it as memory, enough to start a full GC. */
const PRESSURE_BYTES = 128 << 20;
/** Only a resizable buffer is freed by the GC that it starts. */
const PRESSURE_OPTIONS = { maxByteLength: PRESSURE_BYTES };
/** How long to wait for an incremental GC, whose steps take a few milliseconds in total. */
const INCREMENTAL_GC_WAIT_MS = 500;

// User code in this thread may replace these.
const now = performance.now.bind(performance);
const later = setTimeout;

let processMemory: ProcessMemory | undefined;
let bytesSinceCollection = 0;
let diskBytesSinceCollection = 0;
let bytesSinceMajor = 0;
let lastAt = 0;
let majorEndedAt = 0;
let majorMs = 0;
let majorScheduled = false;

/** Gives this thread access to the process's memory usage. Until then, memory is assumed to be short. */
export function watchSharedMemory(memory: ProcessMemory): void {
  processMemory = memory;
}

/** Throws OUT_OF_MEMORY if the allocation fails even after a full GC. */
export function allocateShared(length: number): Uint8Array {
  recordSharedBytes(length);
  try {
    return new Uint8Array(new SharedArrayBuffer(length));
  } catch {
    collectFull({ releasePages: true });
  }
  try {
    return new Uint8Array(new SharedArrayBuffer(length));
  } catch (cause) {
    throw new VolleyError("OUT_OF_MEMORY", `a block of ${length} bytes cannot be allocated. ${MEMORY_REMEDY}`, {
      cause,
    });
  }
}

/** Returns `bytes` if it is already in shared memory, and otherwise a copy that is. */
export function onSharedMemory(bytes: Uint8Array): Uint8Array {
  if (bytes.buffer instanceof SharedArrayBuffer) return bytes;
  const copy = allocateShared(bytes.byteLength);
  copy.set(bytes);
  return copy;
}

/** Records that this thread temporarily used, or has just released, `bytes` of shared memory. */
export function recordSharedBytes(bytes: number): void {
  bytesSinceCollection += bytes;
  if (bytesSinceCollection < COLLECT_AFTER_BYTES) return;
  bytesSinceMajor += bytesSinceCollection;
  bytesSinceCollection = 0;
  lastAt = now();
  if (bytesSinceMajor >= MAJOR_AFTER_BYTES && majorDueInMs() <= 0 && isMemoryLow()) return collectAll();
  collectYoung();
  scheduleMajorGc();
}

/**
 * Records that this thread borrowed `bytes` from a block that stays in memory. They count as garbage only when the
 * block is removed (`garbage-tracker.ts`); collecting on every read took a tenth of the time of a scan over cached rows.
 * The references are collected when the thread is idle.
 */
export function recordBorrowedBytes(bytes: number): void {
  bytesSinceMajor += bytes;
  lastAt = now();
  scheduleMajorGc();
}

/**
 * Records that this thread wrote or read `bytes` of a spill or a map output on disk. V8 accounts for their buffers, but on
 * Node 26 it lets well over 100 MiB of them accumulate, and large rows allocate too little on the heap to cause a minor GC.
 */
export function recordDiskBytes(bytes: number): void {
  diskBytesSinceCollection += bytes;
  if (diskBytesSinceCollection < COLLECT_AFTER_DISK_BYTES) return;
  diskBytesSinceCollection = 0;
  if (isMemoryLow()) collectYoung();
}

/** Records that this thread was busy until now. */
export function recordActivity(): void {
  lastAt = now();
}

/** Runs a full GC after a spill or a large task has released much of the heap. Little is live, so the GC is cheap. */
export function collectFreed(): void {
  collectAll();
}

function isMemoryLow(): boolean {
  return processMemory?.holdsMuchGarbage() ?? true;
}

/** Returns the time until another full GC is allowed by `MAJOR_TIME_SHARE`. */
function majorDueInMs(): number {
  return majorEndedAt + majorMs / MAJOR_TIME_SHARE - now();
}

function collectAll(): void {
  const startedAt = now();
  bytesSinceMajor = 0;
  collectFull({ releasePages: isMemoryLow() });
  majorEndedAt = now();
  majorMs = majorEndedAt - startedAt;
}

/** Prompts V8 to run an incremental full GC while the thread is idle. */
function collectIncrementally(): void {
  bytesSinceMajor = 0;
  const garbage = new WeakRef({});
  const check = () => {
    if (garbage.deref() !== undefined) collectAll();
  };
  const begin = () => {
    if (applyMemoryPressure()) later(check, INCREMENTAL_GC_WAIT_MS).unref();
    else collectAll();
  };
  // Start in a later event loop turn, because a WeakRef keeps its target alive until the current turn ends.
  later(begin, 0).unref();
}

/** Makes V8 start a full GC. Returns false if the buffer cannot be allocated. */
function applyMemoryPressure(): boolean {
  let pressure: ArrayBuffer;
  try {
    pressure = Reflect.construct(ArrayBuffer, [PRESSURE_BYTES, PRESSURE_OPTIONS]);
  } catch {
    return false;
  }
  // V8 checks its external memory count at the end of a minor GC.
  collectYoung();
  collectYoung();
  // The buffer is left to the GC. Shrinking it would fill it with zeros, which makes all of it resident. Detaching it would
  // make V8 discard the thread's optimized typed array code, and recompile it with more checks.
  return pressure.byteLength > 0;
}

/** Schedules a full GC for when the thread is idle, to free garbage that nothing else would trigger a GC for. */
function scheduleMajorGc(): void {
  if (majorScheduled) return;
  majorScheduled = true;
  const collectWhenIdle = () => {
    const idleInMs = lastAt + IDLE_MS - now();
    if (idleInMs > 0) return wait(idleInMs);
    majorScheduled = false;
    if (bytesSinceMajor >= IDLE_COLLECT_BYTES_MIN) collectIncrementally();
  };
  const wait = (ms: number): void => void later(collectWhenIdle, Math.max(ms, majorDueInMs())).unref();
  wait(IDLE_MS);
}
