/** Tells JSON Lines from an array of rows and from indented objects, for the readers of RDDs, DataFrames and streams. */

import { VolleyError } from "volley";
import type { InputFile } from "volley/extend";
import type { OpenText } from "volley/internal";
import { isPartFile } from "../read/open-range.js";
import { MULTI_LINE_ADVICE } from "./array-lines.js";

/** "values" may span lines, and be arrays of rows. With "array", the file must be one array. @internal */
export type JsonShape = "lines" | "array" | "values";

const START_BYTES = 256;
/** A first line that is longer is taken for the whole file. */
const FIRST_LINE_BYTES_MAX = 1 << 20;
const INDENTED_OBJECT = /^\s*\{\s*[\r\n]\s*"/;
const ARRAY_OF_OBJECTS = /^\s*\[\s*(\{|\]\s*$)/;
const INDENTED_ARRAY = /^\s*\[\s*[\r\n]/;

/**
 * @param multiLine the option, if it is stated
 * @param rows what the schema says that a row is
 * @throws INVALID_DATA if the file has to be JSON Lines, but is not. Skipping its bad lines would lose most of its rows.
 * @internal
 */
export function describeJson(
  text: OpenText,
  file: InputFile,
  multiLine: boolean | undefined,
  rows: "objects" | "arrays" | undefined,
): JsonShape {
  if (multiLine === true) return "values";
  const start = text.bytes.first(text.start + START_BYTES).toString("latin1", text.start);
  const mustBeLines = multiLine === false || isPartFile(file) || /\.(jsonl|ndjson)(\.\w+)?$/i.test(file.path);
  const refuse = () => {
    const message = `${file.path} is one JSON array or object, but each line must be a value. ${MULTI_LINE_ADVICE}`;
    return new VolleyError("INVALID_DATA", message, { details: { path: file.path } });
  };
  if (INDENTED_OBJECT.test(start)) {
    if (mustBeLines) throw refuse();
    return "values";
  }
  if (!ARRAY_OF_OBJECTS.test(start)) {
    if (INDENTED_ARRAY.test(start)) throw refuse();
    return "lines";
  }
  const head = text.bytes.first(FIRST_LINE_BYTES_MAX).toString("latin1", text.start).trim();
  const lineEnd = head.search(/[\r\n]/);
  if (lineEnd >= 0 && isJson(head.slice(0, lineEnd))) return "lines";
  if (!mustBeLines && rows !== "arrays") return "array";
  if (lineEnd >= 0 || rows === "objects") throw refuse();
  return "lines";
}

function isJson(line: string): boolean {
  try {
    JSON.parse(line);
    return true;
  } catch {
    // The line is only the start of a value.
    return false;
  }
}
