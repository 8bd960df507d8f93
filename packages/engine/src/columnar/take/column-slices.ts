/**
 * Writes row ranges of a batch as bare column bytes, and joins such slices into a batch again. A slice has no schema,
 * padding or buffer table, so it costs about as much as its values, even if it has only one row.
 *
 * A slice holds its part of every Arrow buffer, in the order of the buffers. Offsets are stored as int32 lengths, and
 * bits as bytes. A validity buffer starts with a byte that is 0 if the column has no nulls, and then has nothing else.
 */

import type { ColumnType } from "../column-type.js";
import { isSet } from "../decode/column-buffers.js";
import type { BuiltColumns } from "../decode/column-source.js";
import { VECTOR_CLASSES } from "../encode/plan-binary.js";
import { corruptBlock } from "../ipc/flatbuffer-reader.js";

/** One Arrow buffer. The kind `null` stands for a column that has no buffers. */
interface Part {
  readonly kind: "null" | "validity" | "bits" | "offsets" | "values" | "elements";
  /** The index of the `offsets` part that delimits this part's entries, or ROWS if there is one entry per row. */
  readonly parent: number;
  /** Bytes per entry, for `values` and `elements`. */
  readonly width: number;
  /** Vector elements per entry. Vector elements are a child column, which has a node and an empty validity buffer. */
  readonly elements: number;
}

const ROWS = -1;
const NO_BYTES = new Uint8Array(0);
/** Longer ranges are copied with `set`, which is faster per byte but needs a new view. */
const LOOP_BYTES_MAX = 128;
/** Readers of string columns load whole words, so they may read past the last byte. */
const SPARE_BYTES = 8;

function partsOf(type: ColumnType, parent = ROWS, parts: Part[] = []): Part[] {
  const add = (kind: Part["kind"], of = parent, width = 0, elements = 0) =>
    parts.push({ kind, parent: of, width, elements }) - 1;
  add(type.kind === "null" ? "null" : "validity");
  switch (type.kind) {
    case "null":
      break;
    case "bool":
      add("bits");
      break;
    case "int32":
      add("values", parent, 4);
      break;
    case "float64":
    case "bigint":
    case "date":
    case "time":
      add("values", parent, 8);
      break;
    case "utf8":
    case "bytes":
    case "any":
      add("values", add("offsets"), 1);
      break;
    case "struct":
      for (const field of type.fields) partsOf(field.type, parent, parts);
      break;
    case "list":
      partsOf(type.item, add("offsets"), parts);
      break;
    case "vector": {
      const elements = type.width ?? 1;
      const width = elements * VECTOR_CLASSES[type.element].BYTES_PER_ELEMENT;
      add("elements", type.width === undefined ? add("offsets") : parent, width, elements);
    }
  }
  return parts;
}

/** A fixed amount of memory with the position of the next byte to read or write. */
export class ByteCursor {
  readonly bytes: Uint8Array;
  readonly view: DataView;
  at = 0;

  constructor(bytes: Uint8Array) {
    this.bytes = bytes;
    this.view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  }

  copy(source: ByteCursor, from: number, length: number): void {
    const { view, at } = this;
    this.at += length;
    if (length > LOOP_BYTES_MAX) return this.bytes.set(source.bytes.subarray(from, from + length), at);
    let i = 0;
    for (; i + 4 <= length; i += 4) view.setInt32(at + i, source.view.getInt32(from + i, true), true);
    for (; i < length; i++) view.setInt8(at + i, source.view.getInt8(from + i));
  }

  /** Advances past `length` bytes and returns their position. Throws BLOCK_CORRUPT if there are fewer. */
  skip(length: number): number {
    if (this.at + length > this.bytes.length) throw corruptBlock("it is truncated");
    this.at += length;
    return this.at - length;
  }
}

export class SliceWriter {
  readonly #parts: readonly Part[];
  readonly #buffers: readonly ByteCursor[];
  /** For each `offsets` part, the range of its children in the current slice. */
  readonly #from: number[];
  readonly #until: number[];

  constructor(type: ColumnType, columns: BuiltColumns) {
    this.#parts = partsOf(type);
    let next = 0;
    this.#buffers = this.#parts.map(({ kind }) => {
      if (kind === "elements") next++;
      const { buffer, byteOffset, byteLength } = kind === "null" ? NO_BYTES : columns.buffers[next++]!;
      return new ByteCursor(new Uint8Array(buffer, byteOffset, byteLength));
    });
    this.#from = this.#parts.map(() => 0);
    this.#until = this.#parts.map(() => 0);
  }

  /** Returns an upper bound for the bytes of `count` slices that cover every row once. */
  bytesMax(count: number): number {
    let bytes = count * this.#parts.length;
    for (const [index, { kind }] of this.#parts.entries())
      bytes += this.#buffers[index]!.bytes.length * (kind === "validity" || kind === "bits" ? 8 : 1);
    return bytes;
  }

  write(firstRow: number, endRow: number, out: ByteCursor): void {
    for (let index = 0; index < this.#parts.length; index++) {
      const { kind, parent, width } = this.#parts[index]!;
      const source = this.#buffers[index]!;
      const from = parent === ROWS ? firstRow : this.#from[parent]!;
      const until = parent === ROWS ? endRow : this.#until[parent]!;
      if (kind === "validity") out.bytes[out.at++] = source.bytes.length > 0 ? 1 : 0;
      if (kind === "offsets") {
        let end = (this.#from[index] = source.view.getInt32(from * 4, true));
        for (let i = from + 1; i <= until; i++, out.at += 4) {
          const start = end;
          end = source.view.getInt32(i * 4, true);
          out.view.setInt32(out.at, end - start, true);
        }
        this.#until[index] = end;
      } else if (width > 0) {
        out.copy(source, from * width, (until - from) * width);
      } else if (source.bytes.length > 0) {
        for (let i = from; i < until; i++) out.bytes[out.at++] = isSet(source.bytes, i) ? 1 : 0;
      }
    }
  }
}

/** Joins slices of one type. Each slice is checked and measured when it is added, and copied by `finish`. */
export class SliceJoiner {
  readonly type: ColumnType;
  rowCount = 0;
  byteLength = 0;
  readonly #parts: readonly Part[];
  readonly #sources: ByteCursor[] = [];
  /** For each slice and part: the position in the source, or -1 for a column without nulls, and the entry count. */
  readonly #ranges: number[] = [];
  readonly #totals: number[];
  /** For each `offsets` part, the number of its children in the current slice. */
  readonly #children: number[];

  constructor(type: ColumnType) {
    this.type = type;
    this.#parts = partsOf(type);
    this.#totals = this.#parts.map(() => 0);
    this.#children = this.#parts.map(() => 0);
  }

  /** Adds the slice at the position of `source` and advances past it. Throws BLOCK_CORRUPT. */
  add(source: ByteCursor, rowCount: number): void {
    const start = source.at;
    for (let index = 0; index < this.#parts.length; index++) {
      const { kind, parent, width } = this.#parts[index]!;
      const count = parent === ROWS ? rowCount : this.#children[parent]!;
      let at = -1;
      if (kind === "offsets") {
        at = source.skip(count * 4);
        let children = 0;
        for (let i = 0; i < count; i++) children += source.view.getUint32(at + i * 4, true);
        if (children > source.bytes.length) throw corruptBlock("a list has more items than its bytes can hold");
        this.#children[index] = children;
      } else if (kind === "values" || kind === "elements") at = source.skip(count * width);
      else if (kind === "bits" || (kind === "validity" && source.bytes[source.skip(1)] !== 0)) at = source.skip(count);
      this.#ranges.push(at, count);
      this.#totals[index]! += count;
    }
    this.#sources.push(source);
    this.rowCount += rowCount;
    this.byteLength += source.at - start;
  }

  /** Appends the joined columns to `out`. */
  finish(out: BuiltColumns): void {
    for (const [index, { kind, width, elements }] of this.#parts.entries()) {
      const total = this.#totals[index]!;
      if (kind === "null") out.nodes.push(total, total);
      else if (kind === "offsets") out.buffers.push(this.#joinOffsets(index));
      else if (kind === "bits") out.buffers.push(this.#joinBits(index).bits);
      else if (kind === "validity") {
        const { bits, zeros } = this.#joinBits(index);
        out.nodes.push(total, zeros);
        out.buffers.push(zeros === 0 ? NO_BYTES : bits);
      } else {
        if (kind === "elements") {
          out.nodes.push(total * elements, 0);
          out.buffers.push(NO_BYTES);
        }
        const values = new ByteCursor(new Uint8Array(total * width + SPARE_BYTES));
        this.#eachRange(index, (source, at, count) => values.copy(source, at, count * width));
        out.buffers.push(values.bytes.subarray(0, values.at));
      }
    }
  }

  #eachRange(index: number, each: (source: ByteCursor, at: number, count: number) => void): void {
    for (let slice = 0, at = index * 2; slice < this.#sources.length; slice++, at += this.#parts.length * 2)
      each(this.#sources[slice]!, this.#ranges[at]!, this.#ranges[at + 1]!);
  }

  #joinOffsets(index: number): Int32Array {
    const offsets = new Int32Array(this.#totals[index]! + 1);
    let row = 0;
    this.#eachRange(index, ({ view }, at, count) => {
      for (let i = 0; i < count; i++, row++) offsets[row + 1] = offsets[row]! + view.getInt32(at + i * 4, true);
    });
    return offsets;
  }

  #joinBits(index: number): { bits: Uint8Array; zeros: number } {
    const bits = new Uint8Array(Math.ceil(this.#totals[index]! / 8)).fill(0xff);
    let row = 0;
    let zeros = 0;
    this.#eachRange(index, ({ bytes }, at, count) => {
      for (let i = 0; at >= 0 && i < count; i++) {
        if (bytes[at + i] !== 0) continue;
        bits[(row + i) >> 3]! &= ~(1 << ((row + i) & 7));
        zeros++;
      }
      row += count;
    });
    return { bits, zeros };
  }
}
