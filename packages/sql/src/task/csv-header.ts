import { VolleyError } from "volley";
import { reorderedKeys } from "volley/schema";
import { quoteString } from "../base/sql-text.js";
import type { Field } from "../types/sql-type.js";
import type { KernelConnection } from "./kernel.js";

const BY_NAME = "To match columns by name, pass a zod schema";

const normalize = (name: string) => name.trim().toLowerCase();

/**
 * Rejects a first line that has none of the schema's names and fits its types. Spark writes no header by default, and the
 * first row of each such file would be lost. If all columns are text, a row cannot be told from a header.
 *
 * @throws INVALID_DATA
 */
export async function requireHeader(
  fields: readonly string[],
  columns: readonly Field[],
  { formats, nullValue }: { formats: Readonly<Record<string, string | undefined>>; nullValue: string },
  path: string,
  connection: KernelConnection,
): Promise<void> {
  const names = columns.map(({ name }) => normalize(name));
  if (fields.some((field) => names.includes(normalize(field))) || columns.every(({ type }) => type.id === "VARCHAR"))
    return;
  const tests = columns.map(({ type }, index) => {
    const field = fields[index] ?? "";
    const format = formats[type.id];
    if (field === "" || field === nullValue) return "TRUE";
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

/**
 * Checks the names of a schema that goes by position. They may differ from those of the header, which renames the
 * columns, but they must not suggest that the user had another order in mind.
 *
 * @throws INVALID_DATA, with both orders
 */
export function requireSchemaOrder(
  names: readonly string[],
  header: readonly string[] | undefined,
  path: string,
): void {
  const inFile = (header ?? []).map(normalize);
  const renamed = names.filter((name, index) => normalize(name) !== inFile[index]);
  const moved = renamed.filter((name) => inFile.includes(normalize(name)));
  const reordered = reorderedKeys(names).find((name) => renamed.includes(name));
  if (moved.length < 2 && reordered === undefined) return;

  const found = header === undefined ? "is read without a header" : `has the columns ${header.join(", ")}`;
  const advice =
    reordered === undefined
      ? `List them in the order of the header. ${BY_NAME}`
      : `JavaScript moves keys such as "${reordered}" to the front of an object. Use names such as "y${reordered}"${header === undefined ? "" : `. ${BY_NAME}`}`;
  throw new VolleyError(
    "INVALID_DATA",
    `${path} ${found}, but the schema, which goes by position, has the order ${names.join(", ")}. ${advice}`,
    { details: { path } },
  );
}
