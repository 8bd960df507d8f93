/**
 * Writes the event log to an object store, under the same names as on a disk. An object cannot be appended to, so the
 * parts are small, and the last one is uploaded again as it grows.
 */

import { absolutePath, joinPath } from "@volley/storage/listing/input-paths.js";
import type { Rotation } from "./event-log-file.js";
import { logName, partPath } from "./event-log-parts.js";
import type { VolleyEvent } from "./events.js";
import type { Uploader } from "./uploader.js";

const PART_BYTES_MAX = 1 << 20;

export class EventLogObjects {
  /** The URL of the first part. */
  readonly path: string;
  readonly #uploader: Uploader;
  readonly #partBytesMax: number;
  /** Chosen to keep as many bytes as the rotation of files does. */
  readonly #partsMax: number;
  #part = 0;
  #lines: string[] = [];
  #bytes = 0;

  constructor(directory: string, applicationId: string, uploader: Uploader, { fileBytesMax, filesMax }: Rotation) {
    this.path = joinPath(absolutePath(directory), logName(applicationId));
    this.#uploader = uploader;
    this.#partBytesMax = Math.min(PART_BYTES_MAX, fileBytesMax);
    this.#partsMax = Math.floor((filesMax * fileBytesMax) / this.#partBytesMax);
  }

  /** Rejects with INVALID_OPTION if the log cannot be written. */
  create(): Promise<void> {
    return this.#uploader.create("eventLogDir", this.path, new Uint8Array(0));
  }

  /** The event log subscriber. Never blocks. */
  add(event: VolleyEvent): void {
    const line = `${JSON.stringify(event)}\n`;
    const bytes = Buffer.byteLength(line);
    if (this.#bytes > 0 && this.#bytes + bytes > this.#partBytesMax) this.#rotate();
    const lines = this.#lines;
    lines.push(line);
    this.#bytes += bytes;
    this.#uploader.update(partPath(this.path, this.#part), () => Buffer.from(lines.join("")));
  }

  #rotate(): void {
    this.#part++;
    this.#lines = [];
    this.#bytes = 0;
    const expired = this.#part - this.#partsMax + 1;
    if (expired > 0) this.#uploader.update(partPath(this.path, expired), () => undefined);
  }
}
