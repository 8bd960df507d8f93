/** Checks the local copy of a JSON file for what DuckDB's reader would lose or misreport. */

import { renameSync } from "node:fs";
import { VolleyError } from "volley";
import type { InputFile } from "volley/extend";
import { MULTI_LINE_ADVICE, mayHaveLongNumber, quoteLongNumbers } from "volley/formats";
import { warnOnce } from "volley/internal";
import { withText } from "../types/changed-values.js";
import { isFloat, type SqlType, structType } from "../types/sql-type.js";
import type { Staging } from "./file-scan.js";
import { readChunks, writeChunks } from "./pieces.js";
import { wholeLines } from "./text-file.js";

/** The start of a file that `requireJsonLines` looks at. */
export const JSON_HEAD_BYTES = 256;

/** @throws FILE_DAMAGED if a file that is read as JSON Lines begins with an array, or with an indented object */
export function requireJsonLines(head: Uint8Array, { path }: InputFile): void {
  if (/^\s*(\[|\{\s*\n\s+")/.test(new TextDecoder().decode(head.subarray(0, JSON_HEAD_BYTES))))
    throw new VolleyError("FILE_DAMAGED", `${path}, line 1: expected one JSON object per line. ${MULTI_LINE_ADVICE}`);
}

/** DuckDB parses a number with a fraction as a double, whatever the type of its column. Strings keep their digits. */
export function keepLongNumbers({ spec, file, scratchPath }: Staging, isInferred: boolean): void {
  const used = structType(spec.selected.flatMap((item) => (item.isStored && !item.isUnused ? [item.column] : [])));
  const scalars: SqlType[] = [];
  withText(used, (scalar) => scalars.push(scalar) < 0);
  if (!scalars.some((scalar) => isInferred || !isFloat(scalar)) || !hasLongNumber(file.localPath)) return;
  let hasQuoted = false;
  function* quoted() {
    for (const chunk of wholeLines(readChunks(file.localPath))) {
      const text = mayHaveLongNumber(chunk) ? quoteLongNumbers(chunk.toString("latin1")) : undefined;
      hasQuoted ||= text !== undefined && text.length > chunk.length;
      yield text === undefined ? chunk : Buffer.from(text, "latin1");
    }
  }
  writeChunks(scratchPath("quoted"), quoted());
  file.localPath = scratchPath("json");
  renameSync(scratchPath("quoted"), file.localPath);
  if (hasQuoted && scalars.some(({ id, sql }) => sql === "JSON" || id === "VARIANT"))
    warnOnce(
      "VALUE_STORED_DIFFERENTLY",
      "A JSON file has decimals with more digits than a DOUBLE holds. In a JSON column, they become strings.",
    );
}

function hasLongNumber(path: string): boolean {
  for (const chunk of wholeLines(readChunks(path))) {
    if (mayHaveLongNumber(chunk)) return true;
  }
  return false;
}
