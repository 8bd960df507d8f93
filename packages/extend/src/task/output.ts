/** The task side of `saveFiles`. */

import { assert } from "@volley/engine/lib/assert.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { attemptOutputName, committedName } from "@volley/engine/runtime/files/output-name.js";
import { type Batch, readBatchesAsync } from "@volley/engine/runtime/partitions/batch-functions.js";
import type { OutputFile, TaskIo } from "@volley/engine/runtime/task/task-io.js";
import type { TaskInput } from "@volley/engine/runtime/task/task-spec.js";
import type { TaskRuntime } from "@volley/engine/runtime/task-runtime.js";
import { partName } from "@volley/engine/runtime/text/text-output.js";

/** The options of `TaskOutput.create`. */
export interface OutputFileOptions {
  /** A subdirectory of the target, with `/` between its segments, such as "year=2026/country=fr". */
  readonly directory?: string | undefined;
  /** The end of the file's name, in lower case, such as ".snappy.parquet". */
  readonly extension?: string | undefined;
  /** Compresses the bytes, and appends ".gz" to the name. */
  readonly compression?: "gzip" | undefined;
}

/** Writes one output file sequentially. */
export interface OutputWriter {
  /** The file's final path, relative to the target. */
  readonly name: string;
  /** Appends bytes, which the caller may reuse afterwards. `rows` is added to the row count in `_SUCCESS`. */
  write(bytes: Uint8Array, rows?: number): void;
  /** @internal Takes over a finished file of `workDirectory` without copying it, instead of any `write`. */
  adopt?(path: string, rows: number): void;
  /** Flushes and closes the file. Files that are still open when the task's function returns are closed then. */
  close(): void;
}

/** Creates the files of one task attempt. They appear in the target only if the attempt is accepted. */
export interface TaskOutput {
  /** The index of the partition that is being written. */
  readonly partition: number;
  /**
   * Creates a file, named `part-00003` plus the extension. Further files of the task in the same directory are named
   * `part-00003.1`, `part-00003.2` and so on. An append adds a tag to the number, as in `part-00003-<tag>`.
   *
   * @throws INVALID_ARGUMENT for an invalid extension, or a directory that is not inside the target
   */
  create(options?: OutputFileOptions): OutputWriter;
  /** @internal Creates a directory for a native library to write to. Returns undefined if the target is not on this host. */
  workDirectory?(): string | undefined;
}

/** The function that writes one partition. */
export type WritePartition<T, R> = (
  batches: AsyncIterable<Batch<T>>,
  output: TaskOutput,
  prepared: unknown,
) => R | PromiseLike<R>;

/** The single row that a task returns. */
export interface WrittenPartition<R> {
  readonly result: R;
  /** One `[temporary name, bytes, crc32, rows, final name]` per file, as the commit protocol expects. */
  readonly files: readonly (readonly [string, number, number, number, string])[];
}

export async function writePartition(
  t: TaskRuntime,
  write: WritePartition<unknown, unknown>,
  parts: readonly TaskInput[],
  jobDirectory: string,
  prepared: unknown,
): Promise<WrittenPartition<unknown>> {
  const output = new AttemptFiles(t.io, jobDirectory);
  const batches = readBatchesAsync(t, parts);
  try {
    const result = await write(batches, output, prepared);
    return { result, files: output.writers.map((writer) => writer.finish()) };
  } finally {
    await batches.return();
  }
}

class AttemptFiles implements TaskOutput {
  readonly partition: number;
  readonly writers: FileWriter[] = [];
  readonly #io: TaskIo;
  readonly #jobDirectory: string;
  readonly #countByDirectory = new Map<string, number>();

  constructor(io: TaskIo, jobDirectory: string) {
    this.partition = io.partition;
    this.#io = io;
    this.#jobDirectory = jobDirectory;
  }

  workDirectory(): string | undefined {
    return this.#io.outputWorkDirectory?.(this.#jobDirectory);
  }

  create({ directory = "", extension = "", compression }: OutputFileOptions = {}): OutputWriter {
    if (!/^(\.[a-z][a-z0-9]*)*$/.test(extension))
      throw new VolleyError("INVALID_ARGUMENT", `"${extension}" is not a file extension such as ".csv"`);
    if (directory !== "" && !directory.split("/").every(isDirectoryName)) {
      throw new VolleyError(
        "INVALID_ARGUMENT",
        `"${directory}" is not a valid output directory. It must be relative, and its segments must not be empty, ` +
          `contain a backslash, start with "." or "part-", or be "_SUCCESS" or "_temporary"`,
      );
    }
    const count = this.#countByDirectory.get(directory) ?? 0;
    this.#countByDirectory.set(directory, count + 1);
    const part = partName(this.partition);
    const base = `${part}${count === 0 ? "" : `.${count}`}${extension}${compression === "gzip" ? ".gz" : ""}`;
    // Attempts write to one flat directory. Only the commit creates subdirectories, so a failed attempt leaves none.
    const temporary = `${part}.${this.writers.length}`;
    const name = directory === "" ? base : `${directory}/${base}`;
    const writer = new FileWriter(
      committedName(this.#jobDirectory, name),
      attemptOutputName(temporary, this.#io.taskId),
      this.#io.createOutput(this.#jobDirectory, temporary, compression, name),
    );
    this.writers.push(writer);
    return writer;
  }
}

function isDirectoryName(segment: string): boolean {
  return !/^($|\.|part-\d|_SUCCESS$|_temporary$)|[\\\0]/.test(segment);
}

class FileWriter implements OutputWriter {
  readonly name: string;
  readonly #temporaryName: string;
  readonly #file: OutputFile;
  #rows = 0;
  #closed: ReturnType<OutputFile["close"]> | undefined;

  constructor(name: string, temporaryName: string, file: OutputFile) {
    this.name = name;
    this.#temporaryName = temporaryName;
    this.#file = file;
  }

  write(bytes: Uint8Array, rows = 0): void {
    if (this.#closed !== undefined) throw new VolleyError("INVALID_ARGUMENT", `${this.name} is already closed`);
    // A plain view, because the gzip writer retains `bytes.slice()`, which would not copy a Buffer.
    this.#file.write(new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.byteLength));
    this.#rows += rows;
  }

  adopt(path: string, rows: number): void {
    assert(this.#file.adopt !== undefined, "a host with a work directory adopts files");
    this.#file.adopt(path);
    this.#rows = rows;
  }

  close(): void {
    this.finish();
  }

  finish(): WrittenPartition<unknown>["files"][number] {
    this.#closed ??= this.#file.close();
    return [this.#temporaryName, this.#closed.bytes, this.#closed.crc32, this.#rows, this.name];
  }
}
