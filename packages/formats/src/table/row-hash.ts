/**
 * A keyed hash of the values of a row, with 128 bits. It uses the round of HalfSipHash, by Aumasson and Bernstein, once for each
 * word. A call of `node:crypto` for each row would cost several times as much as reading it.
 */

import { nanosecondsOf } from "volley/internal";

export const HASH_WORDS = 4;
const FINAL_ROUNDS = 3;

/** Each value begins with its kind, and with its length if that varies, so different rows never give the same words. */
const KINDS = { null: 0, boolean: 1, number: 2, bigint: 3, string: 4, date: 5, bytes: 6, list: 7, map: 8, struct: 9 };

const double = new Float64Array(1);
const halves = new Int32Array(double.buffer);

export class RowHash {
  /** The result of the last call of `compute`. */
  readonly words = new Int32Array(HASH_WORDS);
  readonly #key: readonly number[];

  /** A random `key` of four words keeps the author of the rows from choosing some with the same hash. */
  constructor(key: readonly number[]) {
    this.#key = key;
  }

  /** Equal rows have different hashes in different groups. Objects must have their fields in the same order. */
  compute(group: number, row: object): void {
    for (let at = 0; at < HASH_WORDS; at++) this.words[at] = this.#key[at]!;
    this.#addNumber(group);
    for (const value of Object.values(row)) this.#add(value);
    for (let round = 0; round < FINAL_ROUNDS; round++) this.#mix(-1);
  }

  #add(value: unknown): void {
    if (typeof value === "number") {
      this.#mix(KINDS.number);
      this.#addNumber(value);
    } else if (typeof value === "string") {
      this.#addString(value);
    } else if (typeof value === "bigint") {
      // The two parts are exact for up to 84 bits, which is more than any column has.
      this.#mix(KINDS.bigint);
      this.#addNumber(Number(value));
      this.#mix(Number(BigInt.asIntN(32, value)));
    } else if (typeof value === "boolean") {
      this.#mix(KINDS.boolean);
      this.#mix(Number(value));
    } else if (value === null || value === undefined) {
      this.#mix(KINDS.null);
    } else {
      this.#addObject(value);
    }
  }

  #addObject(value: object): void {
    if (value instanceof Date) {
      this.#mix(KINDS.date);
      this.#addNumber(value.getTime());
      this.#mix(nanosecondsOf(value));
    } else if (value instanceof Uint8Array) {
      this.#mix(KINDS.bytes);
      this.#mix(value.length);
      for (const byte of value) this.#mix(byte);
    } else if (Array.isArray(value)) {
      this.#addAll(KINDS.list, value);
    } else if (value instanceof Map) {
      this.#addAll(KINDS.map, [...value].flat());
    } else {
      this.#addAll(KINDS.struct, Object.entries(value).flat());
    }
  }

  #addAll(kind: number, values: readonly unknown[]): void {
    this.#mix(kind);
    this.#mix(values.length);
    for (const value of values) this.#add(value);
  }

  #addString(text: string): void {
    this.#mix(KINDS.string);
    this.#mix(text.length);
    let at = 0;
    for (; at + 1 < text.length; at += 2) this.#mix(text.charCodeAt(at) | (text.charCodeAt(at + 1) << 16));
    if (at < text.length) this.#mix(text.charCodeAt(at));
  }

  /** The bits tell -0 from 0, but must not tell one NaN from another. */
  #addNumber(value: number): void {
    double[0] = value;
    if (Number.isNaN(value)) halves.fill(-1);
    this.#mix(halves[0]!);
    this.#mix(halves[1]!);
  }

  #mix(word: number): void {
    const { words } = this;
    let a = words[0]!;
    let b = words[1]!;
    let c = words[2]!;
    let d = words[3]! ^ word;
    a = (a + b) | 0;
    b = rotate(b, 5) ^ a;
    c = (c + d) | 0;
    d = rotate(d, 8) ^ c;
    a = (rotate(a, 16) + d) | 0;
    d = rotate(d, 7) ^ a;
    c = (c + b) | 0;
    words[0] = a ^ word;
    words[1] = rotate(b, 13) ^ c;
    words[2] = rotate(c, 16);
    words[3] = d;
  }
}

function rotate(word: number, bits: number): number {
  return (word << bits) | (word >>> (32 - bits));
}
