/** A task's access to the files and directories that the driver has handed out. All calls are synchronous. */

import { assert } from "@volley/engine/lib/assert.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { systemPath } from "@volley/engine/lib/files/file-names.js";
import { countedChunks } from "@volley/engine/runtime/files/counted-chunks.js";
import { type DirectoryHandle, type InputFile, lengthInFile } from "@volley/engine/runtime/files/stored-files.js";
import { runningTaskIo } from "@volley/engine/runtime/task/task-context.js";
import type { FileSplit, TaskIo } from "@volley/engine/runtime/task/task-io.js";
import { type TextDecoding, toUtf8 } from "@volley/engine/runtime/text/open-text.js";
import { readLines } from "@volley/engine/runtime/text/text-lines.js";
import type { FileRange } from "./csv-boundaries.js";

/** The options of `readFile`. */
export interface ReadFileOptions {
  /** The offset of the first byte. It must be 0, the default, for a compressed file. */
  readonly start?: number | undefined;
  /**
   * How many bytes the caller expects to need. Remote files are fetched ahead only this far, and on demand after that.
   * It does not end the iteration.
   */
  readonly expectedLength?: number | undefined;
  /** @internal Allows each chunk to overwrite the one before it. */
  readonly reusesBuffer?: boolean | undefined;
}

/**
 * Reads a listed file from `start` to its end, decompressed, in chunks of about 1 MiB. Stop iterating when you have read
 * enough. Chunks stay valid, but may be in shared memory and must not be modified.
 *
 * @throws FILE_UNREADABLE if the file has changed since it was listed
 * @throws FILE_DAMAGED if compressed data is invalid or truncated
 * @example createSource(vc, files, function* (file) { for (const chunk of readFile(file)) yield chunk.length; })
 */
export function readFile(file: InputFile, options: ReadFileOptions = {}): Generator<Uint8Array> {
  const { start = 0, expectedLength } = options;
  if ((file.codec ?? file.encoding) !== undefined && start !== 0)
    throw new VolleyError(
      "INVALID_ARGUMENT",
      `${file.path} is compressed or transcoded, so it can only be read from its start`,
    );
  const length = lengthInFile(file, start, expectedLength ?? file.size);
  // Decoders keep the chunks that they have not finished.
  const reusesBuffer = options.reusesBuffer === true && (file.codec ?? file.encoding) === undefined;
  const chunks = countedChunks(taskIo("readFile"), {
    ...splitOf(file, start, length),
    codec: file.codec,
    reusesBuffer,
  });
  return file.encoding === undefined ? chunks : toUtf8(chunks, file.path, { encoding: file.encoding });
}

/**
 * Reads stored bytes of a listed file, without decompression, into an ArrayBuffer of their own. The result is shorter
 * than `length` only if the file ends first.
 *
 * @throws FILE_UNREADABLE if the file has changed since it was listed
 * @example const footer = readFileRange(file, file.size - 8, 8)
 */
export function readFileRange(file: InputFile, start: number, length: number): Uint8Array {
  const io = taskIo("readFileRange");
  const bytes = new Uint8Array(lengthInFile(file, start, length));
  if (bytes.length === 0) return bytes;
  const chunkBytes = Math.min(bytes.length, 1 << 20);
  let filled = 0;
  for (const chunk of countedChunks(io, { ...splitOf(file, start, bytes.length), chunkBytes })) {
    bytes.set(chunk.subarray(0, bytes.length - filled), filled);
    filled += chunk.length;
    if (filled >= bytes.length) return bytes;
  }
  throw new VolleyError("FILE_DAMAGED", `${file.path} ended after ${start + filled} of its ${file.size} bytes`);
}

/**
 * Returns the path at which a native library can open a listed file in place. Returns undefined if the file is remote,
 * compressed, not on this host, or has changed since it was listed. Call it again after reading, to detect a change.
 *
 * @example const path = localPathOf(file)
 */
export function localPathOf(file: InputFile): string | undefined {
  return isPlainAndLocal(file, false) ? file.path : undefined;
}

/** @internal Whether this host can count the lines of a listed file in its stored bytes. */
export function hasLocalLines(file: InputFile): boolean {
  return isPlainAndLocal(file, true);
}

function isPlainAndLocal(file: InputFile, mayBeLonger: boolean): boolean {
  const isPlain = file.codec === undefined && file.encoding === undefined && typeof systemPath(file.path) === "string";
  return isPlain && taskIo("localPathOf").hasLocalFile?.(splitOf(file, 0, file.size), mayBeLonger) === true;
}

/**
 * Reads a whole object of a directory, or returns undefined if it does not exist.
 *
 * @example const state = readObject(directory.handle, `state/${partition}`)
 */
export function readObject(directory: DirectoryHandle, name: string): Uint8Array | undefined {
  const io = taskIo("readObject");
  assert(io.readObject !== undefined, "the host stores objects");
  return io.readObject(directory, name);
}

/**
 * Creates or replaces an object of a directory, atomically and durably. The write takes effect even if the attempt is
 * not accepted, so either make all attempts write the same bytes, or use a unique name and return it to the driver.
 *
 * @throws OUTPUT_FAILED
 * @example writeObject(directory.handle, `state/${partition}`, serialize(state))
 */
export function writeObject(directory: DirectoryHandle, name: string, bytes: Uint8Array): void {
  const io = taskIo("writeObject");
  assert(io.writeObject !== undefined, "the host stores objects");
  io.writeObject(directory, name, bytes);
}

/** @internal Reads the lines of a range from `splitFiles`, as `textFile` does. */
export function* readFileLines({ file, start, length }: FileRange, decoding?: TextDecoding): Generator<string> {
  // A split owns the lines that begin after its first byte, so the first one starts at the line break before it.
  const shift = start > 0 && start === file.firstByte ? 1 : 0;
  // A split at offset 0 also owns the line there.
  let skipsLine = start === 1 && shift === 1;
  const split = { ...splitOf(file, start - shift, length + shift), codec: file.codec };
  for (const lines of readLines(taskIo("readFileLines"), [split], decoding)) {
    yield* skipsLine ? lines.slice(1) : lines;
    skipsLine &&= lines.length === 0;
  }
}

function splitOf(file: InputFile, start: number, length: number): FileSplit {
  const { path, url, size, version, isSequential, copy, signature, credentialsId, compressed } = file;
  return {
    path,
    url,
    start,
    length,
    fileLength: size,
    version,
    isSequential,
    copy,
    signature,
    credentialsId,
    compressed,
  };
}

function taskIo(caller: string): TaskIo {
  const io = runningTaskIo();
  if (io !== undefined) return io;
  throw new VolleyError("INVALID_ARGUMENT", `${caller} works only in a task. On the driver, use fileSystem(context)`);
}
