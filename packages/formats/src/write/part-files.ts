/** Distributes the encoded rows of a task to files. Memory is bounded, and only one file is open at a time. */

import { closeSync, openSync, readSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { TaskContext, VolleyError } from "volley";
import { deserialize, serialize, type TaskOutput } from "volley/extend";
import type { FormatWriter, PartWriter } from "./format-writer.js";

/** Rows that wait for their directory are spilled when they take this much memory. */
const WAITING_BYTES_MAX = 48 << 20;
/** A buffer takes at most this fraction of the slot's memory, because encoding it needs several times as much. */
const SLOT_SHARE_FRACTION = 1 / 6;
/** Enough rows to amortize the overhead of an Arrow batch per column. */
const PREPARED_ROWS = 2048;

/** One file, which is written in batches. */
export class PartFile<E> {
  readonly #writer: PartWriter<E>;
  readonly #close: () => void;
  readonly #batchBytes: number;
  #rows: E[] = [];
  #bytes = 0;

  constructor(format: FormatWriter<E>, output: Pick<TaskOutput, "create">, directory?: string) {
    const file = output.create({ directory, extension: format.extension, compression: format.compression });
    this.#writer = format.open(file);
    this.#close = () => file.close();
    this.#batchBytes = withinSlotMemory(format.batchBytes);
  }

  add(row: E): void {
    if (this.#rows.length === PREPARED_ROWS && this.#writer.prepare !== undefined) {
      this.#writer.prepare(this.#rows);
      this.#rows = [];
    }
    this.#rows.push(row);
    this.#bytes += estimateBytes(row);
    if (this.#bytes >= this.#batchBytes) this.#flush();
  }

  finish(): void {
    this.#flush();
    this.#writer.finish?.();
    this.#close();
  }

  #flush(): void {
    if (this.#rows.length > 0) this.#writer.write(this.#rows);
    this.#rows = [];
    this.#bytes = 0;
  }
}

/** Returns a file that is kept in memory. `bytes` is the size of the batches that have been encoded so far. */
export function encodeInMemory<E>(format: FormatWriter<E>) {
  const chunks: Uint8Array[] = [];
  let size = 0;
  const write = (bytes: Uint8Array) => {
    chunks.push(new Uint8Array(bytes));
    size += bytes.length;
  };
  const file = new PartFile(format, { create: () => ({ name: "", write, close() {} }) });
  return {
    add: (row: E) => file.add(row),
    bytes: () => size,
    finish(): Uint8Array {
      file.finish();
      return new Uint8Array(Buffer.concat(chunks));
    },
  };
}

interface WaitingRows<E> {
  rows: E[];
  /** The locations in the spill file of the rows that came before `rows`. */
  readonly spilled: { readonly start: number; readonly length: number }[];
}

/** Groups rows by directory, and writes one file per directory when all rows have been added. */
export class PartitionedFiles<E> {
  readonly #format: FormatWriter<E>;
  readonly #output: TaskOutput;
  readonly #bytesMax = withinSlotMemory(WAITING_BYTES_MAX);
  readonly #byDirectory = new Map<string, WaitingRows<E>>();
  #bytes = 0;
  #spillFile: number | undefined;
  #spilledBytes = 0;

  constructor(format: FormatWriter<E>, output: TaskOutput) {
    this.#format = format;
    this.#output = output;
  }

  add(row: E, directory: string): void {
    const waiting = this.#byDirectory.get(directory);
    if (waiting === undefined) this.#byDirectory.set(directory, { rows: [row], spilled: [] });
    else waiting.rows.push(row);
    this.#bytes += estimateBytes(row);
    if (this.#bytes >= this.#bytesMax) this.#spill();
  }

  finish(): void {
    for (const [directory, { rows, spilled }] of this.#byDirectory) {
      const file = new PartFile(this.#format, this.#output, directory);
      for (const { start, length } of spilled) {
        runningTask().signal.throwIfAborted();
        const bytes = new Uint8Array(length);
        readSync(this.#spillFile as number, bytes, 0, length, start);
        for (const row of deserialize(bytes) as E[]) file.add(row);
      }
      for (const row of rows) file.add(row);
      file.finish();
      this.#byDirectory.delete(directory);
    }
  }

  #spill(): void {
    for (const waiting of this.#byDirectory.values()) {
      if (waiting.rows.length === 0) continue;
      const bytes = serialize(waiting.rows);
      this.#appendToSpillFile(bytes);
      waiting.spilled.push({ start: this.#spilledBytes, length: bytes.length });
      waiting.rows = [];
      this.#spilledBytes += bytes.length;
    }
    this.#bytes = 0;
  }

  #appendToSpillFile(bytes: Uint8Array): void {
    try {
      this.#spillFile ??= openSpillFile();
      writeFileSync(this.#spillFile, bytes);
    } catch (cause) {
      throw new VolleyError("OUTPUT_FAILED", `cannot spill rows for partitionBy: ${(cause as Error).message}`, {
        cause,
      });
    }
  }
}

function openSpillFile(): number {
  const descriptor = openSync(join(runningTask().scratchDirectory(), "partitioned-rows"), "w+");
  runningTask().addTaskCompletionListener(() => closeSync(descriptor));
  return descriptor;
}

function runningTask(): TaskContext {
  return TaskContext.get() as TaskContext;
}

function withinSlotMemory(bytes: number): number {
  return Math.min(bytes, runningTask().memory.slotShare * SLOT_SHARE_FRACTION);
}

/** Estimates the memory of an encoded row. */
function estimateBytes(value: unknown): number {
  if (typeof value === "string") return 24 + value.length;
  if (typeof value !== "object" || value === null) return 16;
  if (value instanceof Uint8Array) return 128 + value.length;
  let bytes = 32;
  for (const item of Array.isArray(value) ? value : Object.values(value)) bytes += estimateBytes(item);
  return bytes;
}
