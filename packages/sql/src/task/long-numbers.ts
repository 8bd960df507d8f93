/** Keeps the digits of the long numbers in the local copy of a JSON file, which DuckDB's reader would lose. */

import { renameSync } from "node:fs";
import { mayHaveLongNumber, quoteLongNumbers } from "volley/formats";
import { warnOnce } from "volley/internal";
import { withText } from "../types/changed-values.js";
import { fieldType, isFloat, type SqlType, structType } from "../types/sql-type.js";
import type { Staging } from "./file-scan.js";
import { readChunks, writeChunks } from "./pieces.js";
import { wholeLines } from "./text-file.js";

/** A string with the colon that makes it a key, a number, a bracket or the end of a line. */
const TOKEN = /("[^"\\\n]*(?:\\.[^"\\\n]*)*")([ \t]*:)?|-?\d[\d.eE+-]*|[{}[\]\n]/g;

/** DuckDB parses a number with a fraction as a double, whatever the type of its column. Strings keep their digits. */
export function keepLongNumbers({ spec, file, scratchPath }: Staging, isInferred: boolean): void {
  const used = structType(spec.selected.flatMap((item) => (item.isStored && !item.isUnused ? [item.column] : [])));
  const scalars: SqlType[] = [];
  withText(used, (scalar) => scalars.push(scalar) < 0);
  if (!scalars.some((scalar) => isInferred || !isFloat(scalar)) || !hasLongNumber(file.localPath)) return;
  const hasJson = scalars.some(isJson);
  const quote = (text: string) => (hasJson ? quoteOutsideJson(text, used) : quoteLongNumbers(text));
  function* quoted() {
    for (const chunk of wholeLines(readChunks(file.localPath))) {
      const text = mayHaveLongNumber(chunk) ? quote(chunk.toString("latin1")) : undefined;
      yield text === undefined ? chunk : Buffer.from(text, "latin1");
    }
  }
  writeChunks(scratchPath("quoted"), quoted());
  file.localPath = scratchPath("json");
  renameSync(scratchPath("quoted"), file.localPath);
}

const isJson = ({ id, sql }: SqlType) => sql === "JSON" || id === "VARIANT";

/** Like `quoteLongNumbers`, but a number in a JSON column stays one. `text` has whole lines, with one character for each byte. */
function quoteOutsideJson(text: string, row: SqlType): string {
  /** The types of the open objects and arrays. A type is undefined if the query does not read the value. */
  const open: (SqlType | undefined)[] = [];
  let next: SqlType | undefined = row;
  const partOf = (type: SqlType | undefined, key = '""') => {
    if (type === undefined || isJson(type)) return type;
    if (type.id !== "STRUCT") return type.children.at(-1)?.type;
    return fieldType(type, [Buffer.from(key.slice(1, -1), "latin1").toString()]);
  };
  return text.replace(TOKEN, (token, string: string | undefined, colon: string | undefined) => {
    if (token === "\n") {
      open.length = 0;
      next = row;
    } else if (token === "{" || token === "[") {
      open.push(next);
      next = partOf(next);
    } else if (token === "}" || token === "]") next = open.pop();
    else if (colon !== undefined) next = partOf(open.at(-1), string);
    else if (string === undefined) return quoteUnlessJson(token, next);
    return token;
  });
}

function quoteUnlessJson(number: string, type: SqlType | undefined): string {
  const quoted = quoteLongNumbers(number);
  if (quoted === number || type === undefined || !isJson(type)) return quoted;
  warnOnce(
    "PRECISION_LOST",
    "A JSON column has numbers with more digits than a DOUBLE holds, so they were rounded. To keep them, declare the field as a decimal",
  );
  return number;
}

function hasLongNumber(path: string): boolean {
  for (const chunk of wholeLines(readChunks(path))) {
    if (mayHaveLongNumber(chunk)) return true;
  }
  return false;
}
