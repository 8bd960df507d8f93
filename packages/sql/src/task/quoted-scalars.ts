/**
 * Finds the JSON strings in columns that are declared as numbers or booleans. DuckDB would convert them, and zod's types do
 * not. As with zod, 64-bit integers and decimals may be strings, which is how many writers keep their digits.
 */

import { VolleyError } from "volley";
import { showValue } from "volley/internal";
import { fieldOf, isRecord } from "volley/schema";
import { childType, type Field, integerBits, isFloat, isInteger, type SqlType } from "../types/sql-type.js";
import type { Staging } from "./file-scan.js";
import { readChunks } from "./pieces.js";
import { codeOfBadLine, placeOf, SKIP_ADVICE, wholeLines } from "./text-file.js";
import { CHUNK_BYTES, parseLine } from "./unknown-fields.js";

/** JSON has no such numbers, so they are saved as strings. */
const NOT_FINITE = ["NaN", "Infinity", "-Infinity"];
/** Matches a string that could be converted, or an escape that could hide one. The scan itself rejects other strings. */
const CONVERTIBLE = /"(?:[-+.\d][-+.\de]*|true|false)["\\]|\\u00[2-7]/i;

function rejectsStrings(type: SqlType): boolean {
  return type.id === "BOOLEAN" || isFloat(type) || (isInteger(type) && integerBits(type) < 64);
}

function hasQuotedScalar(value: unknown, type: SqlType): boolean {
  if (typeof value === "string") return rejectsStrings(type) && !NOT_FINITE.includes(value);
  if (type.children.length === 0) return false;
  if (Array.isArray(value)) return value.some((item) => hasQuotedScalar(item, childType(type)));
  if (!isRecord(value)) return false;
  if (type.id === "MAP") return Object.values(value).some((item) => hasQuotedScalar(item, childType(type, 1)));
  return type.children.some((field) => hasQuotedScalar(fieldOf(value, field.name), field.type));
}

/** Describes the first column of a record that has such a string. */
export function quotedScalarProblem(record: unknown, columns: readonly Field[]): string | undefined {
  if (!isRecord(record)) return undefined;
  const column = columns.find(({ name, type }) => hasQuotedScalar(fieldOf(record, name), type));
  return column && `column ${showValue(column.name)} has a string, which is not of type ${column.type.sql}`;
}

/** Returns the keys whose values, or the elements of those, must not be strings. */
function checkedKeys({ name, type }: Field): string[] {
  if (rejectsStrings(type)) return [name];
  return type.children.flatMap((child) => checkedKeys(type.id === "STRUCT" ? child : { name, type: child.type }));
}

/** Checks the columns that the query uses. Only the lines that two patterns select are parsed. @throws FILE_DAMAGED */
export function refuseQuotedScalars({ spec, file }: Staging): void {
  const { localPath, part } = file;
  const used = spec.selected.flatMap((item) => (item.isStored && !item.isUnused ? [item.column] : []));
  const keys = used.flatMap(checkedKeys).map((key) => RegExp.escape(JSON.stringify(key)));
  if (keys.length === 0) return;
  // A key may also be written with escapes.
  const suspectKey = new RegExp(String.raw`(?:${keys.join("|")})\s*:\s*["[{]|\\[u/]`);
  const isSuspect = (text: string) => suspectKey.test(text) && CONVERTIBLE.test(text);
  let linesBefore = 0;
  for (const chunk of wholeLines(readChunks(localPath, CHUNK_BYTES))) {
    const text = chunk.toString();
    const lines = text.split("\n");
    for (const [index, line] of isSuspect(text) ? lines.entries() : []) {
      const problem = isSuspect(line) ? quotedScalarProblem(parseLine(line.trim()), used) : undefined;
      if (problem === undefined) continue;
      const place = placeOf(file, linesBefore + index + 1);
      const message = `cannot read ${place}: ${problem}. Declare it as VARCHAR, and cast it.\n${SKIP_ADVICE}`;
      throw new VolleyError(codeOfBadLine(spec.layout), message, { details: { path: part.file.path } });
    }
    linesBefore += lines.length - 1;
  }
}
