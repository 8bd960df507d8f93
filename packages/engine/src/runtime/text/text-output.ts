/** Rows as lines of an output file. */

import { attemptOutputName } from "../files/output-name.js";
import type { OutputFile, TaskIo } from "../task/task-io.js";
import { formatRow } from "./format-row.js";

/** The number of characters to buffer before encoding and writing them. */
const CHUNK_CHARACTERS = 64 * 1024;

export class TextOutput {
  readonly #name: string;
  readonly #file: OutputFile;
  #lines = "";
  #rows = 0;

  constructor(io: TaskIo, directory: string, codec: "gzip" | undefined) {
    const name = `${partName(io.partition)}${codec === "gzip" ? ".gz" : ""}`;
    this.#name = attemptOutputName(name, io.taskId);
    this.#file = io.createOutput(directory, name, codec);
  }

  push(row: unknown): void {
    this.#rows++;
    this.#lines += `${formatRow(row)}\n`;
    if (this.#lines.length >= CHUNK_CHARACTERS) this.#flush();
  }

  #flush(): void {
    // A lone surrogate has no UTF-8 form; it becomes the replacement character, as everywhere.
    if (this.#lines !== "") this.#file.write(new TextEncoder().encode(this.#lines));
    this.#lines = "";
  }

  /** Returns `[file name, bytes, crc32, rows]`. The name is the temporary one, which tells the driver the attempt. */
  finish(): [string, number, number, number] {
    this.#flush();
    const { bytes, crc32 } = this.#file.close();
    return [this.#name, bytes, crc32, this.#rows];
  }
}

/** `part-00000`: Hadoop's names, five digits or more. */
export function partName(partition: number): string {
  return `part-${String(partition).padStart(5, "0")}`;
}
