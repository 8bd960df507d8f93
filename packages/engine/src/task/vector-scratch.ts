/**
 * One place of a stage program where vectors come to be, row after row. Where the stage compiler has proved that no row's vector is looked at
 * once the next row comes, and what only a task knows agrees (`needs-met.ts`), one array serves all rows of one class and length;
 * otherwise each row has its own.
 */

import type { VectorStore } from "../columnar/flat-vectors.js";
import type { ArrayOf } from "../columnar/plan-binary.js";
import type { EachElement } from "../lib/vector-loops.js";
import { isOwnVector, NEW_ARRAYS, newTyped, type TypedPlace, typedFrom, type Vector } from "./own-vectors.js";

/** Arrays of so many lengths are kept for one class. */
const LENGTHS_MAX = 64;

const NO_SOURCE = {};

export class VectorScratch implements VectorStore, TypedPlace {
  readonly reuses: boolean;
  /** Typed arrays too: not where the text might reach their memory. */
  readonly reusesTyped: boolean;
  current: unknown = undefined;
  /** What `like` has given `current` for. */
  #source: unknown = NO_SOURCE;
  /** The class that `typed` has given it for. */
  #made: unknown;
  readonly #kept = new Map<unknown, Map<number, Vector>>();

  constructor(reuses: boolean, reusesTyped = reuses) {
    this.reuses = reuses;
    this.reusesTyped = reusesTyped;
  }

  get isOnlyRead(): boolean {
    return this.reuses;
  }

  place(made: ArrayOf<Float64Array> | undefined, length: number, isInt: boolean): Vector {
    this.#source = NO_SOURCE;
    this.#made = undefined;
    const kind = made ?? isInt;
    let byLength = this.#kept.get(kind);
    if (byLength === undefined) {
      byLength = new Map();
      this.#kept.set(kind, byLength);
    }
    let vector = byLength.get(length);
    if (vector?.length !== length) {
      vector = made === undefined ? filled(length) : new made(length);
      if (byLength.size >= LENGTHS_MAX) byLength.clear();
      byLength.set(length, vector);
    }
    return vector;
  }

  fresh(made: ArrayOf<Float64Array>, length: number): Float64Array {
    return new made(length);
  }

  /** A vector for what `source.map` would make; undefined where `map` must be called: of anything but the language's own vectors, or to keep it. */
  like(source: unknown): Vector | undefined {
    const last = this.current as Vector | undefined;
    // Mostly the source is another place's one array. To ask a typed array for its class takes as long as to fill it.
    if (source === this.#source && last !== undefined && last.length === (source as Vector).length) return last;
    const target =
      last !== undefined && isAlike(last, source) && (this.reusesTyped || Array.isArray(last))
        ? last
        : this.#likeOther(source);
    this.#source = target !== undefined && target === this.current ? source : NO_SOURCE;
    return target;
  }

  #likeOther(source: unknown): Vector | undefined {
    if (!isOwnVector(source)) return undefined;
    if (Array.isArray(source)) {
      if (!this.reuses) return undefined;
      this.current = this.place(undefined, source.length, false);
      return this.current as Vector;
    }
    this.current = this.place(source.constructor as never, source.length, false);
    return this.reusesTyped
      ? (this.current as Vector)
      : new (source.constructor as ArrayOf<Float64Array>)(source.length);
  }

  /** `delete vector[index]`: such a vector serves one row only. */
  gap(vector: Vector, index: number): void {
    delete (vector as number[])[index];
    this.#kept.clear();
    this.current = undefined;
  }

  /** What a fresh call would give: a copy of a vector that the next row takes, anything else as it is. */
  own<T>(value: T): T {
    if (!(Array.isArray(value) ? this.reuses : this.reusesTyped) || value !== this.current) return value;
    return (value as unknown as Vector).slice() as T;
  }

  /** Whether vectors like this one are made in one array for all rows. */
  serves(value: unknown): boolean {
    return (Array.isArray(value) ? this.reuses : this.reusesTyped) && isOwnVector(value);
  }

  /** Whether `made` lies in that array, and can be copied into `target`, which it serves. */
  fits(made: Vector, target: Vector): boolean {
    return (
      made === this.current &&
      made.length === target.length &&
      Object.getPrototypeOf(made) === Object.getPrototypeOf(target)
    );
  }

  /** `made.from(source, f)`. */
  from(made: ArrayOf<Float64Array>, source: unknown, f?: EachElement): unknown {
    return typedFrom(this.reusesTyped ? this : NEW_ARRAYS, made, source, f);
  }

  /** `new made(argument)`. */
  make(made: ArrayOf<Float64Array>, argument: unknown): unknown {
    return this.reusesTyped ? newTyped(this, made, argument) : new made(argument as number);
  }

  typed(made: ArrayOf<Float64Array>, length: number): Float64Array {
    if (made !== this.#made || (this.current as Vector | undefined)?.length !== length) {
      this.current = this.place(made, length, false);
      this.#made = made;
    }
    return this.current as Float64Array;
  }
}

function isAlike(vector: Vector, other: unknown): boolean {
  return (
    vector.length === (other as Vector | undefined)?.length &&
    vector.constructor === (other as Vector).constructor &&
    (vector.map as unknown) === (other as Vector).map &&
    Object.getPrototypeOf(vector) === Object.getPrototypeOf(other)
  );
}

/** A vector of small integers: what V8 keeps in it changes by itself. */
function filled(length: number): number[] {
  const vector: number[] = [];
  for (let index = 0; index < length; index++) vector.push(0);
  return vector;
}
