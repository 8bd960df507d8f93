/** Looks at the first bytes of a file that is then read in full, without requesting them twice. */
export class ChunkHead {
  readonly #source: Iterator<Uint8Array>;
  #head: Buffer = Buffer.alloc(0);
  #hasEnded = false;

  /** A chunk may overwrite the one before it. */
  constructor(chunks: Iterable<Uint8Array>) {
    this.#source = chunks[Symbol.iterator]();
  }

  /** Returns the first `length` bytes, or fewer if there are no more. They are valid until the next call of any method. */
  first(length: number): Buffer {
    const pieces: Uint8Array[] = [];
    let last: Uint8Array = this.#head;
    for (let total = last.length; total < length && !this.#hasEnded; total += last.length) {
      if (last.length > 0) pieces.push(Buffer.from(last));
      const next = this.#source.next();
      this.#hasEnded = next.done === true;
      last = next.done === true ? new Uint8Array(0) : next.value;
    }
    this.#head =
      pieces.length > 0 ? Buffer.concat([...pieces, last]) : Buffer.from(last.buffer, last.byteOffset, last.length);
    return this.#head.subarray(0, length);
  }

  /** Yields all bytes from an offset, and closes the source. Call it once, and call `first` only before it. */
  *chunks(start = 0): Generator<Uint8Array> {
    try {
      this.first(start);
      yield this.#head.subarray(start);
      this.#head = Buffer.alloc(0);
      for (let next = this.#source.next(); next.done !== true; next = this.#source.next()) yield next.value;
    } finally {
      this.close();
    }
  }

  close(): void {
    this.#source.return?.();
  }
}
