/** Finds the line of a value that a scan of text has rejected, and suggests a schema. */

import { VolleyError } from "volley";
import { nullValueHint } from "volley/extend";
import { fileList, NO_HIVE_PARTITIONING } from "../base/sql-text.js";
import { withText } from "../types/changed-values.js";
import type { TableColumn } from "../types/sql-type.js";
import { NO_QUOTING, recordsOf } from "./csv-scanner.js";
import type { FileScanSpec, Reader, StagedFile } from "./file-scan.js";
import type { KernelConnection } from "./kernel.js";
import { readChunks } from "./pieces.js";
import { misreadPrefix } from "./text-conversions.js";
import { linesOf, placeOf } from "./text-file.js";

/** A longer schema would bury the rest of the message. */
const SHOWN_COLUMNS_MAX = 30;

/** `problem` is the text of the error with which the scan of this file has failed. */
export async function misreadError(
  problem: string,
  { localPath, part }: StagedFile,
  { spec: { layout, stored }, reader }: { readonly spec: FileScanSpec; readonly reader: Reader },
  connection: KernelConnection,
): Promise<VolleyError | undefined> {
  const check = reader.checks?.find(({ name }) => problem.startsWith(misreadPrefix(name)));
  if (check === undefined) return undefined;
  const table = `read_${layout.format}(${fileList([localPath])}, ${NO_HIVE_PARTITIONING}${reader.options})`;
  const numbered = `(SELECT row_number() OVER (), ${check.test} FROM ${table}) AS rows(number, fails)`;
  const [found] = await (await connection.run(`SELECT number FROM ${numbered} WHERE fails LIMIT 1`)).getRows();
  if (found === undefined) return undefined;

  const isCsv = layout.format === "csv";
  let remaining = Number(found[0]) + (isCsv && layout.header && part.start === 0 ? 1 : 0);
  for (const { line, text } of recordsOf(linesOf(readChunks(localPath)), isCsv ? layout.quoting : NO_QUOTING)) {
    // In CSV with one column, a blank line is a null.
    const isRow = isCsv ? text !== "" || stored.length === 1 : text.trim() !== "";
    if (isRow) remaining--;
    if (remaining > 0) continue;
    const message = `cannot read ${placeOf(part, line, layout)}: ${problem}, such as ${schemaWithText(stored, check.name)}`;
    return new VolleyError("FILE_DAMAGED", message + nullValueHint(problem), { details: { path: part.file.path } });
  }
  return undefined;
}

function schemaWithText(columns: readonly TableColumn[], failed: string): string {
  const shown = columns.length > SHOWN_COLUMNS_MAX ? columns.filter(({ name }) => name === failed) : columns;
  const entries = shown.map(({ name, type }) => {
    const { sql } = withText(type, () => name === failed);
    return `${JSON.stringify(name)}: ${JSON.stringify(sql)}`;
  });
  return `{ ${entries.join(", ")}${shown === columns ? "" : ", ..."} }`;
}
