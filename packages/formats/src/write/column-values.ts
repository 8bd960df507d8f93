/**
 * Checks rows against the column types of a Parquet or Arrow file. The result is a copy in a canonical form: null for a
 * missing value, arrays for lists, objects with all fields for structs, and `{ key, value }` entries for maps.
 */

import {
  bytesOf,
  childPath,
  describeKind,
  entriesOf,
  type Field,
  fieldOf,
  isTemporal,
  isUnicode,
  isValidDate,
  kindOf,
  type ScalarKind,
  type StoredType,
  tickOf,
  ticksOfTime,
  unscaledDecimal,
  type ValueType,
} from "volley/extend";
import { LONE_SURROGATE, requireFields, rowMismatch } from "./row-mismatch.js";

type Encoder = (value: unknown) => unknown;

/** V8 represents a substring of at least this length as a slice, which keeps the whole original string in memory. */
const SLICE_LENGTH_MIN = 13;

/** Each function returns undefined for a value that does not fit. A column of an unknown type is stored as text. */
const SCALAR_ENCODERS: Readonly<Record<ScalarKind, Encoder>> = {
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
  date: (value) => (isValidDate(value) ? BigInt(value.getTime()) : undefined),
  bytes: (value) => (kindOf(value) === "bytes" ? new Uint8Array(bytesOf(value)!) : undefined),
};

const UUID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i;

/** Returns undefined if the encoder of the type's kind suffices. */
function storedEncoder(stored: StoredType): Encoder | undefined {
  if (stored === "float32")
    return (value) => (typeof value === "number" && Object.is(Math.fround(value), value) ? value : undefined);
  if (stored === "uuid")
    return (value) => (typeof value === "string" && UUID.test(value) ? encodeString(value) : undefined);
  if (isTemporal(stored)) {
    const [tick, encode] = [tickOf(stored), integerEncoder(stored === "date" ? 32 : 64, true)];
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

/** Returns a function that converts a row to the values of its columns. Dates and decimals become bigints. */
export function columnValuesEncoder(columns: readonly Field[], partitionBy: readonly string[]) {
  return fieldsEncoder(columns, partitionBy, "");
}

/** Returns the values of one column. */
export function columnOf(rows: readonly unknown[][], index: number): unknown[] {
  return rows.map((row) => row[index]);
}

function fieldsEncoder(fields: readonly Field[], ignored: readonly string[], path: string) {
  const names = new Set([...fields.map(({ name }) => name), ...ignored]);
  const encoders = fields.map(({ name, type }) => ({ name, encode: valueEncoder(type, childPath(path, name)) }));
  return (value: unknown): unknown[] => {
    const record = requireFields(value, names, path);
    return encoders.map(({ name, encode }) => encode(fieldOf(record, name)));
  };
}

function valueEncoder(type: ValueType, path: string): Encoder {
  const encode = presentValueEncoder(type, path);
  return (value) => {
    if (value === null || value === undefined) return null;
    const encoded = encode(value);
    if (encoded !== undefined) return encoded;
    throw rowMismatch(path, value, problemOf(type, value));
  };
}

function problemOf(type: ValueType, value: unknown): string {
  if ("stored" in type && type.stored !== "json") {
    const hint =
      type.stored === "date"
        ? " (a Date must be at midnight UTC)"
        : type.stored === "float32"
          ? " (see Math.fround)"
          : "";
    return `its column has the type ${type.stored}, which cannot hold that exactly${hint}`;
  }
  if (type.kind === "string" && typeof value === "string") return LONE_SURROGATE;
  if (type.kind === "struct" && type.isTuple === true) return `expected an array of ${type.fields.length} elements`;
  return PROBLEMS[type.kind] ?? `expected ${describeKind(type.kind)}, the type of its column`;
}

/** The returned function returns undefined for a value that does not fit. The value must not be null. */
export function presentValueEncoder(type: ValueType, path: string): Encoder {
  switch (type.kind) {
    case "struct": {
      const encodeFields = fieldsEncoder(type.fields, [], path);
      const encode = (value: unknown) =>
        Object.fromEntries(encodeFields(value).map((field, at) => [type.fields[at]!.name, field]));
      // A file does not say whether a struct with the fields "0", "1" and so on was a tuple.
      if (!type.fields.every(({ name }, at) => name === String(at))) return encode;
      return (value) => {
        if (Array.isArray(value) && value.length === type.fields.length) return encode({ ...value });
        return type.isTuple === true ? undefined : encode(value);
      };
    }
    case "list": {
      const encodeItem = valueEncoder(type.item, `${path}[]`);
      return (value) => (kindOf(value) === "list" ? Array.from(value as Iterable<unknown>, encodeItem) : undefined);
    }
    case "decimal":
      return (value) => unscaledDecimal(value, type.precision, type.scale);
    case "map":
      return mapEncoder(type, path);
    default:
      return (type.stored && storedEncoder(type.stored)) ?? SCALAR_ENCODERS[type.kind];
  }
}

function mapEncoder(type: ValueType & { kind: "map" }, path: string): Encoder {
  const [encodeKey, encodeValue] = [
    valueEncoder(type.key, `${path}[].key`),
    valueEncoder(type.value, `${path}[].value`),
  ];
  return (map) => {
    return entriesOf(map)?.map(([key, value]) => {
      if (key === null || key === undefined) throw rowMismatch(path, map, "the key of a map cannot be null");
      return { key: encodeKey(key), value: encodeValue(value) };
    });
  };
}

function encodeString(value: unknown): string | undefined {
  if (!isUnicode(value)) return undefined;
  // Slicing a concatenation flattens it into a new string, so the buffered row does not retain a chunk of the input.
  return value.length < SLICE_LENGTH_MIN ? value : ` ${value}`.slice(1);
}
