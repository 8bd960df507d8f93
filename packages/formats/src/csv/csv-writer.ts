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

/** A spreadsheet computes a cell that begins like this. The pattern is also valid in DuckDB. @internal */
export const FORMULA_START = /^[=+\-@\t\r]/;

type Dialect = Pick<WriteSettings, "header" | "sep" | "nullValue" | "forSpreadsheet">;

const quoted = (text: string) => `"${text.replaceAll('"', '""')}"`;
const asCell = (text: string) => (FORMULA_START.test(text) ? `'${text}` : text);

function quoter({ sep, nullValue }: Dialect): (text: string) => string {
  // A reader would drop a byte order mark at the start of a file.
  const special = new RegExp(`["\\r\\n\\x${Buffer.from(sep).toString("hex")}]|^\\ufeff`);
  return (text) => (text === "" || text === nullValue || special.test(text) ? quoted(text) : text);
}

/** Returns what precedes the rows of a file. @internal */
export function csvStart(names: readonly string[], dialect: Dialect): string {
  const quoteIfNeeded = quoter(dialect);
  // A reader trims the names without quotes, and looks for another separator in a single one.
  const isMisread = (name: string) => name !== name.trim() || (names.length === 1 && /[,;\t|]/.test(name));
  const cells = dialect.forSpreadsheet ? names.map(asCell) : names;
  const fields = cells.map((name) => (isMisread(name) ? quoted(name) : quoteIfNeeded(name)));
  const header = dialect.header && names.length > 0 ? `${fields.join(dialect.sep)}\n` : "";
  return dialect.forSpreadsheet ? `\ufeff${header}` : header;
}

export function csvWriter(settings: WriteSettings): FormatWriter<string[]> {
  const { columns, partitionBy, compression, sep, nullValue, forSpreadsheet } = settings;
  const names = columns.map(({ name }) => name);
  const allowedNames = new Set([...names, ...partitionBy]);
  const quoteIfNeeded = quoter(settings);

  function formatField({ name, type }: Field, value: unknown): string {
    if (value === null || value === undefined) return nullValue;
    if (typeof value === "string" && !isUnicode(value)) throw rowMismatch(name, value, LONE_SURROGATE);
    const text = formatColumnValue(value, type);
    const mayBeFormula = forSpreadsheet && typeof value === "string" && type.kind !== "decimal";
    if (text !== undefined) return quoteIfNeeded(mayBeFormula ? asCell(text) : text);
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
      const start = csvStart(names, settings);
      if (start !== "") file.write(Buffer.from(start));
      return lineWriter(file);
    },
  };
}
