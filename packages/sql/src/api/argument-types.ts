/** The types of what a DataFrame's methods take as columns, and of the rows that result. Nothing here exists at run time. */

import type { Aliased, Column, Condition, NullIn, OneOrList } from "./column.js";
import type { FieldPathName, Picked, Row, Simplify } from "./row-types.js";

/** The argument of a callback: the columns of a DataFrame, by name. */
export type Columns<T> = { readonly [K in keyof T]-?: Column<T[K]> };

/** The result of a `select` or `agg` callback: the new columns, by name. */
export type Selection = Readonly<Record<string, Column<unknown>>>;

/** The row type of a selection. */
export type Selected<S extends Selection> = { -readonly [K in keyof S]: S[K]["valueType"] } & {};

/** The row type after `unnest`. The fields of a struct that may be null may be null too. */
export type Unnested<T, K extends keyof T> = string extends keyof T
  ? T
  : Simplify<Omit<T, K> & { [F in keyof NonNullable<T[K]>]: NonNullable<T[K]>[F] | NullIn<T[K]> }>;

/** What stands for columns in `select` and `groupBy`: a name, a column, named columns, or a function that returns those. */
export type GroupKey<T> =
  OneOrList<FieldPathName<T> | Column<unknown>> | Selection | ((c: Columns<T>) => Selection | Column<unknown>);

/** An argument of `agg`. An object of strings has the name of a function for each column, as in `{ total: "sum" }`. */
export type Aggregates = OneOrList<Column<unknown>> | Selection | Readonly<Record<string, string>>;

/** A condition, Spark's SQL for one, or a function that returns one. */
export type RowCondition<T> = Condition | string | ((c: Columns<T>) => Condition);

/** The columns that such arguments become. The compiler knows the name of a column only from `alias`. */
export type KeyColumns<T, Q, Keys> = Keys extends readonly [infer Key, ...infer Rest]
  ? (Key extends string
      ? Picked<T, Q, Key>
      : Key extends readonly unknown[]
        ? KeyColumns<T, Q, Key>
        : ComputedKey<Key extends (c: never) => infer R ? R : Key>) &
      KeyColumns<T, Q, Rest>
  : Keys extends readonly []
    ? unknown
    : Row;

type ComputedKey<Key> =
  Key extends Aliased<infer V, infer Name>
    ? Record<Name, string extends Name ? Row[string] : V>
    : Key extends Readonly<Record<string, string>>
      ? Row
      : Key extends Column<infer V>
        ? [V, keyof V] extends [{ start: Date; end: Date }, "start" | "end"]
          ? { window: V }
          : Row
        : { -readonly [K in keyof Key]: Key[K] extends Column<infer V> ? V : never };
