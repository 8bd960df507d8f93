/** Typed arrays for who never asks for their memory: each row has elements of its own, but those of many rows lie in one buffer. */

import type { ArrayOf } from "../columnar/plan-binary.js";
import { VectorScratch } from "./vector-scratch.js";

/** Small enough to stay in a core's cache. */
const BUFFER_BYTES = 32 << 10;

export class VectorViews extends VectorScratch {
  #buffer = new ArrayBuffer(0);
  #at = BUFFER_BYTES;

  constructor() {
    super(false);
  }

  override get isOnlyRead(): boolean {
    return true;
  }

  override fresh(made: ArrayOf<Float64Array>, length: number): Float64Array {
    const bytes = Math.ceil((length * made.BYTES_PER_ELEMENT) / 8) * 8;
    if (bytes === 0 || bytes > BUFFER_BYTES / 2) return new made(length);
    if (this.#at + bytes > BUFFER_BYTES) {
      this.#buffer = new ArrayBuffer(BUFFER_BYTES);
      this.#at = 0;
    }
    this.#at += bytes;
    return new made(this.#buffer, this.#at - bytes, length);
  }
}
