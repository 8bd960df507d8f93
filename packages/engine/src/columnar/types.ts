/**
 * The contract between rows and blocks.
 *
 * A block is an Arrow IPC stream with one schema and any number of record batches. Values round-trip exactly, including
 * `-0`, NaN, undefined as distinct from null, array holes, bigint, Date, typed arrays, Map, Set, RegExp, lone
 * surrogates, class instances, and cycles and shared references within a row. Values that cannot be serialized
 * (functions, symbols, promises, WeakMaps) throw ROW_NOT_TRANSFERABLE.
 */

import type { FlatVectors } from "./decode/flat-vectors.js";
import type { DictionaryStrings } from "./dictionary/dictionary-strings.js";
import type { NumberGathers } from "./encode/number-copy-loops.js";

/** Reads and creates instances of a class with private members from outside the class. */
export interface PrivateFields {
  /**
   * Returns the values of all private fields in declaration order, ancestors first. Throws ROW_NOT_TRANSFERABLE if the
   * object lacks them.
   */
  read(instance: object): readonly unknown[];
  /** Creates an instance with uninitialized private members and no other properties. Throws ROW_NOT_TRANSFERABLE. */
  make(): object;
  /** Sets an instance's private fields to the values that `read` returned for another instance. */
  write(instance: object, values: readonly unknown[]): void;
}

/**
 * The classes that rows may be instances of. The driver assigns the ids, and an executor slot asks it about unknown
 * classes.
 */
export interface ClassRegistry {
  /**
   * Returns a class's id, or undefined if it is unknown here. The driver's registry assigns an id to each new class.
   */
  idOf(constructor: Function): number | undefined;
  /** Returns the class with this id, or throws if there is none. */
  byId(classId: number): Function;
  /** Returns accessors for a class with own or inherited private members, or undefined if they are inaccessible. */
  privateFields?(constructor: Function): PrivateFields | undefined;
  /** Called with a typed array that is being encoded. Of those in one column of a batch, it gets only the first. */
  onView?(view: ArrayBufferView): void;
  /**
   * Copy loops for numeric arrays, which V8 specializes on as it does on classes. Shared by all tasks of a stage
   * program.
   */
  readonly numberGathers?: NumberGathers;
}

/** A lazy view of one record batch. Only the requested data is decoded. */
export interface BatchView {
  readonly rowCount: number;
  /** Size of the columns in bytes, if the batch is stored in columnar form. */
  readonly byteLength: number;
  /** The row shape: a single value, a tuple of `width` elements, or an object with some of `fields`. */
  readonly shape:
    | { readonly kind: "value" }
    | { readonly kind: "tuple"; readonly width: number }
    | {
        readonly kind: "object";
        readonly fields: readonly string[];
        /** For class instances, the fields that some rows lack. */
        readonly inherits?: ReadonlySet<string>;
        /** For plain objects, whether some rows may lack some fields. */
        readonly isPartial?: boolean;
      };
  /** All rows as JavaScript values. Decoded once. */
  rows(): readonly unknown[];
  /**
   * Returns the values of one element, selected by tuple index, by field name, or by undefined for the whole row. The
   * result is a typed array if all values are numbers of one kind, otherwise an array. Decoded once.
   */
  column(element?: Element): ArrayLike<unknown>;
  /**
   * Returns a reader for accessing individual rows by index. The rows reuse the values of any columns already decoded.
   */
  rowReader(): (index: number) => unknown;
  /**
   * Returns the shape of the rows or of a nested element. A nested element is a tuple or object only if it is never
   * null.
   */
  shapeOf(path: readonly (number | string)[]): BatchView["shape"];
  /** Like `column`, as unmaterialized numeric vectors. Returns undefined unless all values are such vectors. */
  vectors(element?: Element): FlatVectors | undefined;
  /** Like `column`, as a zero-copy view, if the element is a string column without nulls. */
  strings?(element?: Element): StringColumn | undefined;
  /**
   * Like `strings` for a dictionary-encoded column, but without expanding each row's bytes. `mayBeNull` allows nulls,
   * which have the index of the empty string.
   */
  dictionaryStrings?(element?: Element, mayBeNull?: boolean): DictionaryColumn | undefined;
}

/** Random access to the rows of a batch. */
export type RowSource = Pick<BatchView, "rowCount" | "rowReader">;

/** An element of the rows, or the path to a nested one, such as `[1, "price"]`. */
export type Element = number | string | readonly (number | string)[];

/** UTF-8 strings. String `i` is `bytes` from `offsets[i]` to `offsets[i + 1]`. The offsets are validated. */
export interface StringColumn {
  readonly bytes: Uint8Array;
  readonly offsets: Int32Array;
  readonly count: number;
}

/** Dictionary-encoded strings. Row `i` has dictionary entry `codes[i]`. The indices are validated. */
export interface DictionaryColumn {
  readonly codes: DictionaryIndices;
  readonly count: number;
  readonly strings: DictionaryStrings;
}

export type DictionaryIndices = Uint8Array | Uint16Array | Uint32Array;
