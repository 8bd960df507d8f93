/** Checks scalars against the column types of a Parquet or Arrow file, and converts them to the form that is stored. */

import {
  bytesOf,
  describeKind,
  hasNanoseconds,
  isRecord,
  isTemporal,
  isUnicode,
  kindOf,
  type ScalarKind,
  type StoredType,
  storedTimeOf,
  tickOf,
  ticksOfTime,
  unscaledDecimal,
  type ValueType,
} from "volley/schema";
import { isJsonColumn, jsonTextOf } from "../base/json-columns.js";
import { LONE_SURROGATE, rowMismatch } from "./row-mismatch.js";

type Encoder = (value: unknown) => unknown;

/** A type that has no children. */
export type LeafType = Exclude<ValueType, { kind: "struct" | "list" | "map" }>;

/** Each function returns undefined for a value that does not fit. A column of an unknown type is stored as text. */
const SCALAR_ENCODERS: Readonly<Record<Exclude<ScalarKind, "date">, Encoder>> = {
  unknown: encodeString,
  string: encodeString,
  number: (value) => (typeof value === "number" ? value : undefined),
  int32: (value) => (typeof value === "number" && value === (value | 0) ? value | 0 : undefined),
  safeint: (value) => (Number.isSafeInteger(value) ? BigInt(value as number) : undefined),
  bigint: (value) => {
    if (typeof value === "bigint") return BigInt.asIntN(64, value) === value ? value : undefined;
    return Number.isSafeInteger(value) ? BigInt(value as number) : undefined;
  },
  boolean: (value) => (typeof value === "boolean" ? value : undefined),
  bytes: (value) => bytesOf(value),
};

const UUID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i;

/** Returns undefined if the encoder of the type's kind suffices. */
function storedEncoder(stored: StoredType): Encoder | undefined {
  if (stored === "float32")
    return (value) => (typeof value === "number" && Object.is(Math.fround(value), value) ? value : undefined);
  if (stored === "uuid") return (value) => (typeof value === "string" && UUID.test(value) ? value : undefined);
  if (isTemporal(stored)) {
    const tick = tickOf(stored);
    const encode = integerEncoder(stored === "date" ? 32 : 64, true);
    return (value) => encode(ticksOfTime(value, tick));
  }
  if (stored === "json") return undefined;
  const bits = stored === "time_ms" ? 32 : Number(/\d+/.exec(stored)?.[0] ?? 64);
  return integerEncoder(bits, !/^u/.test(stored));
}

function integerEncoder(bits: number, isSigned: boolean): Encoder {
  const wrap = isSigned ? BigInt.asIntN : BigInt.asUintN;
  return (value) => {
    if (typeof value !== "bigint" && !Number.isSafeInteger(value)) return undefined;
    const integer = BigInt(value as number | bigint);
    if (wrap(bits, integer) !== integer) return undefined;
    return bits === 64 ? integer : Number(integer);
  };
}

const PROBLEMS: Partial<Record<ValueType["kind"], string>> = {
  unknown: "the field is null in the first rows, so its type is unknown. Pass a schema",
  bigint: "expected a bigint that fits in 64 bits",
  decimal: "expected the text of a decimal that fits the precision and scale of its column without rounding",
};

/** The returned function returns undefined for a value that does not fit. Dates and decimals become integers. */
export function scalarEncoder(type: LeafType): Encoder {
  if (type.kind === "decimal") return (value) => unscaledDecimal(value, type.precision, type.scale);
  if (type.isJson === true) return jsonTextOf;
  if (type.kind === "date") {
    const encode = storedEncoder(storedTimeOf(type))!;
    // Only a column whose unit has been declared may round.
    if (type.stored !== undefined) return encode;
    const fits = (time: unknown) =>
      type.isWide || !hasNanoseconds(time) || (type.roundsTemporal && !(time instanceof Date));
    return (value) => (kindOf(value) === "date" && fits(value) ? encode(value) : undefined);
  }
  return (type.stored && storedEncoder(type.stored)) ?? SCALAR_ENCODERS[type.kind];
}

/** The INVALID_DATA error of a value that does not fit its column. */
export function valueMismatch(path: string, type: ValueType, value: unknown): Error {
  return rowMismatch(path, value, problemOf(type, value));
}

function problemOf(type: ValueType, value: unknown): string {
  if (isJsonColumn(type))
    return "a JSON column holds only null, booleans, finite numbers, strings, arrays and plain objects. Convert it with map first";
  if ("stored" in type && type.stored !== "json") {
    const hint =
      type.stored === "date"
        ? " (a Date must be at midnight UTC)"
        : type.stored === "float32"
          ? " (see Math.fround)"
          : "";
    return `its column has the type ${type.stored}, which cannot hold that exactly${hint}`;
  }
  if (type.kind === "date" && type.roundsTemporal === true && hasNanoseconds(value))
    return 'Delta Lake has no nanoseconds. To round them, save with a schema that has z.date().meta({ stored: "timestamp_us" })';
  if (type.kind === "date" && kindOf(value) === "date" && (type.isWide === true || hasNanoseconds(value)))
    return 'a column holds either nanoseconds or years outside 1678 to 2261. Choose its unit in a schema, with z.date().meta({ stored: "timestamp_ns" }) or "timestamp_us"';
  if (type.kind === "string" && typeof value === "string") return LONE_SURROGATE;
  if (type.kind === "string" && (isRecord(value) || Array.isArray(value)))
    return "expected a string, the type of its column. To store it as JSON text, convert it with JSON.stringify first";
  if (type.kind === "struct" && type.isTuple === true) return `expected an array of ${type.fields.length} elements`;
  return PROBLEMS[type.kind] ?? `expected ${describeKind(type.kind)}, the type of its column`;
}

function encodeString(value: unknown): string | undefined {
  return isUnicode(value) ? value : undefined;
}
