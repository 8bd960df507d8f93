/** The language's own vectors, and its ways to make typed arrays, done into arrays that are there. */

import type { ArrayOf } from "../columnar/plan-binary.js";
import { TYPED_ARRAYS } from "../lib/typed-arrays.js";
import { type EachElement, elementsFor, fillBy } from "../lib/vector-loops.js";

export type Vector = Float64Array | number[];

export interface TypedPlace {
  /** An array of a class and a length, with anything in it. */
  typed(made: ArrayOf<Float64Array>, length: number): Float64Array;
}

export const NEW_ARRAYS: TypedPlace = { typed: (made, length) => new made(length) };

/** Shorter ones are emptied by a loop: `fill` costs a call into V8. */
const FILL_LENGTH_MIN = 48;

const CLASSES: ReadonlySet<unknown> = new Set(TYPED_ARRAYS);
const mapArray = Array.prototype.map;
const typedArrayPrototype = Object.getPrototypeOf(Float64Array.prototype) as Float64Array;
const mapTypedArray = typedArrayPrototype.map;
const fromTypedArray: unknown = Float64Array.from;

/** One of the language's own arrays or typed arrays, whose `map` nobody has changed. */
export function isOwnVector(value: unknown): value is Vector {
  if (Array.isArray(value))
    return (
      (value.map as unknown) === mapArray &&
      value.constructor === Array &&
      Object.getPrototypeOf(value) === Array.prototype
    );
  if (!ArrayBuffer.isView(value) || value instanceof DataView) return false;
  const { constructor, map } = value as Float64Array;
  return map === mapTypedArray && CLASSES.has(constructor) && Object.getPrototypeOf(value) === constructor.prototype;
}

/** `new made(argument)`. */
export function newTyped(place: TypedPlace, made: ArrayOf<Float64Array>, argument: unknown): unknown {
  if (!CLASSES.has(made)) return new made(argument as number);
  if (Number.isInteger(argument) && (argument as number) >= 0) return emptied(place.typed(made, argument as number));
  return isOwnVector(argument) ? copyInto(place.typed(made, argument.length), argument) : new made(argument as number);
}

/** `made.from(source, f)`. */
export function typedFrom(place: TypedPlace, made: ArrayOf<Float64Array>, source: unknown, f?: EachElement): unknown {
  if (CLASSES.has(made) && made.from === fromTypedArray) {
    if (f === undefined && isOwnVector(source)) return copyInto(place.typed(made, source.length), source);
    const isTyped = ArrayBuffer.isView(source) && typeof f === "function" && isOwnVector(source);
    const elements = isTyped ? copyInto([], source) : elementsFor(source, f);
    if (elements !== undefined) return fillBy(place.typed(made, elements.length), elements, f as EachElement);
  }
  return Reflect.apply(made.from, made, f === undefined ? [source] : [source, f]);
}

function emptied(vector: Float64Array): Float64Array {
  if (typeof vector[0] === "bigint") return vector.fill(0n as never);
  if (vector.length >= FILL_LENGTH_MIN) return vector.fill(0);
  for (let index = 0; index < vector.length; index++) vector[index] = 0;
  return vector;
}

function copyInto(target: Vector, source: Vector): Vector {
  for (let index = 0; index < source.length; index++) target[index] = source[index] as number;
  return target;
}
