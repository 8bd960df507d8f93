/**
 * A column of vectors as what it lies in: one flat array of numbers, cut by offsets or by a width, or a column for each element. Who only reads a
 * row's vector gets it put into the same array row after row; who keeps it gets an array of its own.
 */

import type { ArrayOf } from "./plan-binary.js";

type Numbers = Float64Array;

/** What the rows' vectors are: `made` is undefined where they are plain arrays. */
export type FlatVectors =
  | {
      readonly kind: "flat";
      readonly data: Numbers;
      /** Where vector i begins: `offsets[i]`, or `i * width`. */
      readonly offsets: Int32Array | undefined;
      readonly width: number;
      readonly made: ArrayOf<Numbers> | undefined;
    }
  /** Plain arrays of one length, each place in a column of its own. */
  | { readonly kind: "columns"; readonly columns: readonly ArrayLike<number>[] };

/** Gives arrays to put vectors into. */
export interface VectorStore {
  /** Whether one array may serve many rows: plain ones, typed ones. */
  readonly reuses: boolean;
  readonly reusesTyped: boolean;
  /** The array that was given last. */
  current: unknown;
  /** An array for a vector of this class (undefined: a plain one) and length. `isInt`: for small integers only, as V8 keeps them apart. */
  place(made: ArrayOf<Numbers> | undefined, length: number, isInt: boolean): Numbers | number[];
  /** A typed array that no other row gets. */
  fresh(made: ArrayOf<Numbers>, length: number): Numbers;
}

/**
 * The vector of a row. A method, which V8 finds by the reader's class and puts in place of its calls: functions that are made for each batch it only calls, and
 * copying a vector took half as long again.
 */
export interface VectorReader {
  at(index: number): unknown;
}

type MakeReader = new (flat: FlatVectors, store: VectorStore) => VectorReader;

/** Readers by what they read: code of its own for each kind of numbers, which V8 then keeps fast. */
const makers = new Map<string, MakeReader>();

export function vectorReader(flat: FlatVectors, store: VectorStore): VectorReader {
  const reuses = flat.kind === "flat" && flat.made !== undefined ? store.reusesTyped : store.reuses;
  const kind = kindOf(flat, reuses);
  let make = makers.get(kind);
  if (make === undefined) {
    make = generate(flat, reuses);
    makers.set(kind, make);
  }
  return new make(flat, store);
}

function kindOf(flat: FlatVectors, reuses: boolean): string {
  if (flat.kind === "columns") return `${flat.columns.map(({ constructor }) => constructor.name)} ${reuses}`;
  const { data, made, offsets } = flat;
  return `${data.constructor.name} ${made?.name} ${offsets === undefined} ${usualLength(flat)} ${reuses}`;
}

/** The length of all vectors, as far as the first one and the sum tell; 0 where there is none, or a large one. Vectors of other lengths are read too, only slower. */
function usualLength({ data, offsets, width }: FlatVectors & { kind: "flat" }): number {
  if (offsets === undefined) return width <= UNROLLED_MAX ? width : 0;
  const count = offsets.length - 1;
  const length = count < 1 ? 0 : (offsets[1] as number) - (offsets[0] as number);
  return length <= UNROLLED_MAX && length * count === data.length ? length : 0;
}

function generate(flat: FlatVectors, reuses: boolean): MakeReader {
  const source = flat.kind === "columns" ? fromColumns(flat.columns, reuses) : fromFlat(flat, reuses);
  return new Function(`return class VectorReader {\n${source}\n}`)() as MakeReader;
}

function fromColumns(columns: readonly ArrayLike<number>[], reuses: boolean): string {
  const names = columns.map((_, index) => `c${index}`);
  const fields = names.map((name, index) => `this.${name} = flat.columns[${index}];`).join(" ");
  if (!reuses)
    return `constructor(flat) { ${fields} }
    at(i) { return [${names.map((name) => `this.${name}[i]`).join(", ")}]; }`;
  const isInt = columns.every((column) => column instanceof Int32Array);
  return `constructor(flat, store) {
      ${fields}
      this.store = store;
      this.out = store.place(undefined, ${columns.length}, ${isInt});
    }
    at(i) {
      const out = this.out;
      ${names.map((name, index) => `out[${index}] = this.${name}[i];`).join(" ")}
      return this.store.current = out;
    }`;
}

function fromFlat(flat: FlatVectors & { kind: "flat" }, reuses: boolean): string {
  const { data, offsets, made } = flat;
  const start = offsets === undefined ? "i * this.width" : "this.offsets[i]";
  const length = offsets === undefined ? "this.width" : "this.offsets[i + 1] - start";
  const isInt = made === undefined && data instanceof Int32Array;
  const isFresh = made !== undefined && !reuses;
  return `constructor({ data, offsets, width, made }, store) {
      this.data = data;
      this.offsets = offsets;
      this.width = width;
      this.made = made;
      this.store = store;
      this.out = ${isFresh ? "undefined" : `store.place(made, 0, ${isInt})`};
    }
    at(i) {
      const data = this.data, start = ${start}, length = ${length};
      ${isFresh ? "const out = this.store.fresh(this.made, length);" : `let out = this.out;\n      if (out.length !== length) out = this.out = this.store.place(this.made, length, ${isInt});`}
      ${copyText(made !== undefined, usualLength(flat))}
      ${reuses ? "return this.store.current = out;" : isFresh ? "return out;" : "return out.slice();"}
    }`;
}

/** Vectors of one length up to this are copied without a loop, which takes a third of the time. */
const UNROLLED_MAX = 32;

/** Typed arrays of more numbers are copied by a call, which needs a view: 100 ns. */
const LOOP_MAX = 96;

function copyText(isTyped: boolean, usualLength: number): string {
  const loop = "for (let j = 0; j < length; j++) out[j] = data[start + j];";
  const any = isTyped
    ? `if (length < ${LOOP_MAX}) ${loop}\n      else out.set(data.subarray(start, start + length));`
    : loop;
  if (usualLength === 0) return any;
  const copies = Array.from({ length: usualLength }, (_, j) => `out[${j}] = data[start + ${j}];`);
  return `if (length === ${usualLength}) { ${copies.join(" ")} }\n      else ${any}`;
}
