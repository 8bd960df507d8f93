import { childPath, formatScalar, isRecord, kindOf } from "volley/extend";
import { type FormatWriter, lineWriter, TEXT_BATCH_BYTES, type WriteSettings } from "../write/format-writer.js";
import { rowMismatch } from "../write/row-mismatch.js";

/** Ends the recursion for circular rows. */
const DEPTH_MAX = 512;

export function jsonWriter({ partitionBy, codec }: WriteSettings): FormatWriter<string> {
  return {
    extension: ".json",
    codec: codec === "gzip" ? codec : undefined,
    batchBytes: TEXT_BATCH_BYTES,
    encode: (row) =>
      JSON.stringify(
        partitionBy.length > 0 ? toJsonObject(row as Record<string, unknown>, partitionBy, "", 0) : toJson(row, "", 0),
      ),
    open: lineWriter,
  };
}

/** Converts the values that `JSON.stringify` would reject, drop or replace with null. */
function toJson(value: unknown, path: string, depth: number): unknown {
  if (value === null || value === undefined) return null;
  if (typeof value === "string" || typeof value === "boolean" || Number.isFinite(value)) return value;
  if (depth > DEPTH_MAX) throw rowMismatch(path.split(".")[0]!, value, "it is circular or nested too deeply");
  const kind = kindOf(value);
  // A Map becomes a list of pairs, as in saveAsTextFile.
  if (kind === "list" || kind === "map")
    return Array.from(value as Iterable<unknown>, (item) => toJson(item, path, depth + 1));
  const { toJSON } = value as { toJSON?: unknown };
  if (typeof toJSON === "function" && kind !== "date" && kind !== "bytes")
    return toJson(toJSON.call(value), path, depth + 1);
  if (isRecord(value)) return toJsonObject(value, [], path, depth);
  const text = formatScalar(value);
  if (text === undefined) throw rowMismatch(path, value, "JSON cannot hold it. Convert it with map first");
  return text;
}

function toJsonObject(
  record: Record<string, unknown>,
  omitted: readonly string[],
  path: string,
  depth: number,
): Record<string, unknown> {
  // Assigning to a copy also works for a field named __proto__.
  const object = { ...record };
  for (const name of omitted) object[name] = undefined;
  for (const name of Object.keys(object)) {
    const value = object[name];
    if (value !== undefined && typeof value !== "string" && !Number.isFinite(value))
      object[name] = toJson(value, childPath(path, name), depth + 1);
  }
  return object;
}
