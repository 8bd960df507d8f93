/**
 * The last line of the terminal, which gives way to everything else that the process prints. All contexts of a process
 * share it, as they share the terminal.
 */

import { stripVTControlCharacters } from "node:util";
import { writeStderr } from "./write-stderr.js";

export const CLEAR = "\r\x1b[K";
/** A name can have wide characters, and a line that has wrapped could not be cleared. */
const WRAP_OFF = "\x1b[?7l";
const WRAP_ON = "\x1b[?7h";
/** Enough of a write to find its last character before any color codes. */
const TAIL_LENGTH = 256;

class StatusLine {
  #users = 0;
  #restores: (() => void)[] = [];
  #isShown = false;
  #isDrawing = false;
  /** Whether the program has printed part of a line, such as a prompt, which drawing would erase. */
  #isLineOpen = false;

  /** Leaves room for the `^C` that the terminal echoes, which would otherwise wrap the line. */
  get columns(): number {
    const { columns } = process.stderr;
    return columns > 2 ? columns - 2 : columns;
  }

  /** Watches the streams that are terminals, until `release` has been called as often as this. */
  acquire(): void {
    this.#users++;
    if (this.#users > 1 || !process.stderr.isTTY) return;
    this.#restores = [process.stdout, process.stderr].filter(({ isTTY }) => isTTY).map((stream) => this.#watch(stream));
    // Node prints an uncaught error without using the streams.
    process.on("exit", this.#clear);
  }

  release(): void {
    this.#users--;
    if (this.#users > 0) return;
    for (const restore of this.#restores.splice(0)) restore();
    process.off("exit", this.#clear);
    this.#isLineOpen = false;
  }

  /** Replaces the line. `text` starts with `CLEAR`. */
  write(text: string): void {
    if (this.#isLineOpen) return;
    this.#isShown = text !== CLEAR;
    this.#isDrawing = true;
    try {
      writeStderr(this.#isShown && process.stderr.isTTY ? WRAP_OFF + text + WRAP_ON : text);
    } finally {
      this.#isDrawing = false;
    }
  }

  readonly #clear = (): void => {
    if (this.#isShown) this.write(CLEAR);
  };

  #watch(stream: NodeJS.WriteStream): () => void {
    const original = stream.write;
    const write = (...args: unknown[]): boolean => {
      if (!this.#isDrawing) this.#beforePrinting(args[0]);
      return Reflect.apply(original, stream, args);
    };
    stream.write = write;
    return () => {
      // Another library may have wrapped the method since.
      if (stream.write === write) stream.write = original;
    };
  }

  #beforePrinting(chunk: unknown): void {
    this.#clear();
    const text = chunk instanceof Uint8Array ? Buffer.from(chunk.subarray(-TAIL_LENGTH)).toString() : String(chunk);
    const tail = stripVTControlCharacters(text.slice(-TAIL_LENGTH));
    if (tail !== "") this.#isLineOpen = !tail.endsWith("\n");
  }
}

export const statusLine = new StatusLine();
