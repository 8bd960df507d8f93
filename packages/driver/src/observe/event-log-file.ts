/** Writes the event log as a JSON Lines file, one event per line, named after the application id, and rotates it. */

import { closeSync, constants, createWriteStream, mkdirSync, openSync, type WriteStream, writeSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { finished } from "node:stream/promises";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { logName, partPath } from "./event-log-parts.js";
import type { VolleyEvent } from "./events.js";

/**
 * Maximum number of buffered characters. Further events are dropped and counted, so a full or slow disk never blocks a
 * job.
 */
const BUFFERED_CHARS_MAX = 64 << 20;
/** Lines are batched up to this size before they are written to the stream. */
const BATCH_CHARS = 64 << 10;

export interface Rotation {
  /** A file exceeds this size only if a single event does. */
  readonly fileBytesMax: number;
  /** At least 2, because the first file, which describes the application, is never deleted. */
  readonly filesMax: number;
}

const NO_ROTATION: Rotation = { fileBytesMax: Infinity, filesMax: Infinity };

export class EventLogFile {
  /** The path of the first part. */
  readonly path: string;
  readonly #rotation: Rotation;
  #stream: WriteStream;
  #part = 0;
  #partBytes = 0;
  /** Resolves when the earlier parts have been closed, and the expired ones deleted. */
  #rotated: Promise<void> = Promise.resolve();
  readonly #onDefect: (error: unknown) => void;
  /** Batches that were passed to a stream but may not have been written. `position` is a byte offset. */
  readonly #pending = new Set<{ readonly path: string; readonly position: number; readonly text: string }>();
  #batch: string[] = [];
  #batchChars = 0;
  #bufferedChars = 0;
  #failed = false;
  #timer: NodeJS.Timeout | undefined;
  /** The number of events that were not written. */
  dropped = 0;

  constructor(directory: string, applicationId: string, onDefect: (error: unknown) => void, rotation = NO_ROTATION) {
    this.#onDefect = onDefect;
    this.#rotation = rotation;
    try {
      mkdirSync(directory, { recursive: true });
    } catch (error) {
      throw new VolleyError("INVALID_OPTION", `cannot create the event log directory: ${(error as Error).message}`, {
        cause: error,
      });
    }
    this.path = join(directory, logName(applicationId));
    this.#stream = this.#open();
    process.on("exit", this.#flushAtExit);
  }

  /** The event log subscriber. Never blocks. */
  add(event: VolleyEvent): void {
    if (this.#failed || this.#bufferedChars > BUFFERED_CHARS_MAX) {
      this.dropped++;
      return;
    }
    const line = `${JSON.stringify(event)}\n`;
    const bytes = Buffer.byteLength(line);
    if (this.#partBytes > 0 && this.#partBytes + bytes > this.#rotation.fileBytesMax) this.#rotate();
    this.#partBytes += bytes;
    this.#batch.push(line);
    this.#batchChars += line.length;
    this.#bufferedChars += line.length;
    if (this.#batchChars >= BATCH_CHARS) this.#flush();
    else if (this.#timer === undefined) {
      this.#timer = setTimeout(() => this.#flush(), 200);
      this.#timer.unref();
    }
  }

  /** Flushes buffered events and closes the file. */
  async close(): Promise<void> {
    this.#flush();
    await Promise.all([this.#rotated, this.#end(this.#stream)]);
    process.off("exit", this.#flushAtExit);
  }

  /** Saves the last events of a script that dies. Writing at fixed positions makes it safe to repeat a stream's write. */
  readonly #flushAtExit = (): void => {
    this.#flush();
    if (this.#failed) return;
    try {
      for (const { path, position, text } of this.#pending) {
        const descriptor = openSync(path, constants.O_WRONLY | constants.O_CREAT, 0o600);
        writeSync(descriptor, text, position);
        closeSync(descriptor);
      }
    } catch (error) {
      this.#fail(error);
    }
  };

  #open(): WriteStream {
    const stream = createWriteStream(partPath(this.path, this.#part), { flags: "wx", mode: 0o600 });
    return stream.on("error", (error) => this.#fail(error));
  }

  #end(stream: WriteStream): Promise<void> {
    return finished(stream.end()).catch((error: unknown) => this.#fail(error));
  }

  #fail(error: unknown): void {
    if (!this.#failed) this.#onDefect(error);
    this.#failed = true;
  }

  #rotate(): void {
    this.#flush();
    const closed = Promise.all([this.#rotated, this.#end(this.#stream)]);
    this.#part++;
    this.#partBytes = 0;
    this.#stream = this.#open();
    const expired = this.#part - this.#rotation.filesMax + 1;
    this.#rotated = closed
      .then(() => (expired > 0 ? rm(partPath(this.path, expired), { force: true }) : undefined))
      .catch(this.#onDefect);
  }

  #flush(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    if (this.#batch.length === 0 || this.#failed) return;
    const text = this.#batch.join("");
    this.#batch = [];
    this.#batchChars = 0;
    const pending = {
      path: partPath(this.path, this.#part),
      position: this.#partBytes - Buffer.byteLength(text),
      text,
    };
    this.#pending.add(pending);
    this.#stream.write(text, () => {
      this.#pending.delete(pending);
      this.#bufferedChars -= text.length;
    });
  }
}
