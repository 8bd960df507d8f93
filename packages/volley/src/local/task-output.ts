/** Writes what the tasks of local executors print to the script's own stdout and stderr. */

import { isUtf8 } from "node:buffer";
import { Writable } from "node:stream";
import { writeIgnoringErrors } from "@volley/driver/observe/write-stderr.js";
import type { OutputChunk, Terminals } from "@volley/engine/wire/executor-config.js";

export function driverTerminals(): Terminals {
  const sizeOf = ({ isTTY, columns, rows }: NodeJS.WriteStream) => (isTTY ? { columns, rows } : undefined);
  return { stdout: sizeOf(process.stdout), stderr: sizeOf(process.stderr) };
}

/**
 * Resolves when the chunks have been written in their order, or when their reader has gone. A notebook's kernel replaces
 * `write` with a function that expects text and never calls back, so this waits only while the stream has a backlog.
 */
export async function writeTaskOutput(chunks: readonly OutputChunk[]): Promise<void> {
  for (const { stream, latin1 } of chunks) {
    const target = process[stream];
    const bytes = Buffer.from(latin1, "latin1");
    if (bytes.length > 0) writeIgnoringErrors(target, isUtf8(bytes) ? bytes.toString() : bytes);
    // The callback of an empty write follows those of all earlier ones.
    if (target.writableLength > 0)
      await new Promise((resolve) => Writable.prototype.write.call(target, "", "utf8", resolve));
  }
}
