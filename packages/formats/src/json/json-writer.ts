import type { OutputWriter } from "volley/extend";
import { toJsonText, toJsonTexts } from "volley/schema";
import {
  type FormatWriter,
  lineBuffer,
  lineWriter,
  TEXT_BATCH_BYTES,
  type WriteSettings,
} from "../write/format-writer.js";
import { rowMismatch } from "../write/row-mismatch.js";

export function jsonWriter({ partitionBy, compression, array }: WriteSettings): FormatWriter<string[]> {
  const omitted = Object.fromEntries(partitionBy.map((name) => [name, undefined]));
  const stored = (row: unknown) => (partitionBy.length > 0 ? { ...(row as object), ...omitted } : row);
  const encode = (row: unknown) => toJsonText(stored(row), rowMismatch);
  const encodeAll = (rows: readonly unknown[]) => toJsonTexts(rows.map(stored), rowMismatch);
  return {
    extension: ".json",
    compression: compression === "gzip" ? compression : undefined,
    batchBytes: TEXT_BATCH_BYTES,
    createBuffer: () => lineBuffer(encode, encodeAll),
    open(file) {
      if (array !== true) return lineWriter(file);
      const elements = arrayWriter(file);
      return { ...lineWriter(elements), finish: elements.finish };
    },
  };
}

/** Writes JSON Lines, which may be cut anywhere, as one array with an element on each line. @internal */
export function arrayWriter(file: Pick<OutputWriter, "write">): Pick<OutputWriter, "write"> & { finish(): void } {
  // A comma is held back until another element follows.
  let pending = "[\n";
  return {
    write(bytes, rows) {
      if (bytes.length === 0) return;
      const lines = Buffer.from(bytes).toString("latin1");
      const endsLine = lines.endsWith("\n");
      const elements = (endsLine ? lines.slice(0, -1) : lines).replaceAll("\n", ",\n");
      file.write(Buffer.from(pending + elements, "latin1"), rows);
      pending = endsLine ? ",\n" : "";
    },
    finish: () => file.write(Buffer.from(pending === "[\n" ? "[]\n" : "\n]\n"), 0),
  };
}
