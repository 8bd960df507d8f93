/** Matches the header of a CSV file with the columns of its table. */

import { VolleyError } from "volley";
import type { InputFile } from "volley/extend";
import {
  type CsvDescription,
  hasFieldCount,
  type NullValue,
  normalName,
  nullTexts,
  warnOfRepeatedName,
  warnOfReplacedColumns,
} from "volley/formats";
import { nearestName, showValue, warnOnce } from "volley/internal";
import { reorderedKeys } from "volley/schema";
import { GENERATED_PREFIX, quoteString } from "../base/sql-text.js";
import { type Field, scalarType, type TableColumn } from "../types/sql-type.js";
import type { CsvLayout, Staging } from "./file-scan.js";
import type { KernelConnection } from "./kernel.js";

const LISTED_NAMES_MAX = 20;

/**
 * Returns the columns of a staged file in its own order. Those that the table lacks have generated names.
 *
 * @throws INVALID_DATA if the header lacks a declared column, and FILE_DAMAGED if it is malformed or differs from an inferred one
 */
export async function columnsOfFile(
  layout: CsvLayout,
  { first: header, fields, names }: CsvDescription,
  staging: Staging,
): Promise<readonly TableColumn[]> {
  const { stored } = staging.spec;
  const { file } = staging.file.part;
  // Without a header, the first line may be one of the bad records that are to be skipped.
  const isByPosition = layout.header ? layout.enforceSchema : !layout.isInferred && layout.badRecords === undefined;
  if (
    isByPosition &&
    header?.hasStrayQuote === false &&
    header.fields.length > stored.length &&
    !hasFieldCount(header, stored.length)
  ) {
    const message = `the schema has ${stored.length} columns, but line ${header.line} of ${file.path} has ${header.fields.length} fields. A schema that goes by position needs a column for each field. Declare them all, and select those that you need`;
    throw new VolleyError("FILE_DAMAGED", message, { details: { path: file.path } });
  }
  if (header === undefined || !layout.header) return stored;
  if (header.hasStrayQuote) {
    const message = `the header of ${file.path} has a quote that is not closed at the end of its field. Check the options sep, quote and escape`;
    throw new VolleyError("FILE_DAMAGED", message, { details: { path: file.path } });
  }
  warnOfReplacedColumns(file, names, true);
  if (layout.enforceSchema) {
    checkPositions(stored, names, file);
    if (layout.isHeaderAssumed) await requireHeader(header.fields, stored, layout, file.path, staging.connection);
    return stored;
  }
  const keyToColumn = new Map(stored.map((column) => [column.name.toLowerCase(), column]));
  const columns = names.map((name) => keyToColumn.get(name.toLowerCase()));
  const found = new Set(columns);
  const missing = stored.find((column) => !found.has(column));
  if (layout.isInferred) {
    warnOfRepeatedName(fields, names);
    if (missing !== undefined || columns.includes(undefined)) {
      const first = listNames(stored.map(({ name }) => name));
      const advice = "Read the files separately, or pass a schema with only the columns that they have in common";
      const message = `${file.path} has the header ${listNames(names)}, but the first file has ${first}. ${advice}`;
      throw new VolleyError("FILE_DAMAGED", message, { details: { path: file.path } });
    }
  } else if (missing !== undefined) {
    const unmatched = names.filter((_, position) => columns[position] === undefined);
    const nearest = nearestName(missing.name, unmatched);
    throw new VolleyError(
      "INVALID_DATA",
      `${file.path} has no column ${showValue(missing.name)}. Its header has ${listNames(names)}.` +
        `${nearest === undefined ? "" : ` Did you mean ${showValue(nearest)}?`} To match the schema by position, pass ` +
        `enforceSchema: true, or header: false if the first line is a row`,
      { details: { path: file.path } },
    );
  }
  return columns.map((column, at) => column ?? { name: `${GENERATED_PREFIX}unused${at}`, type: scalarType("VARCHAR") });
}

function listNames(names: readonly string[]): string {
  const shown = names.slice(0, LISTED_NAMES_MAX).map((name) => showValue(name));
  return shown.join(", ") + (names.length > shown.length ? ` and ${names.length - shown.length} more` : "");
}

function checkPositions(columns: readonly Field[], header: readonly string[], { path }: InputFile): void {
  const inFile = header.map(normalName);
  const names = columns.map(({ name }) => name);
  const renamed = names.filter((name, index) => normalName(name) !== inFile[index]);
  if (reorderedKeys(names).some((name) => renamed.includes(name))) requireWrittenOrder(names, path);
  if (renamed.some((name) => inFile.includes(normalName(name))))
    warnOnce(
      "FORMAT_MISMATCH",
      `A CSV file has the header ${listNames(header)}, but enforceSchema reads its columns as ${listNames(names)}. ` +
        "Without that option, the columns are matched by name.",
    );
}

/** @throws INVALID_DATA if the names of a schema that goes by position may not be in the order in which they were written */
export function requireWrittenOrder(names: readonly string[], path: string): void {
  const [key] = reorderedKeys(names);
  if (key === undefined) return;
  throw new VolleyError(
    "INVALID_DATA",
    `${path} is read by position, and the schema has the order ${names.join(", ")}. ` +
      `JavaScript moves keys such as "${key}" to the front of an object. Use names such as "y${key}"`,
    { details: { path } },
  );
}

/**
 * Rejects a first line that has none of the schema's names and fits its types. Spark writes no header by default, and the
 * first row of each such file would be lost. If all columns are text, a row cannot be told from a header.
 *
 * @throws INVALID_DATA
 */
async function requireHeader(
  fields: readonly string[],
  columns: readonly Field[],
  { formats, nullValue }: { formats: Readonly<Record<string, string | undefined>>; nullValue: NullValue },
  path: string,
  connection: KernelConnection,
): Promise<void> {
  const names = columns.map(({ name }) => normalName(name));
  if (fields.some((field) => names.includes(normalName(field))) || columns.every(({ type }) => type.id === "VARCHAR"))
    return;
  const tests = columns.map(({ type }, index) => {
    const field = fields[index] ?? "";
    const format = formats[type.id];
    if (field === "" || nullTexts(nullValue).includes(field)) return "TRUE";
    const text = quoteString(field.replaceAll("\0", " "));
    return `${format === undefined ? `TRY_CAST(${text} AS ${type.sql})` : `try_strptime(${text}, ${quoteString(format)})`} IS NOT NULL`;
  });
  const [row] = await (await connection.run(`SELECT ${tests.join(" AND ")}`)).getRows();
  if (row?.[0] !== true) return;
  throw new VolleyError(
    "INVALID_DATA",
    `${path} seems to have no header: its first line has none of the schema's names, and fits its types. ` +
      "Pass header: false to read that line as a row, or header: true to skip it",
    { details: { path } },
  );
}
