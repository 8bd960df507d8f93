/**
 * Checks Arrow's metadata before apache-arrow decodes it, which trusts every length and ignores the byte order. The
 * numbers of the fields are those of Schema.fbs, Message.fbs and File.fbs in apache/arrow. The functions throw an Error.
 */

const SCHEMA = 1;
const DICTIONARY_BATCH = 2;
const RECORD_BATCH = 3;
const TIMESTAMP = 10;
const UNION = 14;
/** The limit of Arrow's C++ reader. */
const DEPTH_MAX = 64;
/** Tables and strings may be shared, so a small buffer could describe a huge schema. */
const EXPANSION_MAX = 16;

/** A table of a FlatBuffer. Reading outside the buffer throws. */
class Table {
  readonly #bytes: Buffer;
  readonly #at: number;
  readonly #budget: { bytesLeft: number };

  constructor(bytes: Buffer, at: number, budget: { bytesLeft: number }) {
    this.#bytes = bytes;
    this.#at = at;
    this.#budget = budget;
  }

  static root(data: Uint8Array): Table {
    const bytes = Buffer.from(data.buffer, data.byteOffset, data.length);
    return new Table(bytes, bytes.readUInt32LE(), { bytesLeft: EXPANSION_MAX * bytes.length });
  }

  integer(field: number, width: 1 | 2 | 8): number {
    const at = this.#position(field);
    return at === undefined
      ? 0
      : width === 8
        ? Number(this.#bytes.readBigInt64LE(at))
        : this.#bytes.readIntLE(at, width);
  }

  table(field: number): Table | undefined {
    const at = this.#position(field);
    return at === undefined ? undefined : this.#tableAt(at);
  }

  /** Returns the bytes of a vector or a string. */
  vector(field: number, itemBytes: number): Buffer {
    const { start, length } = this.#vectorAt(field, itemBytes);
    return this.#bytes.subarray(start, start + length * itemBytes);
  }

  tables(field: number): Table[] {
    const { start, length } = this.#vectorAt(field, 4);
    return Array.from({ length }, (_, index) => this.#tableAt(start + 4 * index));
  }

  #tableAt(pointer: number): Table {
    return new Table(this.#bytes, pointer + this.#bytes.readUInt32LE(pointer), this.#budget);
  }

  #vectorAt(field: number, itemBytes: number): { start: number; length: number } {
    const pointer = this.#position(field);
    if (pointer === undefined) return { start: 0, length: 0 };
    const start = pointer + this.#bytes.readUInt32LE(pointer) + 4;
    const length = this.#bytes.readUInt32LE(start - 4);
    this.#budget.bytesLeft -= length * itemBytes;
    if (start + length * itemBytes > this.#bytes.length || this.#budget.bytesLeft < 0)
      throw new Error("its metadata has an invalid length");
    return { start, length };
  }

  #position(field: number): number | undefined {
    const offsets = this.#at - this.#bytes.readInt32LE(this.#at);
    const offset =
      4 + 2 * field < this.#bytes.readInt16LE(offsets) ? this.#bytes.readInt16LE(offsets + 4 + 2 * field) : 0;
    return offset === 0 ? undefined : this.#at + offset;
  }
}

export function checkFooter(bytes: Uint8Array): void {
  const footer = Table.root(bytes);
  checkSchema(footer.table(1));
  for (const blocks of [2, 3]) footer.vector(blocks, 24);
  checkKeysAndValues(footer, 4);
}

export function checkMessage(bytes: Uint8Array): void {
  const message = Table.root(bytes);
  const type = message.integer(1, 1);
  const header = message.table(2);
  checkKeysAndValues(message, 4);
  if (type === SCHEMA) checkSchema(header);
  else if (type === RECORD_BATCH || type === DICTIONARY_BATCH)
    checkBatch(type === RECORD_BATCH ? header : header?.table(1), message.integer(3, 8));
  else throw new Error(`messages of type ${type} are not supported`);
}

function checkSchema(schema: Table | undefined): void {
  if (schema === undefined) throw new Error("it has no schema");
  if (schema.integer(0, 2) !== 0)
    throw new Error("big-endian Arrow data is not supported. Read it with pyarrow and write it again");
  checkKeysAndValues(schema, 2);
  for (const field of schema.tables(1)) checkField(field, 1);
}

function checkField(field: Table, depth: number): void {
  if (depth > DEPTH_MAX) throw new Error("its schema is nested too deeply");
  field.vector(0, 1);
  const type = field.integer(2, 1);
  if (type === TIMESTAMP || type === UNION) field.table(3)?.vector(1, type === UNION ? 4 : 1);
  checkKeysAndValues(field, 6);
  for (const child of field.tables(5)) checkField(child, depth + 1);
}

function checkKeysAndValues(owner: Table, field: number): void {
  for (const pair of owner.tables(field)) {
    for (const text of [0, 1]) pair.vector(text, 1);
  }
}

function checkBatch(batch: Table | undefined, bodyLength: number): void {
  if (batch === undefined || !(batch.integer(0, 8) >= 0)) throw new Error("a record batch has an invalid length");
  const nodes = batch.vector(1, 16);
  const buffers = batch.vector(2, 16);
  const variadicCounts = batch.vector(4, 8);
  const pairs = (bytes: Buffer) =>
    Array.from(
      { length: bytes.length / 16 },
      (_, at) => [bytes.readBigUInt64LE(16 * at), bytes.readBigUInt64LE(16 * at + 8)] as const,
    );
  if (pairs(nodes).some(([length, nulls]) => length >= 2 ** 31 || nulls > length))
    throw new Error("a column has an invalid length");
  if (pairs(buffers).some(([offset, length]) => length > 0 && offset + length > bodyLength))
    throw new Error("a buffer is outside its record batch");
  for (let at = 0; at < variadicCounts.length; at += 8) {
    if (variadicCounts.readBigUInt64LE(at) > buffers.length / 16) throw new Error("a column lacks buffers");
  }
}
