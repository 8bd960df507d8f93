/** Writes what the tasks of local executors print to the script's own stdout and stderr. */

import { writeIgnoringErrors } from "@volley/driver/observe/write-stderr.js";
import type { OutputChunk, Terminals } from "@volley/engine/wire/executor-config.js";

export function driverTerminals(): Terminals {
  const sizeOf = ({ isTTY, columns, rows }: NodeJS.WriteStream) => (isTTY ? { columns, rows } : undefined);
  return { stdout: sizeOf(process.stdout), stderr: sizeOf(process.stderr) };
}

/** Resolves when the chunks have been written in their order, or when their reader has gone. */
export async function writeTaskOutput(chunks: readonly OutputChunk[]): Promise<void> {
  for (const { stream, latin1 } of chunks) {
    await new Promise<void>((resolve) => writeIgnoringErrors(process[stream], Buffer.from(latin1, "latin1"), resolve));
  }
}
