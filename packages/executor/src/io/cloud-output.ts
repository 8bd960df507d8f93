/**
 * The slot's side of writing an output file to a cloud store. Each part is collected in a local file, so that a task can have many
 * outputs open without holding a part of each in memory. The main thread uploads the parts.
 */

import { join } from "node:path";
import type { SlotChannel } from "../shared/slot-channel.js";
import { LocalDestination, type OutputDestination } from "./output-file.js";

/** S3 needs at least 5 MiB in every part but the last. */
const PART_BYTES = 8 << 20;
/** S3 allows 10,000 parts, so they grow by PART_BYTES after each this many. That is enough for 430 GiB. */
const PARTS_PER_SIZE = 1000;

export interface CloudOutputNames {
  /** The job's directory. */
  readonly directory: string;
  /** The attempt's name for the file, in that directory. */
  readonly file: string;
  /** The file's path in the target. */
  readonly name: string;
}

export class CloudDestination implements OutputDestination {
  readonly #channel: SlotChannel;
  readonly #names: CloudOutputNames;
  readonly #scratch: string;
  #partNumber = 1;
  #partBytes = 0;
  #part: LocalDestination;

  /** `scratch` is a directory that is removed when the task ends. */
  constructor(channel: SlotChannel, names: CloudOutputNames, scratch: string) {
    this.#channel = channel;
    this.#names = names;
    this.#scratch = scratch;
    this.#part = this.#createPart();
  }

  write(bytes: Uint8Array): void {
    for (let rest = bytes; rest.length > 0;) {
      const room = PART_BYTES * Math.ceil(this.#partNumber / PARTS_PER_SIZE) - this.#partBytes;
      if (room === 0) this.#startNextPart();
      const piece = rest.subarray(0, room);
      this.#part.write(piece);
      this.#partBytes += piece.length;
      rest = rest.subarray(piece.length);
    }
  }

  close(): void {
    this.#upload(true);
  }

  /** The main thread aborts an unfinished upload when the task ends. */
  abort(): void {
    this.#part.abort();
  }

  #startNextPart(): void {
    this.#upload(false);
    this.#partNumber++;
    this.#partBytes = 0;
    this.#part = this.#createPart();
  }

  #createPart(): LocalDestination {
    return new LocalDestination(join(this.#scratch, `${this.#names.file}.upload-${this.#partNumber}`), false);
  }

  #upload(isLast: boolean): void {
    this.#part.close();
    this.#channel.ask({ op: "uploadPart", ...this.#names, partPath: this.#part.path, isLast });
  }
}
