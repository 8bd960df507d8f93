/** Holds the start of a slot's line for a moment, so that a line that is written in pieces stays whole, and dots still appear. */

import type { OutputChunk } from "@volley/engine/wire/executor-config.js";

const HOLD_MS = 100;

export class UnfinishedLines {
  readonly #write: (chunk: OutputChunk) => void;
  readonly #streamToHeld = new Map<OutputChunk["stream"], { latin1: string; readonly timer: NodeJS.Timeout }>();

  constructor(write: (chunk: OutputChunk) => void) {
    this.#write = write;
  }

  add({ stream, latin1 }: OutputChunk): void {
    const held = this.#streamToHeld.get(stream);
    if (held !== undefined) {
      held.latin1 += latin1;
      return;
    }
    const timer = setTimeout(() => this.#write(this.endWith({ stream, latin1: "" })), HOLD_MS).unref();
    this.#streamToHeld.set(stream, { latin1, timer });
  }

  /** Returns the chunk with what is held of its line. */
  endWith({ stream, latin1 }: OutputChunk): OutputChunk {
    const held = this.#streamToHeld.get(stream);
    this.#streamToHeld.delete(stream);
    clearTimeout(held?.timer);
    return { stream, latin1: (held?.latin1 ?? "") + latin1 };
  }
}
