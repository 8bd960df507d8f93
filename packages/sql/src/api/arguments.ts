/** Checks of the arguments that TypeScript cannot check in JavaScript programs. */

import { VolleyError } from "volley";
import type { TableField } from "volley/formats";
import { showValue } from "volley/internal";
import { isRecord, isZodSchema } from "volley/schema";
import { requireDistinct } from "../analysis/schema.js";
import { quotedParts, withoutQuotedParts } from "../base/sql-text.js";
import type { GivenSchema } from "../sources/table.js";
import { duckDbType, parseSchema } from "../spark/text/parse-columns.js";
import { tableSqlType } from "../types/delta-types.js";
import { zodColumns } from "../types/zod-columns.js";

export function invalidArgument(method: string, expected: string, actual: unknown): VolleyError {
  return new VolleyError("INVALID_ARGUMENT", `${method} takes ${expected}, not ${showValue(actual)}`);
}

export function tablePath(path: string | URL, method: string): string {
  const location: unknown = path instanceof URL ? path.href : path;
  if (typeof location !== "string" || location === "") throw invalidArgument(method, "the path of one table", path);
  return location;
}

export function requireNames(names: readonly unknown[], method: string, minimum = 0): asserts names is string[] {
  if (names.length < minimum) throw new VolleyError("INVALID_ARGUMENT", `${method} takes at least one column`);
  for (const name of names) {
    if (typeof name !== "string" || name === "" || name.includes("\0"))
      throw invalidArgument(method, "names as strings", name);
  }
}

/** Returns the parameters among the arguments that follow a text. */
export function namedParameters(given: readonly unknown[], method: string): Readonly<Record<string, unknown>> {
  const [parameters = {}, ...others] = given;
  if (isRecord(parameters) && others.every((value) => value === undefined)) return parameters;
  throw invalidArgument(method, "the text and one object of named parameters", given);
}

/** Type names are copied, so that later changes to the object do not change a DataFrame. */
export function givenSchema(schema: unknown, method: string): GivenSchema | undefined {
  if (schema === undefined) return undefined;
  if (isZodSchema(schema)) return { kind: "zod", ...zodColumns(schema, method) };
  if (typeof schema === "string") {
    const fields = parseSchema(schema, method);
    const names = fields.map(({ name }) => name);
    requireNames(names, method);
    requireDistinct(names);
    const typeName = ({ type, declaration }: TableField) =>
      `${tableSqlType(type).sql}${declaration?.isNotNull ? " not null" : ""}`;
    // An object would put a name such as `2024` first.
    return { kind: "names", types: new Map(fields.map((field) => [field.name, typeName(field)])) };
  }
  if (Array.isArray(schema) && schema.length > 0 && schema.every((column) => typeof column?.type === "string")) {
    const names = schema.map(({ name }) => name);
    requireNames(names, method);
    requireDistinct(names);
    return { kind: "names", types: new Map(schema.map(({ name, type }) => [name, type])) };
  }
  const types = isRecord(schema) ? Object.values(schema) : [];
  if (types.length === 0 || !types.every((type) => typeof type === "string")) {
    const expected =
      'a schema of zod 4, such as z.object({ id: z.int() }), of type names, such as { id: "integer" }, in Spark\'s DDL, such as "id int, tags array<string>", a StructType, or the result of await df.schema()';
    throw invalidArgument(method, expected, schema);
  }
  requireNames(Object.keys(schema as object), method);
  return {
    kind: "names",
    types: new Map(Object.entries(schema as Record<string, string>).map(([name, type]) => [name, duckDbType(type)])),
  };
}

export function namesInSchema(schema: GivenSchema | undefined): string[] | undefined {
  return schema && (schema.kind === "zod" ? schema.columns.map(({ name }) => name) : [...schema.types.keys()]);
}

/** Returns the text of a tagged template as it is written. A backslash escapes only a backtick and `${`. */
export function templateParts(strings: TemplateStringsArray, method: string, expected: string): string[] {
  if (!Array.isArray(strings) || !("raw" in strings)) throw invalidArgument(method, expected, strings);
  return strings.raw.map((part) => part.replace(/\\(`|\$\{)|\\\\/g, (all, escaped?: string) => escaped ?? all));
}

const OUTSIDE_QUOTES = "Move it out of the quotes, and join strings with ||";

/** Rejects a template value inside quotes, where SQL would read its placeholder as text. */
export function requireUnquotedValues(parts: readonly string[], method: string): void {
  // NUL marks the values, because a parameter's name could begin or end a dollar-quoted string.
  const quoted = quotedParts(parts.map((part) => part.replaceAll("\0", " ")).join("\0")).find((part) =>
    part.includes("\0"),
  );
  if (quoted === undefined) return;
  const shown = quoted.replaceAll("\0", `\${…}`);
  throw new VolleyError(
    "INVALID_ARGUMENT",
    `${method}: the value in ${shown} would be ignored, because values never become text. ${OUTSIDE_QUOTES}: '%' || \${term} || '%'`,
  );
}

/** Rejects a named parameter that occurs only inside quotes. As in DuckDB, a string may spell one that is also used. */
export function requireUnquotedParameters(text: string, names: readonly string[]): void {
  const placeholders = (sql: string) => sql.match(/\$[\p{L}\p{N}_]+/gu) ?? [];
  const unused = new Set(names.map((name) => `$${name.toLowerCase()}`));
  for (const name of placeholders(withoutQuotedParts(text))) unused.delete(name.toLowerCase());
  for (const quoted of quotedParts(text)) {
    const inner = quoted.replace(/^(\$\w*\$)([\s\S]*)\1$/, "$2");
    const name = placeholders(inner).find((found) => unused.has(found.toLowerCase()));
    if (name === undefined) continue;
    throw new VolleyError(
      "INVALID_ARGUMENT",
      `sql: the parameter in ${quoted} would be ignored, because values never become text. ${OUTSIDE_QUOTES}: '%' || ${name} || '%'`,
    );
  }
}

export function requireFractions<T extends number | readonly number[]>(fractions: T, method: string): T {
  if ([fractions].flat().every((fraction) => typeof fraction === "number" && fraction >= 0 && fraction <= 1))
    return fractions;
  throw invalidArgument(method, "fractions from 0 to 1", fractions);
}
