/** Results of at least this size are decoded while other results are still outstanding. */
const EARLY_BYTES_MIN = 64 << 10;

/**
 * Collects result rows while a job runs. Large results are decoded one at a time, each after pending event loop work
 * such as launching the next tasks. Decoding therefore overlaps with execution, and a large result is not held in
 * memory entirely as both blocks and rows.
 */
export class ResultDecoder {
  readonly #decode: (block: Uint8Array) => readonly unknown[];
  readonly #blocks = new Map<number, Uint8Array>();
  readonly #rows = new Map<number, readonly unknown[]>();
  readonly #early: number[] = [];

  constructor(decode: (block: Uint8Array) => readonly unknown[]) {
    this.#decode = decode;
  }

  /** Adds a partition's result, replacing any earlier result for that partition. */
  add(partition: number, block: Uint8Array): void {
    this.#rows.delete(partition);
    this.#blocks.set(partition, block);
    if (block.byteLength >= EARLY_BYTES_MIN && this.#early.push(partition) === 1) setImmediate(() => this.#next());
  }

  /** Removes and returns a partition's rows. Throws if decoding fails. */
  take(partition: number): readonly unknown[] {
    const rows = this.#rows.get(partition) ?? this.#decode(this.#blocks.get(partition) as Uint8Array);
    this.#rows.delete(partition);
    this.#blocks.delete(partition);
    return rows;
  }

  #next(): void {
    const partition = this.#early[0]!;
    const block = this.#blocks.get(partition);
    try {
      if (block !== undefined) this.#rows.set(partition, this.#decode(block));
      this.#blocks.delete(partition);
    } catch {
      // `take` decodes the block again and throws the error to its caller.
    }
    this.#early.shift();
    if (this.#early.length > 0) setImmediate(() => this.#next());
  }
}
