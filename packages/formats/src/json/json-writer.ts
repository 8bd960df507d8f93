import { toJsonText, toJsonTexts } from "volley/schema";
import {
  type FormatWriter,
  lineBuffer,
  lineWriter,
  TEXT_BATCH_BYTES,
  type WriteSettings,
} from "../write/format-writer.js";
import { rowMismatch } from "../write/row-mismatch.js";

export function jsonWriter({ partitionBy, compression }: WriteSettings): FormatWriter<string[]> {
  const omitted = Object.fromEntries(partitionBy.map((name) => [name, undefined]));
  const stored = (row: unknown) => (partitionBy.length > 0 ? { ...(row as object), ...omitted } : row);
  const encode = (row: unknown) => toJsonText(stored(row), rowMismatch);
  const encodeAll = (rows: readonly unknown[]) => toJsonTexts(rows.map(stored), rowMismatch);
  return {
    extension: ".json",
    compression: compression === "gzip" ? compression : undefined,
    batchBytes: TEXT_BATCH_BYTES,
    createBuffer: () => lineBuffer(encode, encodeAll),
    open: lineWriter,
  };
}
