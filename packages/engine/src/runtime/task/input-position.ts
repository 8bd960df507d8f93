import { VolleyError } from "../../lib/errors.js";
import { runningTaskIo } from "./task-context.js";

/** Where a row is in its file. A reader leaves out the columns that no function reads, so the row alone may not identify it. */
export interface InputPosition {
  readonly path: string;
  /**
   * A byte offset in the decompressed text, or the index of a row. Both start at 0. A `localByte` is an offset in the stored bytes
   * of a file on this host, so its line can be counted.
   */
  readonly unit: "byte" | "localByte" | "row";
  readonly offset: number;
}

const LF = 10;
const CR = 13;

/** Names the position by its line, if that can be counted. That reads the file, so call it only for the error that ends a task. */
export function describePosition(position: InputPosition): string {
  const line = position.unit === "localByte" ? lineOfByte(position.path, position.offset) : undefined;
  return line === undefined ? describeOffset(position) : `line ${line}`;
}

export function describeOffset({ unit, offset }: InputPosition): string {
  return `${unit === "row" ? "row" : "byte"} ${offset}`;
}

/** In a task, returns the number of the line that has a byte of a local file, from 1. Returns undefined if it cannot be read. */
export function lineOfByte(path: string, offset: number): number | undefined {
  const io = runningTaskIo();
  const length = offset + 1;
  let line = 1;
  let position = 0;
  let previous = 0;
  try {
    for (const chunk of io?.readFile({ path, start: 0, length, fileLength: length, reusesBuffer: true }) ?? []) {
      io?.checkCancelled();
      // A line begins after LF, and after a CR that no LF follows.
      for (let at = 0, end = Math.min(chunk.length, length - position); at < end; at++) {
        const byte = chunk[at]!;
        if (previous === LF || (previous === CR && byte !== LF)) line++;
        previous = byte;
      }
      position += chunk.length;
      if (position >= length) return line;
    }
  } catch (error) {
    // The error at the record matters more than a file that has gone since.
    if (!VolleyError.is(error) || error.code === "CANCELLED") throw error;
  }
  return undefined;
}
