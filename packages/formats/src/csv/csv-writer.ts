import { type Field, fieldOf, isUnicode } from "volley/schema";
import { formatColumnValue } from "../write/column-text.js";
import {
  type FormatWriter,
  lineBuffer,
  lineWriter,
  TEXT_BATCH_BYTES,
  type WriteSettings,
} from "../write/format-writer.js";
import { LONE_SURROGATE, requireFields, rowMismatch } from "../write/row-mismatch.js";

export function csvWriter({
  columns,
  partitionBy,
  compression,
  header,
  sep,
  nullValue,
}: WriteSettings): FormatWriter<string[]> {
  const names = columns.map(({ name }) => name);
  const allowedNames = new Set([...names, ...partitionBy]);
  // A reader would drop a byte order mark at the start of a file.
  const special = new RegExp(`["\\r\\n\\x${Buffer.from(sep).toString("hex")}]|^\\ufeff`);
  const quoteIfNeeded = (text: string) =>
    text === "" || text === nullValue || special.test(text) ? `"${text.replaceAll('"', '""')}"` : text;

  function formatField({ name, type }: Field, value: unknown): string {
    if (value === null || value === undefined) return nullValue;
    if (typeof value === "string" && !isUnicode(value)) throw rowMismatch(name, value, LONE_SURROGATE);
    const text = formatColumnValue(value, type);
    if (text !== undefined) return quoteIfNeeded(text);
    throw rowMismatch(name, value, "CSV holds only strings, numbers, bigints, booleans, valid dates and bytes");
  }

  function encode(row: unknown): string {
    const record = requireFields(row, allowedNames, "");
    return columns.map((column) => formatField(column, fieldOf(record, column.name))).join(sep);
  }

  return {
    extension: ".csv",
    compression: compression === "gzip" ? compression : undefined,
    batchBytes: TEXT_BATCH_BYTES,
    createBuffer: () => lineBuffer(encode),
    open(file) {
      if (header && names.length > 0) file.write(Buffer.from(`${names.map(quoteIfNeeded).join(sep)}\n`));
      return lineWriter(file);
    },
  };
}
