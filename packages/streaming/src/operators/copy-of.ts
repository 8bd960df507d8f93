import { deserialize, serialize } from "volley/extend";
import { isRecord } from "volley/schema";

/** Deeper data may be circular, which only serialization handles. */
const DEPTH_MAX = 8;

/** Returns a deep copy of plain data, for a user's function that may modify it. */
export function copyOf<T>(value: T): T {
  return copyAt(value, 0) as T;
}

function copyAt(value: unknown, depth: number): unknown {
  if (typeof value !== "object" || value === null) return value;
  if (value instanceof Date) return new Date(value.getTime());
  if (depth < DEPTH_MAX && Array.isArray(value)) return value.map((item) => copyAt(item, depth + 1));
  if (depth >= DEPTH_MAX || !isRecord(value)) return deserialize(serialize(value));
  const copy = { ...value };
  for (const name of Object.keys(copy)) copy[name] = copyAt(copy[name], depth + 1);
  return copy;
}
