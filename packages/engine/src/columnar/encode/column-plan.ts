/** The result of analyzing a column: its type and the data to encode it from. */
import type { ColumnType, StructField } from "../column-type.js";
import type { StringDictionaryBuilder } from "../dictionary/dictionary-builder.js";
import type { DictionaryEncoder } from "../dictionary/dictionary-encoder.js";
import { MISSING } from "./transpose-rows.js";

/** An analyzed column, ready to be written as its own type or a wider one. */
export interface ColumnPlan {
  readonly type: ColumnType;
  /** One entry per row. A null is represented by null, undefined or MISSING. */
  readonly values: readonly unknown[];
  readonly count: number;
  readonly nullCount: number;
  /** Fields of a struct, item of a list. */
  readonly children: readonly ColumnPlan[];
  /** The `count + 1` offsets of a string, bytes, list or variable-length vector column. */
  readonly offsets: Int32Array | undefined;
  /** Fixed-width data, UTF-8 or bytes, or a vector's elements. */
  readonly data: ArrayBufferView | undefined;
  /** For kind `any`, whether the values include objects. */
  readonly hasObjects: boolean;
  /**
   * For strings that may be dictionary-encoded: the encoder's state, and the dictionary if `data` already holds
   * indices.
   */
  readonly coder: DictionaryEncoder | undefined;
  readonly dictionary: StringDictionaryBuilder | undefined;
  /** The values would be freshly allocated for this column, so nothing else can reference them. */
  readonly isNew: boolean;
}

/** The same values as one column of kind any. */
export function planAny(values: readonly unknown[], count: number, hasObjects: boolean): ColumnPlan {
  let missing = 0;
  for (let i = 0; i < count; i++) {
    if (values[i] === MISSING) missing++;
  }
  return plan({ kind: "any", nulls: missing > 0 ? "missing" : "none" }, values, count, {
    nullCount: missing,
    hasObjects,
  });
}

export function plan(
  type: ColumnType,
  values: readonly unknown[],
  count: number,
  parts: Partial<
    Pick<ColumnPlan, "nullCount" | "children" | "offsets" | "data" | "coder" | "dictionary" | "hasObjects" | "isNew">
  >,
): ColumnPlan {
  const { nullCount = 0, children = [], offsets, data, coder, dictionary, hasObjects = false, isNew = false } = parts;
  return { type, values, count, nullCount, children, offsets, data, coder, dictionary, hasObjects, isNew };
}

/** V8 would keep an accessor of the plan itself alive until a full collection, and the whole batch with it. */
class LazyValues {
  readonly #make: () => readonly unknown[];
  #values: readonly unknown[] | undefined;

  constructor(make: () => readonly unknown[]) {
    this.#make = make;
  }

  get values(): readonly unknown[] {
    this.#values ??= this.#make();
    return this.#values;
  }
}

/** Makes the plan's `values` lazy. They are only needed if the column must be written as another type. */
export function withLazyValues({ values: _, ...column }: ColumnPlan, make: () => readonly unknown[]): ColumnPlan {
  return Object.assign(new LazyValues(make), column);
}

/** Plans unmaterialized rows from their child columns: objects with the given field names, or tuples. */
export function planStruct(
  names: readonly string[] | undefined,
  children: readonly ColumnPlan[],
  count: number,
): ColumnPlan {
  const fields = children.map(({ type }, index): StructField => ({ name: names?.[index] ?? String(index), type }));
  const form = names === undefined ? "tuple" : "object";
  const rows = plan({ kind: "struct", form, classId: 0, fields, nulls: "none" }, [], count, { children, isNew: true });
  return withLazyValues(rows, () =>
    rowsOf(
      names,
      children.map(({ values }) => values),
      count,
    ),
  );
}

/** Builds rows from columns: objects with the given field names, or tuples. */
export function rowsOf(
  names: readonly string[] | undefined,
  columns: readonly (readonly unknown[])[],
  count: number,
): unknown[] {
  return Array.from({ length: count }, (_, index) => {
    const row = columns.map((column) => column[index]);
    return names === undefined ? row : Object.fromEntries(names.map((name, index) => [name, row[index]]));
  });
}

export function isNull(value: unknown): boolean {
  return value === null || value === undefined || value === MISSING;
}

export function countNulls(values: readonly unknown[], count: number): number {
  let nulls = 0;
  for (let i = 0; i < count; i++) {
    if (isNull(values[i])) nulls++;
  }
  return nulls;
}
