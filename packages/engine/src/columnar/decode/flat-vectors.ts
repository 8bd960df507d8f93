/** Reads a column of numeric vectors into reused arrays. The `bufferReuse` pass decides where that is safe. */

import { BoundedMap } from "../../lib/bounded-map.js";
import type { ArrayOf } from "../encode/plan-binary.js";
import type { BatchView, Element } from "../types.js";

type Vector = Float64Array | number[];

/** A column of vectors in its stored form. */
export type FlatVectors =
  | {
      readonly kind: "flat";
      readonly data: Float64Array;
      /** Vector `i` starts at `offsets[i]`, or at `i * width` if all vectors have the same length. */
      readonly offsets: Int32Array | undefined;
      readonly width: number;
      /** The typed array class of the vectors, or undefined for plain arrays. */
      readonly made: ArrayOf<Float64Array> | undefined;
    }
  /** Plain arrays of one length, with one column per element. */
  | { readonly kind: "columns"; readonly columns: readonly ArrayLike<number>[] };

/** Returns the value of a row. The next call may overwrite the array that it returned. */
export interface VectorReader {
  at(index: number): unknown;
}

/** Arrays of at most this many different lengths are retained. */
const LENGTHS_MAX = 64;
/** Vectors up to this length are copied by straight-line code, which takes a third of the time of a loop. */
const UNROLLED_MAX = 32;
/** Longer typed arrays are copied with `set`, which first has to allocate a view. */
const LOOP_MAX = 96;

/** The reusable arrays of one column in one task. */
export class VectorBuffers {
  readonly #buffers = new BoundedMap<number, Vector>(LENGTHS_MAX);
  #layout = "";

  /** Returns a reader of a column. If the column does not hold numeric vectors, the reader returns its values. */
  reader(batch: BatchView, path: Element): VectorReader {
    const flat = batch.vectors(path);
    if (flat === undefined) return new ValueReader(batch.column(path));
    const layout = layoutOf(flat);
    if (layout !== this.#layout) this.#buffers.clear();
    this.#layout = layout;
    if (!readerClasses.has(layout)) readerClasses.set(layout, generateReader(flat));
    return new (readerClasses.get(layout) as ReaderClass)(flat, this);
  }

  /** Called by the generated readers. */
  get(type: ArrayOf<Float64Array> | undefined, length: number): Vector {
    return this.#buffers.getOrCreate(length, () =>
      type === undefined ? Array.from({ length }, () => 0) : new type(length),
    );
  }
}

class ValueReader implements VectorReader {
  readonly #values: ArrayLike<unknown>;

  constructor(values: ArrayLike<unknown>) {
    this.#values = values;
  }

  at(index: number): unknown {
    return this.#values[index];
  }
}

type ReaderClass = new (flat: FlatVectors, buffers: VectorBuffers) => VectorReader;

/** One generated class per layout keeps each copy loop monomorphic. */
const readerClasses = new Map<string, ReaderClass>();

function layoutOf(flat: FlatVectors): string {
  if (flat.kind === "columns") return `${flat.columns.map(({ constructor }) => constructor.name)}`;
  return `${flat.data.constructor.name} ${flat.made?.name} ${flat.offsets === undefined} ${unrolledLength(flat)}`;
}

/** Returns the length that the vectors probably share, or 0 if it is large or they differ. */
function unrolledLength({ data, offsets, width }: FlatVectors & { kind: "flat" }): number {
  if (offsets === undefined) return width <= UNROLLED_MAX ? width : 0;
  const count = offsets.length - 1;
  const length = count < 1 ? 0 : offsets[1]! - offsets[0]!;
  return length <= UNROLLED_MAX && length * count === data.length ? length : 0;
}

function generateReader(flat: FlatVectors): ReaderClass {
  const members = flat.kind === "columns" ? columnsReader(flat.columns.length) : flatReader(flat);
  return new Function(`return class VectorReader {\n${members}\n}`)() as ReaderClass;
}

function columnsReader(width: number): string {
  const each = (code: (index: number) => string) => Array.from({ length: width }, (_, index) => code(index)).join(" ");
  return `constructor({ columns }, buffers) {
      ${each((j) => `this.c${j} = columns[${j}];`)}
      this.out = buffers.get(undefined, ${width});
    }
    at(i) {
      const out = this.out;
      ${each((j) => `out[${j}] = this.c${j}[i];`)}
      return out;
    }`;
}

function flatReader(flat: FlatVectors & { kind: "flat" }): string {
  const [start, length] =
    flat.offsets === undefined ? ["i * this.width", "this.width"] : ["this.offsets[i]", "this.offsets[i + 1] - start"];
  const unrolled = Array.from({ length: unrolledLength(flat) }, (_, j) => `out[${j}] = data[start + ${j}];`);
  return `constructor({ data, offsets, width, made }, buffers) {
      this.data = data; this.offsets = offsets; this.width = width; this.made = made; this.buffers = buffers;
      this.out = buffers.get(made, ${unrolled.length});
    }
    at(i) {
      const data = this.data, start = ${start}, length = ${length};
      let out = this.out;
      if (out.length !== length) out = this.out = this.buffers.get(this.made, length);
      if (length === ${unrolled.length}) { ${unrolled.join(" ")} }
      ${flat.made === undefined ? "" : `else if (length >= ${LOOP_MAX}) out.set(data.subarray(start, start + length));`}
      else for (let j = 0; j < length; j++) out[j] = data[start + j];
      return out;
    }`;
}
