/** Derives the TypeScript types of rows from schemas and joins. Nothing here exists at run time. */

/** The row type of a DataFrame whose columns are not declared. Any column name and any operation compiles. */
// biome-ignore lint/suspicious/noExplicitAny: the columns are unknown until an action runs
export type Row = Record<string, any>;

/** Maps column names to DuckDB's type names, such as `"double"`, `"varchar[]"` or `"integer not null"`. */
export type Schema = Readonly<Record<string, string>>;

/** A schema that gives the rows no type: text in Spark's DDL, or the result of `await df.schema()`. */
export type UntypedSchema = string | readonly { readonly name: string; readonly type: string }[];

/** Names a class of DataFrames without its type arguments, which TypeScript cannot pass as a type parameter. */
export interface FrameKind {
  /** The type of the rows, which `FrameOf` fills in. */
  readonly row: unknown;
  /** The qualified columns, which `FrameOf` fills in. */
  readonly qualifiers: unknown;
  /** The class, with those two as its type arguments. */
  readonly frame: unknown;
}

/** A `DataFrame<T, Q>` or a `StreamingDataFrame<T, Q>`, as `Kind` says. */
export type FrameOf<Kind extends FrameKind, T, Q = unknown> = (Kind & {
  readonly row: T;
  readonly qualifiers: Q;
})["frame"];

/** Shows an intersection as one object type. */
export type Simplify<T> = { [K in keyof T]: T[K] } & {};

/** The names of the columns of a row type. */
export type ColumnName<T> = keyof T & string;

/** The name of a column, or of a field inside one, such as `window.start`. Only an action checks the field. */
export type FieldPathName<T> = ColumnName<T> | `${ColumnName<T>}.${string}`;

/** Adds any other column to a row type, if `T` is untyped. */
export type Untyped<T> = string extends keyof T ? Row : unknown;

/**
 * The row type in which the columns `New` are replaced or appended. The compiler gives up at a depth of 100 types, and each
 * call of a chain adds to that depth. So this is a single mapped type, and `_Values` has the compiler resolve the columns of
 * `T` now, instead of through the whole chain when one is first read.
 */
export type WithColumns<T, New, _Values = T[keyof T]> = {
  [K in keyof (T & New)]: K extends keyof New ? New[K] : T[K & keyof T];
};

/** The row type without the columns `K`. Unlike `Omit`, it keeps the known columns of untyped rows. */
export type Without<T, K> = { [P in keyof T as string extends K ? P : Exclude<P, K>]: T[P] };

type Trim<S extends string> = S extends ` ${infer Rest}` | `${infer Rest} ` ? Trim<Rest> : S;

type NumberType =
  | `${"" | "u"}${"tinyint" | "smallint" | "integer" | "bigint" | "hugeint"}`
  | `${"" | "u"}int${"" | 1 | 2 | 4 | 8 | 16 | 32 | 64 | 128}`
  | `${"decimal" | "numeric" | "dec" | "float"}${"" | `(${string})` | ` (${string})`}`
  | (
      | "byte"
      | "short"
      | "long"
      | "signed"
      | "bignum"
      | "varint"
      | "real"
      | "float4"
      | "float8"
      | "double"
      | "double precision"
    );

type ScalarOf<Name extends string> = Name extends NumberType
  ? number
  : Name extends "boolean" | "bool" | "logical"
    ? boolean
    : Name extends "date" | "datetime" | `timestamp${string}`
      ? Date
      : Name extends "blob" | "bytea" | "binary" | "varbinary"
        ? Uint8Array
        : string;

type Count<S extends string, C extends string> = S extends `${string}${C}${infer Rest}` ? [0, ...Count<Rest, C>] : [];

/** Splits at the commas that are outside parentheses. */
type SplitList<S extends string, Head extends string = ""> = S extends `${infer First},${infer Rest}`
  ? Count<`${Head}${First}`, "("> extends Count<`${Head}${First}`, ")">
    ? [Trim<`${Head}${First}`>, ...SplitList<Rest>]
    : SplitList<Rest, `${Head}${First},`>
  : [Trim<`${Head}${S}`>];

type Member<S> = S extends `"${infer Name}" ${infer Type}`
  ? [Name, Type]
  : S extends `${infer Name} ${infer Type}`
    ? [Name, Type]
    : never;

type StructOf<Body extends string> = { [M in Member<SplitList<Body>[number]> as M[0]]: BaseOf<Trim<M[1]>> | null };

type MapOf<Body extends string> =
  SplitList<Body> extends [infer Key extends string, infer Value extends string]
    ? Map<BaseOf<Key>, BaseOf<Value> | null>
    : Map<unknown, unknown>;

/** Removes the last `[]` or `[n]` from the name of a list or array type. */
type ElementName<S extends string, Head extends string = ""> = S extends `${infer First}[${infer Rest}`
  ? Rest extends `${string}[${string}`
    ? ElementName<Rest, `${Head}${First}[`>
    : Trim<`${Head}${First}`>
  : never;

type BaseOf<S extends string> = S extends `${string}]`
  ? (BaseOf<ElementName<S>> | null)[]
  : S extends `${infer Kind}<${infer Body}>`
    ? Lowercase<Kind> extends "array"
      ? (BaseOf<Trim<Body>> | null)[]
      : Lowercase<Kind> extends "map"
        ? Map<Row[string], Row[string]>
        : Row
    : S extends `${infer Kind}(${infer Body})`
      ? Lowercase<Trim<Kind>> extends "struct"
        ? StructOf<Body>
        : Lowercase<Trim<Kind>> extends "map"
          ? MapOf<Body>
          : ScalarOf<Lowercase<S>>
      : ScalarOf<Lowercase<S>>;

/** The JavaScript type of a value of a DuckDB type, without null. */
export type ValueOf<S extends string> = string extends S
  ? unknown
  : S extends `${infer Base} ${"not null" | "NOT NULL"}`
    ? BaseOf<Trim<Base>>
    : BaseOf<Trim<S>>;

/** The row type of a schema. A field may be null unless its type ends in `not null`. */
export type RowOf<S extends Schema> = {
  -readonly [K in keyof S]: ValueOf<S[K]> | (S[K] extends `${string} ${"not null" | "NOT NULL"}` ? never : null);
} & {};

/** Makes the columns `K` nullable. */
export type Nullable<T, K extends keyof T = keyof T> = { [P in keyof T]: P extends K ? T[P] | null : T[P] };

/** The types of join, with Spark's spellings. `semi` and `anti` return the left rows that have a match, or that have none. */
export type JoinType =
  | "inner"
  | "cross"
  | "outer"
  | `${"left" | "right" | "full"}${"" | "outer" | "_outer"}`
  | `${"" | "left" | "left_"}${"semi" | "anti"}`;

/** The usual name of a type of join. */
export type JoinKind<How extends JoinType> = How extends `${string}semi`
  ? "semi"
  : How extends `${string}anti`
    ? "anti"
    : How extends `left${string}`
      ? "left"
      : How extends `right${string}`
        ? "right"
        : How extends "inner" | "cross"
          ? "inner"
          : "full";

/** The row type of a join whose columns `K` are on both sides and appear once. */
export type Joined<L, R, K extends keyof L & keyof R, How extends JoinType> = How extends "semi" | "anti"
  ? L
  : Simplify<
      { [P in K]: How extends "right" ? R[P] : How extends "full" ? L[P] | R[P] : L[P] } & SideBySide<
        How extends "right" | "full" ? Nullable<Omit<L, K>> : Omit<L, K>,
        How extends "left" | "full" ? Nullable<Omit<R, K>> : Omit<R, K>
      >
    >;

/** The columns of two sides. A name that both have gets the values of either, because `drop` may remove one of them. */
export type SideBySide<L, R> = string extends keyof L | keyof R
  ? L & R
  : [keyof L & keyof R] extends [never]
    ? L & R
    : { [P in keyof L]: L[P] | R[P & keyof R] } & Omit<R, keyof L>;

/** The columns of `T` under the names that `alias` gives them, such as `s.price`. */
export type Qualified<T, Name extends string> = { [K in ColumnName<T> as `${Name}.${K}`]: T[K] };

/** The names of `T` and of its fields, the qualified names of `Q`, and a star for each qualifier, such as `s.*`. */
export type SelectableName<T, Q> = FieldPathName<T & Q> | QualifiedStar<Q>;

type QualifiedStar<Q> = keyof Q extends infer Name
  ? Name extends `${infer Qualifier}.${string}`
    ? `${Qualifier}.*`
    : never
  : never;

/** The row type of the columns that the names `K` mean. */
export type Picked<T, Q, K extends string> = [Exclude<K, keyof T | keyof Q | QualifiedStar<Q>>] extends [never]
  ? PickedColumns<T, Q, K>
  : Simplify<PickedColumns<T, Q, K> & PickedFields<T & Q, Exclude<K, keyof T | keyof Q | QualifiedStar<Q>>>>;

/** The intersection of the columns of each name. */
type PickedFields<T, K> = (K extends string ? (columns: FieldsAt<T, K, never>) => void : never) extends (
  columns: infer All,
) => void
  ? All
  : never;

/** `Null` is null once the path has passed a struct that may be null. What the type does not show is untyped. */
type FieldsAt<T, Path extends string, Null> = string extends keyof T
  ? Row
  : Path extends keyof T
    ? Record<Path, T[Path] | Null>
    : Path extends "*"
      ? { [K in keyof T]: T[K] | Null }
      : Path extends `${infer First extends ColumnName<T>}.${infer Rest}`
        ? FieldsAt<NonNullable<T[First]>, Rest, Null | Extract<T[First], null>>
        : Row;

type PickedColumns<T, Q, K extends string> = keyof Q extends never
  ? Simplify<Pick<T, K & keyof T> & Untyped<T>>
  : string extends keyof T
    ? T
    : Simplify<
        Pick<T, K & keyof T> & {
          [P in keyof Q as P extends `${infer Qualifier}.${infer Own}`
            ? [K & (P | `${Qualifier}.*`)] extends [never]
              ? never
              : Own
            : never]: Q[P];
        }
      >;

/** The qualified columns of a join. Those of a side are null where it had no match, also its keys. */
export type JoinedQualifiers<L, R, How extends JoinType> = keyof L | keyof R extends never
  ? L
  : How extends "semi" | "anti"
    ? L
    : Simplify<(How extends "right" | "full" ? Nullable<L> : L) & (How extends "left" | "full" ? Nullable<R> : R)>;

/** A row that was read with `{ bigints: true }`. The type `number` does not say whether a column is a wide integer. */
export type WithBigints<T> = T extends number
  ? number | bigint
  : T extends Date | Uint8Array
    ? T
    : T extends Map<infer K, infer V>
      ? Map<WithBigints<K>, WithBigints<V>>
      : T extends Set<infer V>
        ? Set<WithBigints<V>>
        : T extends object
          ? { [P in keyof T]: WithBigints<T[P]> }
          : T;

/** The row type of a DataFrame that was created from objects of type `T`: bigints come back as numbers. */
export type StoredAs<T> = T extends bigint
  ? number
  : T extends undefined
    ? null
    : T extends Date | Uint8Array
      ? T
      : T extends Map<infer K, infer V>
        ? Map<StoredAs<K>, StoredAs<V>>
        : T extends readonly (infer Element)[]
          ? StoredAs<Element>[]
          : T extends object
            ? { -readonly [P in keyof T]-?: StoredAs<T[P]> | (undefined extends T[P] ? null : never) }
            : T;
