/** Finds the fields that inferred types lack, because they first appear after the sample. They would be lost unnoticed. */

import { VolleyError } from "volley";
import type { InputFile } from "volley/extend";
import { mayHaveLongNumber } from "volley/formats";
import { JsonTape, showValue } from "volley/internal";
import { childPath, entriesOf, isRecord, kindOf } from "volley/schema";
import { withText } from "../types/changed-values.js";
import { childType, type Field, type SqlType, structType } from "../types/sql-type.js";
import { knownFieldsTest, PLAIN_VALUES, planOfType, UNQUOTED_VALUES } from "./known-lines.js";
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
  const isPlainLine = knownFieldsTest(structType(columns), PLAIN_VALUES);
  const isKnownLine = knownFieldsTest(row, UNQUOTED_VALUES);
  const tape = new JsonTape(planOfType(row), JSON.parse);
  let isPlain = true;
  let number = 0;
  for (const lines of wholeLines(readChunks(localPath, CHUNK_BYTES))) {
    const chunk = lines.at(-1) === LINE_FEED ? lines : Buffer.concat([lines, Buffer.of(LINE_FEED)]);
    for (let start = 0, end = 0; start < chunk.length; start = end) {
      number++;
      const slot = tape.findLine(chunk, start);
      end = slot < 0 ? chunk.indexOf(LINE_FEED, start) + 1 : tape.lineEnd;
      if (slot >= 0) {
        isPlain &&= isPlainLine(tape, slot) && !(tape.hasLongNumber && mayHaveLongNumber(chunk, undefined, start, end));
        if (isPlain || isKnownLine(tape, slot)) continue;
      }
      const line = chunk.toString("utf8", start, end).trim();
      isPlain &&= line === "";
      const value = parseLine(line);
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

/** Text of this size stays in the CPU's cache and in V8's young generation. */
export const CHUNK_BYTES = 64 << 10;
const LINE_FEED = 10;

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
