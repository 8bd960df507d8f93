/**
 * `map`, `reduce`, `forEach` and `from` as loops. V8 puts those of plain arrays in place of their calls, with their callbacks; those of typed arrays, and
 * `Array.from`, it calls, and each number that passes becomes an object: 20 to 60 ns an element instead of 2.
 */

import { TYPED_ARRAYS } from "./typed-arrays.js";

/** For the types all classes are one. */
type Typed = Float64Array;
export type EachElement = (value: unknown, index: number) => unknown;

// As they were before any user's code ran.
const { isView } = ArrayBuffer;
const { getPrototypeOf } = Object;
const { map, reduce, forEach } = Float64Array.prototype;
const [fromOfArrays, fromOfTyped]: readonly unknown[] = [Array.from, Float64Array.from];
const iteratorOfArrays = Array.prototype[Symbol.iterator];
const CLASSES = new Map<unknown, unknown>(TYPED_ARRAYS.map((made) => [made.prototype, made]));

/** What has these methods as loops, for a typed array or a class of arrays; any other value as it is. */
export function vectorLoops(value: unknown): unknown {
  if (typeof value === "function") return hasOwnFrom(value) ? new Maker(value as Float64ArrayConstructor) : value;
  return isView(value) ? new TypedLoops(value as Typed) : value;
}

function hasOwnFrom(made: Function): boolean {
  if (made === Array) return Array.from === fromOfArrays;
  return CLASSES.get(made.prototype) === made && (made as Float64ArrayConstructor).from === fromOfTyped;
}

/** Empty arrays are left to the language: they may have lost their memory, which is an error. */
class TypedLoops {
  readonly #vector: Typed;

  constructor(vector: Typed) {
    this.#vector = vector;
  }

  reduce(f: (total: number, value: number, index: number, vector: Typed) => number, first: number): number {
    const vector = this.#vector;
    const { length } = vector;
    if (vector.reduce !== reduce || length === 0) return vector.reduce(f, first);
    let total = first;
    for (let index = 0; index < length; index++) total = f(total, vector[index] as number, index, vector);
    return total;
  }

  forEach(f: (value: number, index: number, vector: Typed) => void): void {
    const vector = this.#vector;
    const { length } = vector;
    if (vector.forEach !== forEach || length === 0) return vector.forEach(f);
    for (let index = 0; index < length; index++) f(vector[index] as number, index, vector);
  }

  map(f: (value: number, index: number, vector: Typed) => number): Typed {
    const vector = this.#vector;
    const { length } = vector;
    const made = CLASSES.get(getPrototypeOf(vector)) as Float64ArrayConstructor | undefined;
    if (made === undefined || vector.map !== map || length === 0) return vector.map(f);
    const mapped = new made(length);
    for (let index = 0; index < length; index++) mapped[index] = f(vector[index] as number, index, vector);
    return mapped;
  }
}

class Maker {
  readonly #made: Float64ArrayConstructor;

  constructor(made: Float64ArrayConstructor) {
    this.#made = made;
  }

  from(source: unknown, f: EachElement): unknown {
    const made = this.#made;
    const elements = elementsFor(source, f);
    if (elements === undefined) return made.from(source as number[], f as () => number);
    return (made as unknown) === Array ? arrayOf(elements, f) : fillBy(new made(elements.length), elements, f);
  }
}

/** V8 makes a dictionary of an array that is made much longer at once. */
const LENGTH_MAX = 1 << 24;

/** What `from(source, f)` goes through, where `source` is `{ length }` or an array, which it takes as it is at the start; otherwise undefined. */
export function elementsFor(source: unknown, f: unknown): ArrayLike<unknown> | undefined {
  if (typeof source !== "object" || source === null || typeof f !== "function") return undefined;
  const iterator: unknown = (source as unknown[])[Symbol.iterator];
  if (iterator !== undefined) return iterator === iteratorOfArrays ? [...(source as unknown[])] : undefined;
  const { length } = source as unknown[];
  return Number.isInteger(length) && length > 0 && length <= LENGTH_MAX ? (source as unknown[]) : undefined;
}

export function fillBy(target: Typed, elements: ArrayLike<unknown>, f: EachElement): Typed {
  for (let index = 0; index < target.length; index++) target[index] = f(elements[index], index) as number;
  return target;
}

/** Numbers and other values are stored at different places of the code: see `columnar/number-gathers.ts`. */
function arrayOf(elements: ArrayLike<unknown>, f: EachElement): unknown[] {
  const { length } = elements;
  const numbers = new Array<number>(length);
  for (let index = 0; index < length; index++) {
    const value = f(elements[index], index);
    if (typeof value !== "number") return withRest([...numbers.slice(0, index), value], length, elements, f);
    numbers[index] = value;
  }
  return numbers;
}

function withRest(values: unknown[], length: number, elements: ArrayLike<unknown>, f: EachElement): unknown[] {
  for (let index = values.length; index < length; index++) values.push(f(elements[index], index));
  return values;
}
