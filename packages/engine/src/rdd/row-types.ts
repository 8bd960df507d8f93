/**
 * Helper types for row type inference. Methods that apply only to some RDDs declare `this` as a conditional type of the
 * row, and their callback types are conditional too. If `K` and `V` were inferred from `this: RDD<[K, V]>`, TypeScript
 * would not infer a tuple for `(a, b) => [a[0] + b[0], a[1] + b[1]]`.
 */

import type { RddBase } from "./rdd-base.js";

/**
 * Any row. As a type parameter constraint, it makes TypeScript infer tuples from array literals, including nested ones,
 * while still widening literal types: `[word, 1]` is `[string, number]`.
 */
// biome-ignore lint/suspicious/noConfusingVoidType: a function without a result is a row of undefined
export type Row = Row[] | [] | {} | null | undefined | void;

type IsAny<T> = 0 extends 1 & T ? true : false;

/** The key of a row `[key, value]`. */
// biome-ignore lint/suspicious/noExplicitAny: rows of type any have keys of type any
export type KeyOf<T> = IsAny<T> extends true ? any : T extends readonly [infer K, unknown] ? K : never;

/** The value of a row `[key, value]`. */
// biome-ignore lint/suspicious/noExplicitAny: rows of type any have values of type any
export type ValueOf<T> = IsAny<T> extends true ? any : T extends readonly [unknown, infer V] ? V : never;

/**
 * The required `this` type when the row type does not support a method. No RDD satisfies it, and the name of the
 * missing property serves as the compiler's error message. It extends RddBase so that `RDD<[string, number]>` remains
 * assignable to `RDD<unknown>`.
 */
type Mismatch<Message extends string> = RddBase & { readonly [message in Message]: never };

/** The `this` type of the key-value methods. */
export type PairsOnly<T> = [T] extends [readonly [unknown, unknown]]
  ? RddBase
  : Mismatch<"the rows of this RDD are not [key, value] pairs">;

/** The `this` type of the numeric methods. */
export type NumbersOnly<T> = [T] extends [number] ? RddBase : Mismatch<"the rows of this RDD are not numbers">;

/**
 * Widens T to the type that merging two values may produce. For example, `[x]` is inferred as a one-element tuple, but
 * arrays get concatenated; `0 | 1` is inferred from literals, but numbers get added.
 */
export type Loose<T> = T extends readonly [infer X]
  ? X[]
  : T extends number
    ? number
    : T extends string
      ? string
      : T extends bigint
        ? bigint
        : T extends boolean
          ? boolean
          : T;

/**
 * The widened type of a zero value that accumulates values of type V. `[]` has no element type, so it becomes `V[]`.
 */
export type LooseZero<U, V> = IsAny<U> extends true ? U : U extends readonly never[] ? V[] : Loose<U>;

type NotLoose = Mismatch<"the row type of this RDD does not need widening">;

/** The `this` type of the overloads for row types that need widening. Other RDDs fall through to the next overload. */
export type LooseRows<T> = [Loose<T>] extends [T] ? NotLoose : RddBase;
export type LooseValues<T> = [T] extends [readonly [unknown, unknown]] ? LooseRows<ValueOf<T>> : NotLoose;

/** A function `(a, b) => number`. TypeScript would also accept a function of one row, such as `(row) => row.price`. */
export type Comparator<C extends (a: never, b: never) => number> = C &
  (Parameters<C>["length"] extends 1 ? "a comparator takes two rows: (a, b) => key(a) - key(b)" : unknown);
