/** Columns of primitives and times. */

import { DATE_PROTOTYPE } from "../../lib/values/fake-dates.js";
import { someHaveHiddenProperties } from "../../lib/values/own-properties.js";
import { isBareTime, type TimeClass } from "../../lib/values/time-classes.js";
import type { NullKind } from "../column-type.js";
import { encodeStrings } from "../strings/utf8-encode.js";
import { writeTime } from "../time-words.js";
import { type ColumnPlan, countNulls, plan, planAny } from "./column-plan.js";

/** Returns undefined unless all values are numbers. */
export function planNumbers(values: readonly unknown[], count: number): ColumnPlan | undefined {
  const doubles = doublesOf(values, count);
  return doubles && numbersPlan(doubles);
}

function doublesOf(values: readonly unknown[], count: number): Float64Array | undefined {
  const doubles = new Float64Array(count);
  for (let i = 0; i < count; i++) {
    const value = values[i];
    if (typeof value !== "number") return undefined;
    doubles[i] = value;
  }
  return doubles;
}

/** The first `count` numbers; undefined unless all of them are int32. */
export function intsOf(doubles: Float64Array, count: number): Int32Array | undefined {
  // The first or last value is enough to reject most columns of doubles.
  if (count > 0 && !(isInt(doubles[0]!) && isInt(doubles[count - 1]!))) return undefined;
  const ints = new Int32Array(count);
  for (let i = 0; i < count; i++) {
    const value = doubles[i]!;
    if (!isInt(value)) return undefined;
    ints[i] = value;
  }
  return ints;
}

function isInt(value: number): boolean {
  return (value | 0) === value && !Object.is(value, -0);
}

/** Plans numbers that are already in a typed array. Returns undefined for other values. */
export function planTyped(values: ArrayLike<unknown>): ColumnPlan | undefined {
  if (values instanceof Int32Array)
    return plan({ kind: "int32", nulls: "none" }, asValues(values), values.length, { data: values });
  return values instanceof Float64Array ? numbersPlan(values) : undefined;
}

/** The typed array doubles as the plan's `values`. */
export function numbersPlan(doubles: Float64Array): ColumnPlan {
  const data = intsOf(doubles, doubles.length) ?? doubles;
  return plan({ kind: data === doubles ? "float64" : "int32", nulls: "none" }, asValues(data), data.length, { data });
}

function asValues(numbers: Float64Array | Int32Array): readonly unknown[] {
  return numbers as unknown as readonly unknown[];
}

export function planNullableNumbers(values: readonly unknown[], count: number, nulls: NullKind): ColumnPlan {
  const doubles = new Float64Array(count);
  let nullCount = 0;
  for (let i = 0; i < count; i++) {
    const value = values[i];
    if (typeof value === "number") {
      doubles[i] = value;
    } else {
      nullCount++;
    }
  }
  const data = intsOf(doubles, count) ?? doubles;
  return plan({ kind: data === doubles ? "float64" : "int32", nulls }, values, count, { data, nullCount });
}

export function planStrings(values: readonly unknown[], count: number, nulls: NullKind): ColumnPlan {
  const encoded = encodeStrings(values, count);
  if (encoded === undefined) return planAny(values, count, false);
  const nullCount = nulls === "none" ? 0 : countNulls(values, count);
  return plan({ kind: "utf8", nulls }, values, count, { offsets: encoded.offsets, data: encoded.bytes, nullCount });
}

export function planBooleans(values: readonly unknown[], count: number, nulls: NullKind): ColumnPlan {
  const bits = new Uint8Array(Math.ceil(count / 8));
  for (let i = 0; i < count; i++) {
    if (values[i] === true) bits[i >> 3] = bits[i >> 3]! | (1 << (i & 7));
  }
  return plan({ kind: "bool", nulls }, values, count, {
    data: bits,
    nullCount: nulls === "none" ? 0 : countNulls(values, count),
  });
}

export function planBigints(values: readonly unknown[], count: number, nulls: NullKind): ColumnPlan {
  const data = new BigInt64Array(count);
  let nullCount = 0;
  for (let i = 0; i < count; i++) {
    const value = values[i];
    if (typeof value !== "bigint") {
      nullCount++;
      continue;
    }
    data[i] = value;
    if (data[i] !== value) return planAny(values, count, false);
  }
  return plan({ kind: "bigint", nulls }, values, count, { data, nullCount });
}

export function planDates(
  values: readonly unknown[],
  count: number,
  nulls: NullKind,
  nullCount: number,
): ColumnPlan | undefined {
  const words = new Int32Array(count * 2);
  for (let i = 0; i < count; i++) {
    const value = values[i];
    if (typeof value !== "object" || value === null) continue;
    if (Object.getPrototypeOf(value) !== DATE_PROTOTYPE || Object.keys(value).length > 0) return undefined;
    const time = (value as Date).getTime();
    words[i * 2] = Number.isNaN(time) ? 0 : time | 0;
    words[i * 2 + 1] = Number.isNaN(time) ? -0x80000000 : Math.floor(time / 4294967296);
  }
  if (someHaveHiddenProperties(values, count)) return undefined;
  return plan({ kind: "date", nulls }, values, count, { data: words, nullCount });
}

/** Returns undefined unless all values are of the class `form`, and in the range of its column. */
export function planTimes(
  values: readonly unknown[],
  count: number,
  nulls: NullKind,
  nullCount: number,
  form: TimeClass,
): ColumnPlan | undefined {
  const words = new Int32Array(count * 2);
  for (let i = 0; i < count; i++) {
    const value = values[i];
    if (typeof value !== "object" || value === null) continue;
    if (!isBareTime(value, form) || !writeTime(words, i, value, form)) return undefined;
  }
  if (someHaveHiddenProperties(values, count)) return undefined;
  return plan({ kind: "time", form, nulls }, values, count, { data: words, nullCount });
}
