/** Finds the fields that inferred types lack, because they first appear after the sample. They would be lost unnoticed. */

import { VolleyError } from "volley";
import type { InputFile } from "volley/extend";
import { mayHaveLongNumber } from "volley/formats";
import { showValue } from "volley/internal";
import { childPath, entriesOf, isRecord, kindOf } from "volley/schema";
import { withText } from "../types/changed-values.js";
import { childType, type Field, type SqlType, structType } from "../types/sql-type.js";
import { readChunks } from "./pieces.js";
import { TEXT_ADVICE, wholeLines } from "./text-file.js";

/** Returns the path of the first field of a value that is not null and that its type lacks. */
export type UnknownFieldFinder = (value: unknown) => string | undefined;

/**
 * Returns undefined for a type whose values need no check. A field that was always null is as unknown as a missing one.
 * The finder also returns a field that has a string, if the id of its type is in `stringless`.
 */
export function unknownFieldFinder(
  type: SqlType,
  path = "",
  stringless: readonly string[] = [],
): UnknownFieldFinder | undefined {
  if (stringless.includes(type.id)) return (value) => (typeof value === "string" ? path : undefined);
  if (type.id === "SQLNULL" && path !== "")
    return (value) => (value === null || value === undefined ? undefined : path);
  if (type.id === "LIST" || type.id === "MAP") {
    const find = unknownFieldFinder(childType(type, type.id === "MAP" ? 1 : 0), `${path}[]`, stringless);
    if (find === undefined) return undefined;
    return (value) => {
      const items =
        type.id === "MAP" ? entriesOf(value)?.map(([, item]) => item) : kindOf(value) === "list" ? value : [];
      for (const item of (items ?? []) as Iterable<unknown>) {
        const found = find(item);
        if (found !== undefined) return found;
      }
      return undefined;
    };
  }
  if (type.id !== "STRUCT") return undefined;
  const fields = new Map(
    type.children.map(({ name, type }) => [name, unknownFieldFinder(type, childPath(path, name), stringless)]),
  );
  return (value) => {
    if (!isRecord(value)) return undefined;
    for (const name of Object.keys(value)) {
      const field = value[name];
      if (field === null || field === undefined) continue;
      const found = fields.has(name) ? fields.get(name)?.(field) : childPath(path, name);
      if (found !== undefined) return found;
    }
    return undefined;
  };
}

/**
 * Checks the local copy of a part of a JSON Lines file. DuckDB has no such check once the types are given. The same pass
 * finds out whether the file has only `PLAIN_VALUES` and no rounded number, which saves checking those columns as text.
 */
export function requireKnownFields(
  localPath: string,
  columns: readonly Field[],
  usedNames: readonly string[],
  file: InputFile,
  placeOf: (line: number) => string,
): { isPlain: boolean } {
  // A string in a column that the query does not use changes no answer.
  const row = structType(
    columns.map(({ name, type }) => ({
      name,
      type: withText(type, ({ id }) => id !== "SQLNULL" && !usedNames.includes(name)),
    })),
  );
  const findUnknown = unknownFieldFinder(row);
  const find = unknownFieldFinder(row, "", Object.keys(UNQUOTED_VALUES));
  const isPlainLine = lineTest(structType(columns), PLAIN_VALUES);
  const isKnownLine = lineTest(row, UNQUOTED_VALUES);
  let isPlain = true;
  let number = 0;
  for (const chunk of wholeLines(readChunks(localPath, CHUNK_BYTES))) {
    isPlain &&= !mayHaveLongNumber(chunk);
    const lines = chunk.toString().split("\n");
    if (lines.at(-1) === "") lines.pop();
    for (const line of lines) {
      number++;
      isPlain &&= isPlainLine(line);
      const value = isPlain || isKnownLine(line) ? undefined : parseLine(line.trim());
      const field = find?.(value);
      if (field === undefined) continue;
      const problem =
        findUnknown?.(value) === field
          ? `has the field ${showValue(field)}, which has no value in the rows from which the columns were inferred. Pass a schema, which names the fields to read`
          : `has a string in the field ${showValue(field)}, which has none in the rows from which the columns were inferred. Pass a schema with a type that holds it, such as VARCHAR\n${TEXT_ADVICE}`;
      throw new VolleyError("INVALID_DATA", `${placeOf(number)} ${problem}`, { details: { path: file.path } });
    }
  }
  return { isPlain };
}

type Patterns = Readonly<Record<string, string>>;

/** The JSON values that DuckDB's reader converts exactly, by the id of their type. */
export const PLAIN_VALUES: Patterns = {
  BIGINT: String.raw`-?\d{1,18}|null`,
  DOUBLE: String.raw`-?\d{1,15}(?:\.\d+)?(?:[eE][+-]?\d\d?)?|null`,
  BOOLEAN: "true|false|null",
};

/** The inferred types that DuckDB's reader would also convert a string to, with the values that are not strings. */
const UNQUOTED_VALUES: Patterns = Object.fromEntries(
  ["BIGINT", "DOUBLE", "HUGEINT", "DECIMAL", "BOOLEAN"].map((id) => [id, String.raw`[\w.+-]+`]),
);

function lineTest(row: SqlType, scalars: Patterns): (line: string) => boolean {
  const pattern = knownFieldsPattern(row, scalars);
  if (pattern.length > PATTERN_LENGTH_MAX) return () => false;
  const expression = new RegExp(`^${pattern}?\\s*$`);
  return (line) => line.length <= PATTERN_LENGTH_MAX && expression.test(line);
}

/** Text of this size stays in the CPU's cache and in V8's young generation. */
export const CHUNK_BYTES = 64 << 10;
/** Beyond this length of a line or a pattern, matching is no faster than parsing, and needs much stack. */
const PATTERN_LENGTH_MAX = 8192;
const SCALAR = String.raw`"[^"\\]*(?:\\.[^"\\]*)*"|[\w.+-]+`;

/** Matches a name as a JSON string. */
export function keyPattern(name: string): string {
  return JSON.stringify(name).replace(/[\\^$.*+?()[\]{}|]/g, "\\$&");
}

/** Matches only JSON values without unknown fields, several times faster than parsing. The rest has to be parsed. */
function knownFieldsPattern(type: SqlType, scalars: Patterns): string {
  const series = (open: string, item: string, close: string) =>
    String.raw`(?:null|${open}\s*(?:(?:${item})\s*(?:,\s*|(?=${close})))*${close})`;
  if (type.id === "SQLNULL") return "null";
  if (type.id === "LIST") return series("\\[", knownFieldsPattern(childType(type), scalars), "\\]");
  if (type.id !== "STRUCT") return `(?:${scalars[type.id] ?? SCALAR})`;
  const keysByPattern = new Map<string, string[]>();
  for (const field of type.children) {
    const pattern = knownFieldsPattern(field.type, scalars);
    keysByPattern.set(pattern, [...(keysByPattern.get(pattern) ?? []), keyPattern(field.name)]);
  }
  const members = Array.from(keysByPattern, ([pattern, keys]) => String.raw`(?:${keys.join("|")})\s*:\s*${pattern}`);
  return series("\\{", members.join("|"), "\\}");
}

/** A string, or what DuckDB accepts beyond JSON: trailing commas, NaN and infinities. */
const STRING_OR_EXTENSION = /("[^"\\]*(?:\\.[^"\\]*)*")|(,)(?=\s*[\]}])|-?(?:nan|inf(?:inity)?)/gi;

/** Returns undefined for a line that DuckDB does not accept. */
export function parseLine(line: string): unknown {
  if (line === "") return undefined;
  return tryParse(line) ?? tryParse(line.replace(STRING_OR_EXTENSION, (_, text, comma) => text ?? (comma ? "" : "0")));
}

function tryParse(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    // The scan reports a malformed line, with its position.
    return undefined;
  }
}
