/** Console output of user code in a slot. */

import { writeSync } from "node:fs";
import { OutputLimiter } from "@volley/engine/lib/text/output-limiter.js";
import { copyWrites } from "../shared/copy-writes.js";

const RETRY_AFTER_MS = 1;
/** The characters that a slot may send to the driver at once. */
const FORWARDED_BURST = 256 << 10;

/**
 * On a cluster host, writes stdout and stderr directly to the file descriptors, so output is immediate and a slow reader applies
 * backpressure. By default, a worker's output goes through the main thread only when the worker is idle, so a long task
 * would print nothing, buffer everything in memory, and lose it if the slot were terminated.
 */
export function writeThrough(): void {
  replaceWrite(process.stdout, (bytes) => writeAll(1, bytes));
  replaceWrite(process.stderr, (bytes) => writeAll(2, bytes));
}

/** Also passes the output to `forward`, at a limited rate, so that a loop cannot flood the main thread with messages. */
export function forwardOutput(forward: (text: string) => void): void {
  const limiter = new OutputLimiter(FORWARDED_BURST);
  const now = performance.now.bind(performance);
  const copy = (text: string) => {
    const allowed = limiter.take(text, now());
    if (allowed !== "") forward(allowed);
  };
  copyWrites(process.stdout, copy);
  copyWrites(process.stderr, copy);
}

const sleep = new Int32Array(new SharedArrayBuffer(4));
const { wait } = Atomics;

function writeAll(descriptor: number, bytes: Uint8Array): void {
  let at = 0;
  while (at < bytes.byteLength) {
    try {
      at += writeSync(descriptor, bytes, at);
    } catch (error) {
      const code = (error as NodeJS.ErrnoException).code;
      // The reader has exited or the terminal was closed. Printing must not fail a task.
      if (code === "EPIPE" || code === "ECONNRESET" || code === "EIO" || code === "EBADF") return;
      if (code !== "EAGAIN") throw error;
      wait(sleep, 0, 0, RETRY_AFTER_MS);
    }
  }
}

/** Makes every write to the stream a synchronous call of `write`. */
export function replaceWrite(stream: NodeJS.WriteStream, write: (bytes: Buffer) => void): void {
  stream.write = ((chunk: string | Uint8Array, encoding?: unknown, done?: unknown): boolean => {
    write(
      typeof chunk === "string"
        ? Buffer.from(chunk, typeof encoding === "string" ? (encoding as BufferEncoding) : "utf8")
        : Buffer.from(chunk.buffer, chunk.byteOffset, chunk.byteLength),
    );
    const callback = typeof encoding === "function" ? encoding : done;
    if (typeof callback === "function") queueMicrotask(() => (callback as () => void)());
    return true;
  }) as typeof stream.write;
}
