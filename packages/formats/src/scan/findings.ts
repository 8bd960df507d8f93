/** Says what the readers have found out about a file, for `explain()`. Each finding is written as the option that states it. */

import type { InputFile } from "volley/extend";
import { type OpenText, showValue, withoutSecrets } from "volley/internal";
import type { CsvFindings } from "../base/csv-findings.js";
import { declaredColumns } from "../csv/csv-reader.js";
import { hasTime } from "../csv/date-formats.js";
import { type CsvDescription, describeCsv } from "../csv/describe-csv.js";
import { storedColumns } from "../csv/sample-csv.js";
import type { JsonShape } from "../json/describe-json.js";
import { shapeOfJson } from "../json/json-reader.js";
import { readFileStart, type SampleCall } from "../read/file-start.js";
import type { ReadSettings } from "./read-task.js";

/** Returns undefined for a file that has nothing unusual. @internal */
export function findingsText(
  text: OpenText,
  layout: CsvDescription | JsonShape,
  { formats }: CsvFindings,
): string | undefined {
  const found = text.isTranscoded ? [`encoding: "${text.encoding}"`] : [];
  if (typeof layout === "string") {
    if (layout !== "lines") found.push("multiLine: true");
  } else {
    if (layout.isSepFound) found.push(`sep: ${JSON.stringify(layout.quoting.sep)}`);
    if (layout.first !== undefined && layout.start > text.start) found.push(`skip: ${layout.first.row}`);
  }
  const optionToNames = new Map<string, string[]>();
  for (const [name, format] of formats) {
    const option =
      typeof format === "string"
        ? `${hasTime(format) ? "timestampFormat" : "dateFormat"}: ${JSON.stringify(format)}`
        : `decimal: "${format.decimal}"`;
    const names = optionToNames.get(option) ?? [];
    names.push(name);
    optionToNames.set(option, names);
  }
  for (const [option, names] of optionToNames) found.push(`${option} for ${showValue(names)}`);
  return found.length === 0 ? undefined : found.join(", ");
}

/** Describes the first file of a reader of RDDs. */
export async function findingsOfFile(file: InputFile, settings: ReadSettings, findings: CsvFindings, call: SampleCall) {
  const { text } = await readFileStart(file, 2 << 20, call, settings.encoding);
  const declared = declaredColumns(settings.type);
  const layout = settings.csv
    ? describeCsv(text, file, settings.csv, declared && storedColumns(file, declared))
    : shapeOfJson(text, file, settings.type, settings);
  const found = findingsText(text, layout, findings);
  return found && `${withoutSecrets(file.path)} is read with ${found}`;
}
