import { toJsonText } from "volley/extend";
import { type FormatWriter, lineWriter, TEXT_BATCH_BYTES, type WriteSettings } from "../write/format-writer.js";
import { rowMismatch } from "../write/row-mismatch.js";

export function jsonWriter({ partitionBy, compression }: WriteSettings): FormatWriter<string> {
  const omitted = Object.fromEntries(partitionBy.map((name) => [name, undefined]));
  return {
    extension: ".json",
    compression: compression === "gzip" ? compression : undefined,
    batchBytes: TEXT_BATCH_BYTES,
    encode: (row) => toJsonText(partitionBy.length > 0 ? { ...(row as object), ...omitted } : row, rowMismatch),
    open: lineWriter,
  };
}
