/**
 * Infers the narrowest column type that round-trips all of a column's values. The same pass builds the buffers (typed
 * arrays, UTF-8) that the column is encoded from, since that costs little more than inspecting the values.
 *
 * A value may enter a typed column only if no information is lost, and every row must be checked. For example, -0 is
 * not an int32. Arrays, typed arrays and Dates with extra own properties, their subclasses, and objects with
 * non-enumerable or symbol-keyed properties fall back to kind `any`, whose encoder preserves or rejects them.
 */

import { BoundedMap } from "../../lib/bounded-map.js";
import { VolleyError } from "../../lib/errors.js";
import { enumClassOf, enumNameOf } from "../../lib/values/enum-members.js";
import { isBareArray, someHaveHiddenProperties } from "../../lib/values/own-properties.js";
import { isPlainObject } from "../../lib/values/plain-object.js";
import { isSparseArray } from "../../lib/values/sparse-arrays.js";
import { temporalTypeOf } from "../../lib/values/temporal.js";
import { timeClassOf } from "../../lib/values/time-classes.js";
import { type NullKind, STRUCT_FIELDS_MAX, type StructField, TUPLE_WIDTH_MAX, TYPE_DEPTH_MAX } from "../column-type.js";
import type { ClassRegistry } from "../types.js";
import { openClassIdOf } from "../values/row-classes.js";
import { BatchTooLarge } from "./batch-too-large.js";
import { CellBudget, isSparse, NotATable } from "./cell-budget.js";
import { type ColumnPlan, countNulls, isNull, plan, planAny, planStruct } from "./column-plan.js";
import { NumberGathers } from "./number-copy-loops.js";
import { BYTES, planBytes, planVectors, VECTORS } from "./plan-binary.js";
import {
  numbersPlan,
  planBigints,
  planBooleans,
  planDates,
  planNullableNumbers,
  planNumbers,
  planStrings,
  planTimes,
  planTyped,
} from "./plan-values.js";
import { type Column, gatherOptional, MISSING, structGather, tupleGather } from "./transpose-rows.js";

/** Maximum total number of list elements in a batch. A batch with more is split in half. */
const LIST_ITEMS_MAX = 1 << 24;
/** A single list longer than this falls back to kind `any`, because the flattened copy would not fit in a V8 array. */
const LIST_ROW_MAX = 1 << 26;

const IS_NUMBER = 1;
const IS_STRING = 2;
const IS_BOOLEAN = 4;
const IS_BIGINT = 8;
const IS_OBJECT = 16;
const IS_UNSERIALIZABLE = 32;
const IS_NULL = 64;
const IS_UNDEFINED = 128;
const IS_MISSING = 256;
const ANY_NULL = IS_NULL | IS_UNDEFINED | IS_MISSING;

/** Analyzes a batch's rows, or their nested values at `depth`, as one column. Throws BatchTooLarge. */
export function analyzeColumn(
  values: ArrayLike<unknown>,
  count: number,
  classes: ClassRegistry,
  depth = 0,
): ColumnPlan {
  const typed = planTyped(values);
  if (typed !== undefined) return typed;
  const rows = values as readonly unknown[];
  try {
    return new Analyzer(classes, new CellBudget(rows, count)).column(rows, count, depth, false);
  } catch (error) {
    if (error instanceof NotATable) return planAny(rows, count, true);
    throw error;
  }
}

/** Analyzes [key, value] rows without materializing the pairs. Throws BatchTooLarge. */
export function analyzePairs(
  keys: ArrayLike<unknown>,
  values: ArrayLike<unknown>,
  count: number,
  classes: ClassRegistry,
): ColumnPlan {
  return analyzeKeyed(analyzeColumn(keys, count, classes, 1), values, classes);
}

/** Like `analyzePairs`, for keys that are already analyzed. */
export function analyzeKeyed(keys: ColumnPlan, values: ArrayLike<unknown>, classes: ClassRegistry): ColumnPlan {
  const { count } = keys;
  const children = [keys, analyzeColumn(values, count, classes, 1)];
  return planStruct(undefined, children, count);
}

/** A column whose values are objects or nulls. */
interface Objects {
  readonly values: readonly unknown[];
  /** The values, with a placeholder object substituted for each null. */
  readonly filled: readonly unknown[];
  readonly count: number;
  readonly nulls: NullKind;
  readonly nullCount: number;
  readonly depth: number;
  readonly inList: boolean;
}

class Analyzer {
  readonly #classes: ClassRegistry;
  readonly #budget: CellBudget;

  constructor(classes: ClassRegistry, budget: CellBudget) {
    this.#classes = classes;
    this.#budget = budget;
  }

  get #numbers(): NumberGathers {
    return this.#classes.numberGathers ?? new NumberGathers();
  }

  /** `inList` marks list items. The batch's row count does not bound their number, so each must occupy some space. */
  column(values: readonly unknown[], count: number, depth: number, inList: boolean): ColumnPlan {
    const first = values[0];
    if (typeof first === "number") {
      const numbers = planNumbers(values, count);
      if (numbers !== undefined) return numbers;
    }
    const kinds = kindsOf(values, count);
    const nulls = nullKindOf(kinds & ANY_NULL);
    const kind = kinds & ~ANY_NULL;
    if (nulls === undefined) return planAny(values, count, (kind & IS_OBJECT) !== 0);
    switch (kind) {
      case 0:
        if (count === 0) return plan({ kind: "null", nulls }, values, 0, {});
        return plan({ kind: inList ? "bool" : "null", nulls }, values, count, {
          nullCount: count,
          data: inList ? new Uint8Array(Math.ceil(count / 8)) : undefined,
        });
      case IS_NUMBER:
        return planNullableNumbers(values, count, nulls);
      case IS_STRING:
        return planStrings(values, count, nulls);
      case IS_BOOLEAN:
        return planBooleans(values, count, nulls);
      case IS_BIGINT:
        return planBigints(values, count, nulls);
      case IS_OBJECT:
        return this.#objects(values, count, nulls, depth, inList) ?? planAny(values, count, true);
      default:
        return planAny(values, count, (kind & IS_OBJECT) !== 0);
    }
  }

  /** Returns undefined unless the objects are all of one kind that has a column type. */
  #objects(
    values: readonly unknown[],
    count: number,
    nulls: NullKind,
    depth: number,
    inList: boolean,
  ): ColumnPlan | undefined {
    if (depth >= TYPE_DEPTH_MAX) return undefined;
    const nullCount = nulls === "none" ? 0 : countNulls(values, count);
    const first = values.find((value) => typeof value === "object" && value !== null) as object;
    const prototype = Object.getPrototypeOf(first) as object | null;
    if (prototype === null) return undefined;
    if (first instanceof Date)
      return planDates(values, count, nulls, nullCount) ?? planTimes(values, count, nulls, nullCount, "Date");
    const timeClass = prototype === Object.prototype || Array.isArray(first) ? undefined : timeClassOf(first);
    if (timeClass !== undefined) return planTimes(values, count, nulls, nullCount, timeClass);
    if (ArrayBuffer.isView(first)) this.#classes.onView?.(first);
    const vector = VECTORS.get(prototype);
    if (vector !== undefined) return planVectors(values, count, nulls, nullCount, prototype, vector);
    const bytes = BYTES.get(prototype);
    if (bytes !== undefined) return planBytes(values, count, nulls, nullCount, prototype, bytes);
    const filled = nullCount === 0 ? values : fill(values, count, first);
    const objects: Objects = { values, filled, count, nulls, nullCount, depth, inList };
    // A null takes a cell in every field of a struct or tuple, but only an offset in a list or in kind `any`.
    if (isSparse(count, count - nullCount)) return areBareArrays(values, count) ? this.#lists(objects) : undefined;
    return Array.isArray(first) ? this.#arrays(objects) : this.#structs(objects, prototype);
  }

  #structs(objects: Objects, prototype: object): ColumnPlan | undefined {
    const { values, filled, count, nulls, nullCount, inList } = objects;
    const first = filled[0] as object;
    const isPlain = prototype === Object.prototype || isPlainObject(first);
    const classId = isPlain ? 0 : this.#classId(first, prototype);
    if (classId === undefined) return undefined;
    const isEnumMember = (value: unknown) => enumNameOf(value, prototype) !== undefined;
    if (enumClassOf(prototype) !== undefined && filled.slice(0, count).some(isEnumMember)) return undefined;
    const gathered = gatherStructs(filled, count, prototype);
    if (gathered === undefined || gathered.names.length > STRUCT_FIELDS_MAX) return undefined;
    if (inList && gathered.names.length === 0) return undefined;
    const cells = gathered.columns.length * count;
    if (nullCount > 0 && isSparse(cells, countPresent(gathered.columns, values))) return undefined;
    if (someHaveHiddenProperties(values, count)) return undefined;
    const children = this.#elements(gathered.columns, objects);
    const fields = gathered.names.map((name, index): StructField => ({ name, type: children[index]!.type }));
    const form = isPlain ? "object" : "instance";
    return plan({ kind: "struct", form, classId, fields, nulls }, values, count, { nullCount, children });
  }

  #elements(columns: readonly Column[], { values, count, nullCount, depth, inList }: Objects): ColumnPlan[] {
    if (depth >= 2) this.#budget.spend(columns.length * count);
    if (depth >= 1) this.#budget.spendOnColumns(columns.length);
    if (nullCount > 0) {
      for (const column of columns) blankUnderNulls(column, values);
    }
    return columns.map((column) => planTyped(column) ?? this.column(column as unknown[], count, depth + 1, inList));
  }

  /**
   * Returns the id of a class whose instances have no state beyond their properties, or undefined to use kind `any`.
   */
  #classId(first: object, prototype: object): number | undefined {
    if (isBuiltin(first) || Object.hasOwn(first, "constructor")) return undefined;
    try {
      return openClassIdOf(prototype, this.#classes, first);
    } catch (error) {
      if (VolleyError.is(error, "ROW_NOT_TRANSFERABLE")) return undefined;
      throw error;
    }
  }

  #arrays(objects: Objects): ColumnPlan | undefined {
    const { filled, count, nullCount } = objects;
    const width = (filled[0] as readonly unknown[]).length;
    if (!areBareArrays(objects.values, count)) return undefined;
    if (width === 0 || width > TUPLE_WIDTH_MAX) return this.#lists(objects);
    const numbers = nullCount === 0 ? this.#numbers.tuples(filled, count, width) : undefined;
    if (numbers !== undefined) return this.#tuples(objects, numbers.map(numbersPlan));
    const columns = emptyColumns(width, count);
    if (tupleGather(width)(filled, count, Array.prototype, columns) < count) return this.#lists(objects);
    if (columns.some((column, index) => hasHole(filled, column, count, index))) return undefined;
    return this.#tuples(objects, this.#elements(columns, objects));
  }

  #tuples({ values, count, nulls, nullCount }: Objects, children: readonly ColumnPlan[]): ColumnPlan {
    const fields = children.map((child, index): StructField => ({ name: String(index), type: child.type }));
    return plan({ kind: "struct", form: "tuple", classId: 0, fields, nulls }, values, count, { nullCount, children });
  }

  #lists({ values, count, nulls, nullCount, depth, inList }: Objects): ColumnPlan | undefined {
    const offsets = new Int32Array(count + 1);
    let total = 0;
    for (let i = 0; i < count; i++) {
      const row = values[i];
      if (Array.isArray(row)) {
        if (isSparseArray(row)) return undefined;
        total += row.length;
        if (total > LIST_ITEMS_MAX && this.#budget.rowCount > 1) throw new BatchTooLarge();
        if (total > LIST_ROW_MAX) return undefined;
      }
      offsets[i + 1] = total;
    }
    if (depth >= 2 || inList) this.#budget.spend(total);
    if (depth >= 1) this.#budget.spendOnColumns(1);
    const numbers = this.#numbers.items(values, count, total);
    const child = numbers ? numbersPlan(numbers) : this.column(flatten(values, count, total), total, depth + 1, true);
    return plan({ kind: "list", item: child.type, nulls }, values, count, { nullCount, children: [child], offsets });
  }
}

/** Whether every object among the values is an array without extra properties. */
function areBareArrays(values: readonly unknown[], count: number): boolean {
  for (let i = 0; i < count; i++) {
    const value = values[i];
    if (typeof value === "object" && value !== null && !(Array.isArray(value) && isBareArray(value))) return false;
  }
  return true;
}

function flatten(values: readonly unknown[], count: number, total: number): unknown[] {
  const items = new Array<unknown>(total);
  let at = 0;
  for (let i = 0; i < count; i++) {
    const row = values[i];
    if (!Array.isArray(row)) continue;
    const length = row.length;
    for (let j = 0; j < length; j++) {
      const item: unknown = row[j];
      items[at++] = item === undefined && !(j in row) ? MISSING : item;
    }
  }
  return items;
}

function emptyColumns(width: number, count: number): unknown[][] {
  return Array.from({ length: width }, () => new Array<unknown>(count));
}

function hasHole(rows: readonly unknown[], column: readonly unknown[], count: number, index: number): boolean {
  for (let i = 0; i < count; i++) {
    if (column[i] === undefined && !(index in (rows[i] as unknown[]))) return true;
  }
  return false;
}

function gatherStructs(
  rows: readonly unknown[],
  count: number,
  prototype: object,
): { readonly names: string[]; readonly columns: readonly Column[] } | undefined {
  const names = Object.keys(rows[0] as object);
  if (names.length > STRUCT_FIELDS_MAX) return undefined;
  if (hasEnumerableProperties(prototype)) return gatherOptional(rows, count, prototype);
  const areNumbers = count < TYPED_ROWS_MIN ? names.map(() => false) : numbersIn(rows[0] as object, names);
  for (;;) {
    const columns = areNumbers.map((isNumber) => (isNumber ? new Float64Array(count) : new Array<unknown>(count)));
    const fitting = structGather(names, areNumbers)(rows, count, prototype, columns);
    if (fitting === count) return { names, columns };
    if (!notNumbers(rows[fitting], names, areNumbers)) return gatherOptional(rows, count, prototype);
  }
}

/** With fewer rows typed arrays cost more than they save. */
const TYPED_ROWS_MIN = 64;
const SOMETIMES_MAX = 1000;
/**
 * Names of properties that were numeric in a batch's first row but not in a later one. They are not assumed to be
 * numeric again.
 */
const sometimesNumbers = new BoundedMap<string, true>(SOMETIMES_MAX);

function numbersIn(row: object, names: readonly string[]): boolean[] {
  return names.map((name) => typeof (row as Record<string, unknown>)[name] === "number" && !sometimesNumbers.has(name));
}

/** Clears the `areNumbers` flag of each property that is not a number in `row`. Returns false if none was cleared. */
function notNumbers(row: unknown, names: readonly string[], areNumbers: boolean[]): boolean {
  if (typeof row !== "object" || row === null) return false;
  let found = false;
  for (const [index, name] of names.entries()) {
    if (areNumbers[index] !== true || typeof (row as Record<string, unknown>)[name] === "number") continue;
    areNumbers[index] = false;
    found = true;
    sometimesNumbers.set(name, true);
  }
  return found;
}

/** Whether `for...in`, the fastest way to compare row shapes, would enumerate inherited properties. */
function hasEnumerableProperties(prototype: object): boolean {
  for (const _ in prototype) return true;
  return false;
}

/** Counts the properties that the rows other than nulls really have. */
function countPresent(columns: readonly Column[], rows: readonly unknown[]): number {
  let present = 0;
  for (const column of columns) {
    for (let i = 0; i < column.length; i++) {
      if (column[i] !== MISSING && !isNull(rows[i])) present++;
    }
  }
  return present;
}

/** The fields of a null row are those of the placeholder. Replaces the ones whose size varies, so that they cost nothing. */
function blankUnderNulls(column: Column, rows: readonly unknown[]): void {
  if (!Array.isArray(column)) return;
  const placeholder = column[rows.findIndex(isNull)];
  let blank: unknown;
  if (typeof placeholder === "string") blank = "";
  else if (typeof placeholder === "bigint") blank = 0n;
  else if (typeof placeholder === "object" && placeholder !== null) blank = nullOf(column);
  else return;
  for (let i = 0; i < column.length; i++) {
    if (isNull(rows[i])) column[i] = blank;
  }
}

/** A column has one kind of null, so this is the kind that it already has, if any. */
function nullOf(column: readonly unknown[]): unknown {
  const index = column.findIndex(isNull);
  return index < 0 ? null : column[index];
}

function fill(values: readonly unknown[], count: number, filler: object): unknown[] {
  const filled = new Array<unknown>(count);
  for (let i = 0; i < count; i++) filled[i] = isNull(values[i]) ? filler : values[i];
  return filled;
}

function kindsOf(values: readonly unknown[], count: number): number {
  let kinds = 0;
  for (let i = 0; i < count; i++) {
    const value = values[i];
    // Avoids `switch`, for which V8 materializes the type name and compares strings.
    if (typeof value === "string") kinds |= IS_STRING;
    else if (typeof value === "number") kinds |= IS_NUMBER;
    else if (typeof value === "object") kinds |= value === null ? IS_NULL : IS_OBJECT;
    else if (value === undefined) kinds |= IS_UNDEFINED;
    else if (typeof value === "boolean") kinds |= IS_BOOLEAN;
    else if (typeof value === "bigint") kinds |= IS_BIGINT;
    else kinds |= value === MISSING ? IS_MISSING : IS_UNSERIALIZABLE;
  }
  return kinds;
}

/** Returns undefined if the column mixes different kinds of null. */
function nullKindOf(kinds: number): NullKind | undefined {
  switch (kinds) {
    case 0:
      return "none";
    case IS_NULL:
      return "null";
    case IS_UNDEFINED:
      return "undefined";
    case IS_MISSING:
      return "missing";
    default:
      return undefined;
  }
}

/** Detects built-ins with internal state. Kind `any` encodes some of them and rejects the others. */
function isBuiltin(value: object): boolean {
  return (
    value instanceof Map ||
    value instanceof Set ||
    value instanceof Error ||
    value instanceof Date ||
    value instanceof RegExp ||
    ArrayBuffer.isView(value) ||
    value instanceof ArrayBuffer ||
    value instanceof Number ||
    value instanceof String ||
    value instanceof Boolean ||
    value instanceof BigInt ||
    value instanceof URL ||
    temporalTypeOf(value) !== undefined
  );
}
