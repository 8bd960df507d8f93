/** Attributes DuckDB's errors to the user's files. */

import { VolleyError } from "volley";
import { LAYOUT_ADVICE, MULTI_LINE_ADVICE } from "volley/formats";
import { ENCODING_ADVICE, nullValueHint } from "volley/internal";
import { parseError } from "../base/duckdb.js";
import type { StagedFile } from "./file-scan.js";
import type { KernelConnection } from "./kernel.js";
import { misreadError, misshapenError } from "./misread-line.js";
import { isConversionError } from "./stored-types.js";
import { isMisreadError, misreadPrefix } from "./text-conversions.js";
import { codeOfBadLine, SKIP_ADVICE } from "./text-file.js";

/** Errors of these kinds say nothing about the input. */
const UNRELATED = ["Out of Memory", "INTERNAL", "FATAL"];
/** Beyond this size, the user gets the error as DuckDB reported it, instead of waiting for the name of a file. */
const MAX_REREAD_BYTES = 2 ** 30;

/**
 * Returns FILE_DAMAGED if a failed query could not read one of its files. DuckDB does not always name the file, so each
 * one is then read on its own. If all can be read, the error came from the query.
 */
export async function findDamagedFile(
  error: unknown,
  staged: readonly StagedFile[],
  connection: KernelConnection,
): Promise<VolleyError | undefined> {
  const { kind, text } = parseError(error);
  if (VolleyError.is(error) || UNRELATED.includes(kind)) return undefined;
  const named = staged.find(({ localPath, query }) => query === undefined || text.includes(localPath));
  if (named !== undefined)
    return (await misshapenError(text, named, connection)) ?? damagedFileError(error, named, staged);
  let bytes = 0;
  for (const file of staged) {
    bytes += file.part.length;
    if (!file.query || (bytes > MAX_REREAD_BYTES && !isMisreadError(text))) break;
    // Reading all columns could stop at a value of one that the query does not use.
    const failed = file.scan?.spec.selected.find(({ column }) => text.startsWith(misreadPrefix(column.name)));
    try {
      await connection.run(`SELECT max(hash(${failed?.alias ?? "COLUMNS(*)"})) FROM (${file.query})`);
    } catch (readError) {
      if (VolleyError.is(readError) || UNRELATED.includes(parseError(readError).kind)) return undefined;
      // This read has all selected columns, so it can fail to convert one that the query does not use.
      const found = parseError(readError).text;
      if (failed === undefined && (isConversionError(found) || isMisreadError(found)) && found !== text) continue;
      const withLine = isMisreadError(found) && file.scan && (await misreadError(found, file, file.scan, connection));
      return withLine || damagedFileError(readError, file, staged);
    }
  }
  return undefined;
}

/** Returns the error for a file that DuckDB cannot read, with the user's paths in place of the local copies. */
export function damagedFileError(
  error: unknown,
  { part, linesAbove = 0, scan }: StagedFile,
  staged: readonly StagedFile[],
): VolleyError {
  // The rest of the message suggests reader options that Volley does not have.
  const advice =
    /Possible (?:fixes|solution)|Try auto-detecting|Try setting|Candidate bindings|Column \S+ is being converted|The search space/i;
  let detail = parseError(error).text.split(advice)[0]!;
  // The values of a line have no names, by which a credential could be hidden. DuckDB puts the problem on the next line.
  detail = detail.replace(/Original Line: (?:.*(?=Expected Number of Columns)|[^\n]*\n)/s, "");
  for (const file of staged) detail = detail.replaceAll(file.localPath, file.part.file.path);
  detail = detail.trim().replace(/\s*\n\s*/g, "; ");
  detail = detail.replace(/(?<=on Line: )\d+/, (line) => String(linesAbove + Number(line)));
  const origin = part.start > 0 && /\bline\b/i.test(detail) ? ` (lines are counted from byte ${part.start})` : "";
  if (/Malformed JSON/.test(detail)) detail += ` ${MULTI_LINE_ADVICE}`;
  if (/Expected Number of Columns/.test(detail)) detail += `\n${LAYOUT_ADVICE}`;
  if (/Invalid unicode|invalid UTF-8/i.test(detail)) detail += `\n${ENCODING_ADVICE}`;
  else if (/Expected Number of Columns|Malformed JSON|Expected OBJECT/.test(detail)) detail += `\n${SKIP_ADVICE}`;
  return new VolleyError(
    codeOfBadLine(scan?.spec.layout),
    `cannot read ${part.file.path}${origin}: ${detail}${nullValueHint(detail)}`,
  );
}
