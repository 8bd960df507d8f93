/** Converts JavaScript values to DuckDB's. A value that does not fit its type is an error, never rounded or wrapped. */

import type { DuckDBBlobValue, DuckDBValue } from "@duckdb/node-api";
import { VolleyError } from "volley";
import { jsonTextOf } from "volley/formats";
import { parseIsoDate, showValue } from "volley/internal";
import {
  asStoredDate,
  bytesOf,
  decimalText,
  entriesOf,
  fieldOf,
  hasNanoseconds,
  isRecord,
  isUnicode,
  isValidDate,
  kindOf,
  savedTimeReporter,
  ticksOfTime,
  unscaledDecimal,
  type ValueType,
} from "volley/schema";
import { duckdb } from "../base/duckdb.js";
import { childType, integerBits, isInteger, isTimestamp, isUnsigned, type SqlType, transferType } from "./sql-type.js";
import { MS_PER_DAY } from "./to-js.js";
import { declaredField, declaredItem } from "./zod-columns.js";

const HAS_OFFSET = /:[\d.]+[+-]/;
const UNIT_ADVICE =
  'Choose its unit in a schema: z.date().meta({ stored: "timestamp_ns" }) keeps nanoseconds, and "timestamp_us" rounds them';

/** Returns a value of the transfer type (see `transferType`). `undefined` becomes NULL. */
export type FromJs = (value: unknown) => DuckDBValue;

/** Where a value of a row goes. */
interface Destination {
  /** The name of its column, unless it is only a part of that. */
  readonly column?: string;
  /** Whether the type comes from the first rows. */
  readonly isInferred?: boolean | undefined;
}

/** `label` names the value in an error, such as `column "id"`. The converter throws INVALID_DATA. */
export function fromJs(
  type: SqlType,
  label: string,
  declared?: ValueType,
  { column, isInferred }: Destination = {},
): FromJs {
  const convert = tryFromJs(type, label, declared, { isInferred });
  // Only a column whose unit has been declared may round.
  const hasNoUnit = isInferred === true || (declared?.kind === "date" && declared.stored === undefined);
  const refusesNanoseconds = hasNoUnit && (type.id === "TIMESTAMP" || type.id === "TIMESTAMP_TZ");
  const report = column !== undefined && isTimestamp(type) ? savedTimeReporter(column) : undefined;
  return (value) => {
    if (value === null || value === undefined) return null;
    report?.(value);
    if (refusesNanoseconds && value instanceof Date && hasNanoseconds(value))
      throw new VolleyError(
        "INVALID_DATA",
        `${label} holds microseconds, but it is ${showValue(value)}. ${UNIT_ADVICE}`,
      );
    const converted = convert(asStoredDate(value));
    if (converted !== undefined) return converted;
    const hint = hintFor(value, type);
    throw new VolleyError("INVALID_DATA", `${label} must be of type ${type.sql}, but it is ${showValue(value)}${hint}`);
  };
}

function dateOf(value: unknown): Date | undefined {
  if (typeof value === "string") return HAS_OFFSET.test(value) ? undefined : parseIsoDate(value);
  return isValidDate(value) ? value : undefined;
}

function hintFor(value: unknown, type: SqlType): string {
  if (typeof value === "number" && isTimestamp(type)) return ". For epoch milliseconds, pass new Date(value)";
  if (typeof value !== "string") return "";
  return isUnicode(value) ? ". To parse text, give it the type varchar, and cast that" : ", which has a lone surrogate";
}

/** Returns a Date or ISO 8601 text as a count of `tick` nanoseconds, rounded down. */
function ticksOf(value: unknown, isInstant: boolean, tick: bigint): bigint | undefined {
  if (typeof value !== "string") return ticksOfTime(value, tick);
  // SQL would read an instant without a zone in the session's, and would ignore the offset of a local time.
  if (isInstant ? !HAS_OFFSET.test(value) && !value.endsWith("Z") : HAS_OFFSET.test(value)) return undefined;
  return ticksOfTime(parseIsoDate(value), tick);
}

/** The returned function returns undefined for a value that does not fit. */
function tryFromJs(
  type: SqlType,
  label: string,
  declared: ValueType | undefined,
  part: Destination,
): (value: unknown) => DuckDBValue | undefined {
  const api = duckdb();
  if (declared?.kind === "unknown" && declared.isJson === true) return jsonTextOf;
  if (declared?.kind === "decimal") {
    // DuckDB's cast would round.
    return (value) => {
      const unscaled = unscaledDecimal(value, declared.precision, declared.scale);
      return unscaled === undefined ? undefined : decimalText(unscaled, declared.scale);
    };
  }
  const { id } = transferType(type);
  const stored = declared !== undefined && "stored" in declared ? declared.stored : undefined;
  if (id === "FLOAT" && stored === "float32")
    return (value) => (typeof value === "number" && Object.is(Math.fround(value), value) ? value : undefined);
  if (id === "DATE" && stored === "date") {
    return (value) => {
      const days = Number(dateOf(value)) / MS_PER_DAY;
      return Number.isInteger(days) ? api.dateValue(days) : undefined;
    };
  }
  if (isInteger(type)) return integerFromJs(integerBits(type), !isUnsigned(type));
  switch (id) {
    case "BOOLEAN":
      return (value) => (typeof value === "boolean" ? value : undefined);
    case "FLOAT":
    case "DOUBLE":
      return (value) => (typeof value === "number" ? value : undefined);
    case "BLOB":
      return (value) => (kindOf(value) === "bytes" ? api.blobValue(bytesOf(value)!) : undefined);
    case "DATE":
      return (value) => {
        const date = dateOf(value);
        return date && api.dateValue(Math.floor(date.getTime() / MS_PER_DAY));
      };
    case "TIMESTAMP":
    case "TIMESTAMP_TZ": {
      const Timestamp = id === "TIMESTAMP" ? api.DuckDBTimestampValue : api.DuckDBTimestampTZValue;
      return (value) => {
        const micros = ticksOf(value, id === "TIMESTAMP_TZ", 1000n);
        return micros === undefined ? undefined : new Timestamp(micros);
      };
    }
    case "TIMESTAMP_NS":
    case "TIMESTAMP_TZ_NS": {
      const Timestamp =
        id === "TIMESTAMP_NS" ? api.DuckDBTimestampNanosecondsValue : api.DuckDBTimestampTZNanosecondsValue;
      return (value) => {
        const nanos = ticksOf(value, id === "TIMESTAMP_TZ_NS", 1n);
        return nanos === undefined || BigInt.asIntN(64, nanos) !== nanos ? undefined : new Timestamp(nanos);
      };
    }
    case "LIST": {
      const element = fromJs(childType(type), `an element of ${label}`, declaredItem(declared), part);
      const isList = (value: unknown): value is Iterable<unknown> => kindOf(value) === "list";
      return (value) => (isList(value) ? api.listValue(Array.from(value, (item) => element(item))) : undefined);
    }
    case "MAP": {
      const map = declared?.kind === "map" ? declared : undefined;
      const toKey = fromJs(childType(type, 0), `a key of ${label}`, map?.key, part);
      const toValue = fromJs(childType(type, 1), `a value of ${label}`, map?.value, part);
      const toEntry = ([key, value]: [unknown, unknown]) => ({ key: toKey(key), value: toValue(value) });
      return (value) => {
        const entries = entriesOf(value)?.map(toEntry);
        // DuckDB does not check the maps of a vector. Two Dates, for example, may be the same key.
        const keys = new Set(entries?.flatMap(({ key }) => (key === null ? [] : identityOf(key, childType(type, 0)))));
        return keys.size === entries?.length ? api.mapValue(entries) : undefined;
      };
    }
    case "STRUCT": {
      const fields = type.children.map(({ name, type }) => ({
        name,
        convert: fromJs(type, `"${name}" of ${label}`, declaredField(declared, name), part),
      }));
      const isTuple = fields.every(({ name }, index) => name === String(index));
      return (value) => {
        const record = isTuple && Array.isArray(value) && value.length === fields.length ? { ...value } : value;
        if (!isRecord(record)) return undefined;
        return api.structValue(
          Object.fromEntries(fields.map(({ name, convert }) => [name, convert(fieldOf(record, name))])),
        );
      };
    }
    default: {
      const isNumeric = type.id === "DECIMAL" || type.id === "BIGNUM";
      const accepted = isNumeric ? ["number", "bigint"] : [];
      return (value) => (isUnicode(value) || accepted.includes(typeof value) ? String(value) : undefined);
    }
  }
}

function integerFromJs(bits: number, signed: boolean): (value: unknown) => DuckDBValue | undefined {
  const [min, limit] = signed ? [-(2 ** (bits - 1)), 2 ** (bits - 1)] : [0, 2 ** bits];
  const convert = bits > 32 ? BigInt : Number;
  return (value) => {
    const isWhole = typeof value === "bigint" || (typeof value === "number" && Number.isInteger(value));
    return isWhole && value >= min && value < limit ? convert(value) : undefined;
  };
}

/** Returns text that is the same for the keys that DuckDB takes for equal. */
function identityOf(key: DuckDBValue, { id }: SqlType): string {
  if (id === "BLOB") return Buffer.from((key as DuckDBBlobValue).bytes).toString("hex");
  return String(id === "FLOAT" ? Math.fround(key as number) : key);
}
