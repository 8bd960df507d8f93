/**
 * The growing buffers of one column, in Arrow's layout. A writer appends each value as it arrives, and reuses the buffers for
 * the next batch. Check `row-buffer.ts` when changing how bytes are counted, because they bound the memory of a save.
 */

import type { Vector } from "apache-arrow";

type Values =
  Uint8Array | Int8Array | Int16Array | Uint16Array | Int32Array | Uint32Array | Float32Array | Float64Array;
export type ColumnValues = Values | BigInt64Array | BigUint64Array;
export type ValuesConstructor = new (length: number) => ColumnValues;

/** The contents of a column as plain data. The arrays are views, which are valid until the column changes. */
export interface StoredColumn {
  /** One byte for each value, which is 0 for null. */
  readonly valid: Uint8Array;
  readonly values?: ColumnValues | undefined;
  readonly offsets?: Int32Array | undefined;
  readonly children?: readonly StoredColumn[] | undefined;
  /** The entries that `values` refer to. Only the columns of `toArrow` can have one. */
  readonly dictionary?: Vector | undefined;
}

/** The bytes that all columns of a batch hold. */
export interface Size {
  bytes: number;
}

const INITIAL_CAPACITY = 64;
/** Strings are encoded together, because each call of the encoder costs as much as about a hundred characters. */
const PENDING_CHARACTERS_MAX = 16 << 10;

/** Returns an array with the same contents that has at least this length. */
function grown<A extends ColumnValues>(array: A, length: number): A {
  const larger = new (array.constructor as new (length: number) => A)(Math.max(length, 2 * array.length));
  (larger as Values).set(array as Values);
  return larger;
}

export abstract class ColumnBuffer {
  length = 0;
  protected valid = new Uint8Array(INITIAL_CAPACITY);
  protected readonly size: Size;

  constructor(size: Size) {
    this.size = size;
  }

  abstract addNull(): void;
  /** Appends a value of a column that has the same type. */
  abstract addStored(source: StoredColumn, index: number): void;
  abstract stored(): StoredColumn;

  /** Keeps the first values. The caller restores the size. */
  truncate(length: number): void {
    this.length = Math.min(this.length, length);
  }

  /** Adds the validity of the next value, and returns its index. */
  protected next(isValid: number, bytes: number): number {
    if (this.length === this.valid.length) this.valid = grown(this.valid, 0);
    this.valid[this.length] = isValid;
    this.size.bytes += bytes + 1;
    return this.length++;
  }
}

/** Holds `width` elements of a typed array for each value. */
export class FixedBuffer extends ColumnBuffer {
  #values: ColumnValues;
  readonly #width: number;
  readonly #bytes: number;
  readonly #zero: number | bigint;

  constructor(size: Size, ArrayType: ValuesConstructor, width = 1) {
    super(size);
    this.#values = new ArrayType(INITIAL_CAPACITY * width);
    this.#width = width;
    this.#bytes = width * this.#values.BYTES_PER_ELEMENT;
    this.#zero = this.#values[0]!;
  }

  /** Only for a width of 1. */
  add(value: number | bigint): void {
    const at = this.#start(1);
    this.#values[at] = value;
  }

  addElements(elements: ArrayLike<number | bigint>, from = 0, isValid = 1): void {
    const start = this.#start(isValid);
    for (let at = 0; at < this.#width; at++) this.#values[start + at] = elements[from + at]!;
  }

  addNull(): void {
    const start = this.#start(0);
    for (let at = 0; at < this.#width; at++) this.#values[start + at] = this.#zero;
  }

  addStored({ valid, values }: StoredColumn, index: number): void {
    this.addElements(values!, index * this.#width, valid[index]);
  }

  stored(): StoredColumn {
    return { valid: this.valid.subarray(0, this.length), values: this.#values.subarray(0, this.length * this.#width) };
  }

  #start(isValid: number): number {
    const start = this.next(isValid, this.#bytes) * this.#width;
    if (start === this.#values.length) this.#values = grown(this.#values, 0);
    return start;
  }
}

/** Holds strings as UTF-8, or bytes. */
export class BytesBuffer extends ColumnBuffer {
  #data = Buffer.allocUnsafeSlow(INITIAL_CAPACITY);
  #offsets = new Int32Array(INITIAL_CAPACITY);
  /** The last values, which have no offsets yet. */
  #pending: string[] = [];
  #pendingCharacters = 0;

  addText(text: string, isValid = 1): void {
    this.next(isValid, 4 + text.length);
    this.#pending.push(text);
    this.#pendingCharacters += text.length + 1;
    if (this.#pendingCharacters >= PENDING_CHARACTERS_MAX) this.#encodePending();
  }

  addBytes(bytes: Uint8Array, isValid = 1): void {
    this.#encodePending();
    const index = this.next(isValid, 4 + bytes.length);
    const start = this.#reserve(index, bytes.length);
    this.#data.set(bytes, start);
    this.#offsets[index + 1] = start + bytes.length;
  }

  addNull(): void {
    this.addText("", 0);
  }

  addStored({ valid, values, offsets }: StoredColumn, index: number): void {
    this.addBytes((values as Uint8Array).subarray(offsets![index], offsets![index + 1]), valid[index]);
  }

  stored(): StoredColumn {
    this.#encodePending();
    const offsets = this.#offsets.subarray(0, this.length + 1);
    const values = new Uint8Array(this.#data.buffer, 0, offsets[this.length]);
    return { valid: this.valid.subarray(0, this.length), offsets, values };
  }

  override truncate(length: number): void {
    this.#encodePending();
    super.truncate(length);
  }

  #encodePending(): void {
    const pending = this.#pending;
    if (pending.length === 0) return;
    const joined = pending.join("");
    const bytes = Buffer.byteLength(joined);
    const first = this.length - pending.length;
    let end = this.#reserve(first, bytes);
    this.#data.write(joined, end);
    const isAscii = bytes === joined.length;
    for (let at = 0; at < pending.length; at++) {
      end += isAscii ? pending[at]!.length : Buffer.byteLength(pending[at]!);
      this.#offsets[first + at + 1] = end;
    }
    this.size.bytes += bytes - joined.length;
    this.#pending = [];
    this.#pendingCharacters = 0;
  }

  /** Makes room for the values from `index` on, and returns the offset of their bytes. */
  #reserve(index: number, bytes: number): number {
    if (this.#offsets.length <= this.length) this.#offsets = grown(this.#offsets, this.length + 1);
    const start = this.#offsets[index]!;
    if (start + bytes > this.#data.length) {
      const larger = Buffer.allocUnsafeSlow(Math.max(start + bytes, 2 * this.#data.length));
      this.#data.copy(larger, 0, 0, start);
      this.#data = larger;
    }
    return start;
  }
}

/** The caller appends one value to each of `children`, and then calls `end`. */
export class StructBuffer extends ColumnBuffer {
  readonly #children: readonly ColumnBuffer[];

  constructor(size: Size, children: readonly ColumnBuffer[]) {
    super(size);
    this.#children = children;
  }

  end(): void {
    this.next(1, 0);
  }

  addNull(): void {
    for (const child of this.#children) child.addNull();
    this.next(0, 0);
  }

  addStored({ valid, children }: StoredColumn, index: number): void {
    for (let at = 0; at < this.#children.length; at++) this.#children[at]!.addStored(children![at]!, index);
    this.next(valid[index]!, 0);
  }

  stored(): StoredColumn {
    return { valid: this.valid.subarray(0, this.length), children: this.#children.map((child) => child.stored()) };
  }

  override truncate(length: number): void {
    super.truncate(length);
    for (const child of this.#children) child.truncate(this.length);
  }
}

/** The caller appends any number of values to `items`, and then calls `end`. A null list of a fixed size has that many items. */
export class ListBuffer extends ColumnBuffer {
  readonly #items: ColumnBuffer;
  readonly #fixedSize: number;
  #offsets = new Int32Array(INITIAL_CAPACITY);

  constructor(size: Size, items: ColumnBuffer, fixedSize = 0) {
    super(size);
    this.#items = items;
    this.#fixedSize = fixedSize;
  }

  end(isValid = 1): void {
    const index = this.next(isValid, 4) + 1;
    if (index === this.#offsets.length) this.#offsets = grown(this.#offsets, 0);
    this.#offsets[index] = this.#items.length;
  }

  addNull(): void {
    for (let at = 0; at < this.#fixedSize; at++) this.#items.addNull();
    this.end(0);
  }

  addStored({ valid, offsets, children }: StoredColumn, index: number): void {
    for (let at = offsets![index]!; at < offsets![index + 1]!; at++) this.#items.addStored(children![0]!, at);
    this.end(valid[index]);
  }

  stored(): StoredColumn {
    const offsets = this.#offsets.subarray(0, this.length + 1);
    return { valid: this.valid.subarray(0, this.length), offsets, children: [this.#items.stored()] };
  }

  override truncate(length: number): void {
    super.truncate(length);
    this.#items.truncate(this.#offsets[this.length]!);
  }
}
