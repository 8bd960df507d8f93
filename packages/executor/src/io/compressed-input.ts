/** The compressed bytes of a file, consumed one stream after another. */

const ZSTD_MAGIC = 0xfd2fb528;
/** The low four bits of a skippable frame's magic number are arbitrary. */
const ZSTD_SKIPPABLE_MAGIC = 0x184d2a50;
const ZSTD_RLE_BLOCK = 1;

/** The input does not have the structure of its format. */
export class FormatError extends Error {}

export class CompressedInput {
  readonly #chunks: AsyncIterator<Uint8Array>;
  #buffered: Buffer = Buffer.alloc(0);

  constructor(chunks: AsyncIterable<Uint8Array>) {
    this.#chunks = chunks[Symbol.asyncIterator]();
  }

  async hasMore(): Promise<boolean> {
    while (this.#buffered.length === 0) {
      const next = await this.#chunks.next();
      if (next.done === true) return false;
      this.#buffered = Buffer.from(next.value.buffer, next.value.byteOffset, next.value.byteLength);
    }
    return true;
  }

  /** Tape drives, `dd` and some archivers pad a stream with zeros to a whole block. */
  async skipPadding(): Promise<void> {
    while (await this.hasMore()) {
      const end = this.#buffered.findIndex((byte) => byte !== 0);
      this.#take(end < 0 ? this.#buffered.length : end);
      if (end >= 0) return;
    }
  }

  /** All remaining bytes, for a decoder that detects the end of its stream. Return the excess with `unread`. */
  async *rest(): AsyncGenerator<Buffer> {
    while (await this.hasMore()) yield this.#take(this.#buffered.length);
  }

  unread(bytes: Buffer): void {
    this.#buffered = this.#buffered.length === 0 ? bytes : Buffer.concat([bytes, this.#buffered]);
  }

  /**
   * The bytes of the next zstd frame (RFC 8878, section 3.1). Frames are delimited here because Node's decoder
   * accepts a file that ends in the first bytes of a further frame.
   */
  async *zstdFrame(): AsyncGenerator<Buffer> {
    const magic = await this.#read(4);
    yield magic;
    if ((magic.readUInt32LE() & ~15) === ZSTD_SKIPPABLE_MAGIC) {
      const size = await this.#read(4);
      yield size;
      return yield* this.#exactly(size.readUInt32LE());
    }
    if (magic.readUInt32LE() !== ZSTD_MAGIC) throw new FormatError("it contains data that is not a zstd frame");
    const descriptor = await this.#read(1);
    yield descriptor;
    const flags = descriptor.readUInt8();
    const isSingleSegment = (flags & 32) !== 0;
    const windowBytes = isSingleSegment ? 0 : 1;
    const dictionaryIdBytes = (1 << (flags & 3)) >> 1;
    const contentSizeBytes = flags >> 6 === 0 ? Number(isSingleSegment) : 1 << (flags >> 6);
    yield* this.#exactly(windowBytes + dictionaryIdBytes + contentSizeBytes);
    for (let isLast = false; !isLast;) {
      const header = await this.#read(3);
      yield header;
      const fields = header.readUIntLE(0, 3);
      isLast = (fields & 1) !== 0;
      yield* this.#exactly(((fields >> 1) & 3) === ZSTD_RLE_BLOCK ? 1 : fields >> 3);
    }
    const checksumBytes = (flags & 4) === 0 ? 0 : 4;
    yield* this.#exactly(checksumBytes);
  }

  async #read(count: number): Promise<Buffer> {
    const pieces: Buffer[] = [];
    for await (const piece of this.#exactly(count)) pieces.push(piece);
    return Buffer.concat(pieces);
  }

  async *#exactly(count: number): AsyncGenerator<Buffer> {
    for (let left = count; left > 0;) {
      if (!(await this.hasMore())) throw new FormatError("unexpected end of file");
      const piece = this.#take(left);
      left -= piece.length;
      yield piece;
    }
  }

  #take(countMax: number): Buffer {
    const taken = this.#buffered.subarray(0, countMax);
    this.#buffered = this.#buffered.subarray(taken.length);
    return taken;
  }
}
