/** The column types that share a JavaScript type with another, such as DATE and TIMESTAMP, which are both a Date. */

import { VolleyError } from "volley";
import { showValue } from "volley/internal";

/** A `local_timestamp` has no time zone. A `time` is an integer count of its unit since midnight. */
export type StoredType =
  | `${"int" | "uint"}${8 | 16}`
  | `uint${32 | 64}`
  | "float32"
  | "uuid"
  | "json"
  | "date"
  | `${"timestamp" | "local_timestamp" | "time"}_${"ms" | "us" | "ns"}`;

/** The kind of the values that readers return for each type. */
export const STORED_TYPE_KINDS = {
  int8: "int32",
  int16: "int32",
  uint8: "int32",
  uint16: "int32",
  uint32: "safeint",
  uint64: "bigint",
  float32: "number",
  uuid: "string",
  json: "string",
  date: "date",
  timestamp_ms: "date",
  timestamp_us: "date",
  timestamp_ns: "date",
  local_timestamp_ms: "date",
  local_timestamp_us: "date",
  local_timestamp_ns: "date",
  time_ms: "int32",
  time_us: "bigint",
  time_ns: "bigint",
} as const satisfies Record<StoredType, string>;

/** Whether the type is a date or a timestamp. Rows hold those as a Date, or as ISO 8601 text. */
export function isTemporal(
  stored: StoredType | undefined,
): stored is Extract<StoredType, "date" | `${string}timestamp${string}`> {
  return stored !== undefined && STORED_TYPE_KINDS[stored] === "date";
}

/** Checks the `stored` entry of the metadata of a schema whose values have this kind. */
export function declaredStoredType(declared: unknown, kind: string): StoredType {
  const family = (of: string) => (of === "int32" || of === "safeint" ? "number" : of);
  const fits = (stored: StoredType) =>
    family(STORED_TYPE_KINDS[stored]) === family(kind) || (kind === "string" && isTemporal(stored));
  const allowed = (Object.keys(STORED_TYPE_KINDS) as StoredType[]).filter(fits);
  if (allowed.includes(declared as StoredType)) return declared as StoredType;
  throw new VolleyError(
    "INVALID_ARGUMENT",
    `a schema of this type cannot be stored as ${showValue(declared)}. Its stored types are: ${allowed.join(", ") || "none"}`,
  );
}
