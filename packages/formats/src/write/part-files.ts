/** Distributes the rows of a task to files. Memory is bounded, and only one file is open at a time. */

import { closeSync, openSync, readSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { TaskContext, VolleyError } from "volley";
import { deserialize, serialize, type TaskOutput } from "volley/extend";
import type { FormatWriter, PartWriter, RowBuffer } from "./format-writer.js";

/** Rows that wait for their directory are spilled when they take this much memory. */
const WAITING_BYTES_MAX = 32 << 20;
/** A waiting row also takes this much for its index. */
const INDEX_BYTES = 8;
/** Rows take at most this fraction of the slot's memory, because buffers double, and encoding copies them several times. */
const SLOT_SHARE_FRACTION = 1 / 10;

/** One file, which is written in batches. */
export class PartFile<Rows> {
  readonly #writer: PartWriter<Rows>;
  readonly #close: () => void;
  readonly #batchBytes: number;
  readonly #rows: RowBuffer<Rows>;

  /** `rows` must be empty, and is empty again after `finish`. */
  constructor(
    format: FormatWriter<Rows>,
    output: Pick<TaskOutput, "create">,
    directory?: string,
    rows = format.createBuffer(),
  ) {
    const file = output.create({ directory, extension: format.extension, compression: format.compression });
    this.#writer = format.open(file);
    this.#close = () => file.close();
    this.#batchBytes = withinSlotMemory(format.batchBytes);
    this.#rows = rows;
  }

  /** Throws INVALID_DATA if the row cannot be stored. */
  add(row: unknown): void {
    this.#rows.add(row);
    if (this.#rows.bytes() >= this.#batchBytes) this.#flush();
  }

  /** Like `add` for each row of a batch. */
  addAll(rows: readonly unknown[]): void {
    if (this.#rows.addAll === undefined) for (const row of rows) this.add(row);
    else this.#rows.addAll(rows);
    if (this.#rows.bytes() >= this.#batchBytes) this.#flush();
  }

  addStored(rows: Rows, index: number): void {
    this.#rows.addStored(rows, index);
    if (this.#rows.bytes() >= this.#batchBytes) this.#flush();
  }

  finish(): void {
    this.#flush();
    this.#writer.finish?.();
    this.#close();
  }

  #flush(): void {
    if (this.#rows.length() > 0) this.#writer.write(this.#rows.stored());
    this.#rows.clear();
  }
}

/** Returns a file that is kept in memory. `bytes` is the size of the batches that have been encoded so far. */
export function encodeInMemory<Rows>(format: FormatWriter<Rows>) {
  const chunks: Uint8Array[] = [];
  let size = 0;
  const write = (bytes: Uint8Array) => {
    chunks.push(new Uint8Array(bytes));
    size += bytes.length;
  };
  const file = new PartFile(format, { create: () => ({ name: "", write, close() {} }) });
  return {
    add: (row: unknown) => file.add(row),
    bytes: () => size,
    finish(): Uint8Array {
      file.finish();
      return new Uint8Array(Buffer.concat(chunks));
    },
  };
}

interface WaitingRows {
  /** The positions of the directory's rows among all waiting rows. */
  indexes: number[];
  /** The locations in the spill file of the rows that came before those. */
  readonly spilled: { readonly start: number; readonly length: number; readonly rowCount: number }[];
}

const noWaitingRows = (): WaitingRows => ({ indexes: [], spilled: [] });

/** Groups rows by directory, and writes one file per directory when all rows have been added. */
export class PartitionedFiles<Rows> {
  readonly #format: FormatWriter<Rows>;
  readonly #output: TaskOutput;
  readonly #directoryOf: (row: unknown) => string;
  readonly #bytesMax = withinSlotMemory(WAITING_BYTES_MAX);
  readonly #byDirectory = new Map<string, WaitingRows>();
  readonly #waiting: RowBuffer<Rows>;
  /** The rows of one directory, while they are spilled or written. */
  readonly #selected: RowBuffer<Rows>;
  #spillFile: number | undefined;
  #spilledBytes = 0;

  constructor(format: FormatWriter<Rows>, output: TaskOutput, directoryOf: (row: unknown) => string) {
    this.#format = format;
    this.#output = output;
    this.#directoryOf = directoryOf;
    this.#waiting = format.createBuffer();
    this.#selected = format.createBuffer();
  }

  /** Throws INVALID_DATA if the row cannot be stored. */
  add(row: unknown): void {
    this.#place(row, this.#waiting.length());
    this.#waiting.add(row);
    this.#spillIfFull();
  }

  /** Like `add` for each row of a batch. */
  addAll(rows: readonly unknown[]): void {
    const waiting = this.#waiting;
    if (waiting.addAll === undefined) {
      for (const row of rows) this.add(row);
    } else {
      for (const [at, row] of rows.entries()) this.#place(row, waiting.length() + at);
      waiting.addAll(rows);
      this.#spillIfFull();
    }
  }

  #place(row: unknown, index: number): void {
    this.#byDirectory.getOrInsertComputed(this.#directoryOf(row), noWaitingRows).indexes.push(index);
  }

  #spillIfFull(): void {
    if (this.#waiting.bytes() + this.#waiting.length() * INDEX_BYTES >= this.#bytesMax) this.#spill();
  }

  finish(): void {
    const rows = this.#waiting.stored();
    for (const [directory, { indexes, spilled }] of this.#byDirectory) {
      const file = new PartFile(this.#format, this.#output, directory, this.#selected);
      for (const { start, length, rowCount } of spilled) {
        runningTask().signal.throwIfAborted();
        const bytes = new Uint8Array(length);
        readSync(this.#spillFile as number, bytes, 0, length, start);
        const earlier = deserialize(bytes) as Rows;
        for (let index = 0; index < rowCount; index++) file.addStored(earlier, index);
      }
      for (const index of indexes) file.addStored(rows, index);
      file.finish();
      this.#byDirectory.delete(directory);
    }
  }

  #spill(): void {
    const rows = this.#waiting.stored();
    for (const waiting of this.#byDirectory.values()) {
      if (waiting.indexes.length === 0) continue;
      for (const index of waiting.indexes) this.#selected.addStored(rows, index);
      const bytes = serialize(this.#selected.stored());
      this.#selected.clear();
      this.#appendToSpillFile(bytes);
      waiting.spilled.push({ start: this.#spilledBytes, length: bytes.length, rowCount: waiting.indexes.length });
      waiting.indexes = [];
      this.#spilledBytes += bytes.length;
    }
    this.#waiting.clear();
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
