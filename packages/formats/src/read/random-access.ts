/** Reads arbitrary byte ranges of a Parquet or Arrow file. */

import { closeSync, openSync, readSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { TaskContext, VolleyError } from "volley";
import { type FileRange, type InputFile, readFile, readFileRange } from "volley/extend";

/** Smaller files are fetched with one request. */
const WHOLE_FILE_BYTES_MAX = 1 << 20;

export interface RandomAccess {
  readonly path: string;
  readonly size: number;
  /** Throws FILE_DAMAGED if the bytes are not within the file. */
  read(start: number, length: number): Uint8Array;
  close(): void;
}

let scratchFileCount = 0;

/** A file that is compressed as a whole, or whose server has no ranges, is first copied to a scratch file. */
export function openRandomAccess(file: InputFile): RandomAccess {
  if (file.codec !== undefined || file.isSequential === true) return openScratchCopy(file);
  if (file.size > WHOLE_FILE_BYTES_MAX) return checked(file, (start, length) => readFileRange(file, start, length));
  const bytes = readFileRange(file, 0, file.size);
  return checked(file, (start, length) => bytes.slice(start, start + length));
}

/** Whether a row group or record batch at this offset belongs to the range. */
export function isInRange({ file, start, length }: FileRange, offset: number): boolean {
  return offset >= start && (offset < start + length || start + length === file.size);
}

function openScratchCopy(file: InputFile): RandomAccess {
  const copy = join((TaskContext.get() as TaskContext).scratchDirectory(), `input-${scratchFileCount++}`);
  const descriptor = openSync(copy, "w+");
  const close = () => {
    closeSync(descriptor);
    rmSync(copy);
  };
  let size = 0;
  try {
    for (const chunk of readFile(file)) {
      writeFileSync(descriptor, chunk);
      size += chunk.length;
    }
  } catch (error) {
    close();
    throw error;
  }
  const read = (start: number, length: number) => {
    const bytes = new Uint8Array(length);
    readSync(descriptor, bytes, 0, length, start);
    return bytes;
  };
  return { ...checked({ path: file.path, size }, read), close };
}

function checked({ path, size }: Pick<InputFile, "path" | "size">, read: RandomAccess["read"]): RandomAccess {
  return {
    path,
    size,
    read(start, length) {
      if (start >= 0 && length >= 0 && start + length <= size) return read(start, length);
      throw damagedFile(path, `it has ${size} bytes, but refers to ${length} bytes at offset ${start}`);
    },
    close() {},
  };
}

export function damagedFile(path: string, problem: string, cause?: unknown): VolleyError {
  return new VolleyError("FILE_DAMAGED", `${path} is damaged or truncated: ${problem}`, { cause, details: { path } });
}

export function unsupportedFile(path: string, problem: string, cause?: unknown): VolleyError {
  return new VolleyError("FILE_UNSUPPORTED", `cannot read ${path}: ${problem}`, { cause, details: { path } });
}

/** Runs a step of a decoding library, and converts its errors to FILE_DAMAGED or FILE_UNSUPPORTED. */
export function decoding<T>(path: string, step: () => T): T {
  try {
    return step();
  } catch (cause) {
    throw decodingError(path, cause);
  }
}

export function decodingError(path: string, cause: unknown): VolleyError {
  if (VolleyError.is(cause)) return cause;
  const message = cause instanceof Error ? cause.message : String(cause);
  return (/unsupported|not supported|unrecognized type/i.test(message) ? unsupportedFile : damagedFile)(
    path,
    message,
    cause,
  );
}

export function hasMagic(bytes: Uint8Array, magic: string): boolean {
  return Buffer.from(bytes).toString("latin1") === magic;
}
