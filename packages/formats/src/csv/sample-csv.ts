/** Finds the formats of the declared numbers and dates of a read on the driver. A column has one format for the whole read. */

import { VolleyError } from "volley";
import type { InputFile } from "volley/extend";
import { type OpenText, showValue } from "volley/internal";
import { NUMBER_TEXT } from "volley/schema";
import { type CsvFindings, NO_FINDINGS } from "../base/csv-findings.js";
import { readFileStart, type SampleCall } from "../read/file-start.js";
import { isPartFile } from "../read/open-range.js";
import { type Finding, type FormatOptions, findFormats, type SampledColumn } from "./column-formats.js";
import { type NullValue, nullTexts } from "./csv-characters.js";
import { csvRecords, hasFieldCount } from "./csv-records.js";
import { dateParser } from "./date-formats.js";
import { type CsvDescription, type CsvStatement, type DeclaredColumn, describeCsv } from "./describe-csv.js";
import { withoutFooter } from "./footer.js";
import { decodeBytes } from "./leading-records.js";

/** @internal */
export interface SampleSettings extends CsvStatement, FormatOptions {
  readonly nullValue: NullValue;
  /** Whether the declared columns go by position although there is a header. */
  readonly enforceSchema?: boolean | undefined;
  /** A stated single-byte encoding, unless the files are transcoded. */
  readonly encoding?: string | undefined;
}

const SAMPLE_BYTES = 2 << 20;
const SAMPLED_FILES_MAX = 10;
/** The rest of a sample is split into fields only if these records, or a search of its text, show something unusual. */
const FIRST_RECORDS = 200;

/**
 * @param known what a stream has found in earlier files
 * @throws INVALID_DATA if a column can be read in two ways
 * @internal
 */
export async function sampleCsv(
  files: readonly InputFile[],
  settings: SampleSettings,
  declared: readonly DeclaredColumn[],
  call: SampleCall,
  known = NO_FINDINGS,
): Promise<CsvFindings> {
  if (!declared.some(({ kind }) => kind === "number" || kind === "date")) return NO_FINDINGS;
  const samples = await readSamples(files, settings, declared, call);
  const [{ description, path } = { description: undefined, path: "" }] = samples;
  if (description === undefined) return known;
  const { sep } = description.quoting;
  // The text that a program has written says nothing about its numbers.
  const areParts = files.every(isPartFile);
  const counts = ({ kind }: SampledColumn) => !areParts || kind !== undefined;
  const find = (columns: readonly SampledColumn[]) =>
    findFormats(columns.filter(counts), sep, settings, new Map(known.formats));
  let columns = valuesOf(samples, settings, declared, FIRST_RECORDS);
  const unusual = sep === "," ? /\d,\d[.\d]*\)?"|\p{Sc}/u : /\d,\d|\p{Sc}/u;
  const isUndecided = columns.some(({ kind, values }) => kind !== undefined && values.length === 0);
  if (isUndecided || find(columns).size > 0 || samples.some(({ rows }) => unusual.test(rows)))
    columns = valuesOf(samples, settings, declared, Number.POSITIVE_INFINITY);
  const findings = find(columns);
  const withPoints = new Set(known.withPoints);
  for (const { name, kind, values } of settings.decimal === undefined ? columns : []) {
    if (kind !== "number") continue;
    const finding = findings.get(name);
    // A decimal comma would turn the next 1.234 of this column into 1234.
    if (withPoints.has(name) && !hasDecimalPoint(finding)) findings.delete(name);
    if (finding === undefined && values.some((value) => value.includes(".") && NUMBER_TEXT.test(value)))
      withPoints.add(name);
  }
  const formats = columns.flatMap(({ name, kind, values }): CsvFindings["formats"] => {
    const stated = kind === "date" ? statedFormat(values, settings) : undefined;
    const finding: Finding | undefined = stated === undefined ? findings.get(name) : { format: stated };
    if (kind === undefined || finding === undefined) return [];
    if (finding.doubt === undefined) return [[name, finding.format]];
    throw new VolleyError("INVALID_DATA", `${path}, column ${showValue(name)}: ${finding.doubt}`, {
      details: { path },
    });
  });
  // The formats of a stream belong to the separator with which they were first seen.
  const { isSepFound } = known.formats.length > 0 ? known : description;
  const firstSep = known.formats.length > 0 ? sepOfStream(known, description) : sep;
  const points = withPoints.size > 0 && { withPoints: [...withPoints] };
  return { formats, ...points, ...(isSepFound && { isSepFound }), sep: firstSep };
}

/** If a checkpoint lacks the separator, it is that of the next file, unless only one of them had to be found. */
function sepOfStream({ sep, isSepFound = false }: CsvFindings, next: CsvDescription): string {
  if (sep !== undefined) return sep;
  if (isSepFound === next.isSepFound) return next.quoting.sep;
  return isSepFound ? ";" : ",";
}

function hasDecimalPoint(finding: Finding | undefined): boolean {
  if (finding === undefined || finding.doubt !== undefined) return false;
  return typeof finding.format !== "string" && finding.format.decimal === ".";
}

/** A schema of zod does not tell dates from timestamps, so a column takes the stated format that its values have. */
function statedFormat(values: readonly string[], { dateFormat, timestampFormat }: FormatOptions): string | undefined {
  const stated = [dateFormat ?? [], timestampFormat ?? []].flat();
  return stated.find((format) => values.length === 0 || values.some(dateParser(format)));
}

interface Sample {
  readonly path: string;
  readonly description: CsvDescription;
  readonly rows: string;
}

/** A file that cannot be described is left to the task that reads it. */
async function readSamples(
  files: readonly InputFile[],
  settings: SampleSettings,
  declared: readonly DeclaredColumn[],
  call: SampleCall,
): Promise<Sample[]> {
  const samples: Sample[] = [];
  let length = 0;
  for (const file of files.slice(0, SAMPLED_FILES_MAX)) {
    try {
      const { text, isWhole } = await readFileStart(file, SAMPLE_BYTES, call, settings.encoding);
      const description = describeCsv(
        text,
        file,
        settings,
        settings.enforceSchema ? undefined : storedColumns(file, declared),
      );
      if (description.quoting.sep !== (samples[0]?.description ?? description).quoting.sep) continue;
      const rows = decodeBytes(sampledBytes(text, description, description.dataStart, isWhole), text);
      samples.push({ path: file.path, description, rows });
      length += rows.length;
      if (!isWhole || length >= SAMPLE_BYTES) break;
    } catch (error) {
      if (!VolleyError.is(error) || !/^(INVALID_DATA|FILE_)/.test(error.code)) throw error;
    }
  }
  return samples;
}

/** Returns the whole lines of a file's start from an offset on, without a footer. @internal */
export function sampledBytes(text: OpenText, { footer }: CsvDescription, start: number, isWhole: boolean): Buffer {
  const bytes = Buffer.concat([...withoutFooter(text.bytes.chunks(start), isWhole ? footer : undefined)]);
  return isWhole ? bytes : bytes.subarray(0, Math.max(bytes.lastIndexOf("\n"), bytes.lastIndexOf("\r")) + 1);
}

/** Returns the declared columns that do not come from `key=value` directories. @internal */
export function storedColumns({ partitionValues = [] }: InputFile, declared: readonly DeclaredColumn[]) {
  return declared.filter(({ name }) => !partitionValues.some(([key]) => key === name));
}

function valuesOf(
  samples: readonly Sample[],
  { header, enforceSchema, nullValue }: SampleSettings,
  declared: readonly DeclaredColumn[],
  recordsMax: number,
): SampledColumn[] {
  const nameToValues = new Map(declared.map(({ name }) => [name, new Set<string>()]));
  for (const { description, rows } of samples) {
    const names = header && !enforceSchema ? description.names : declared.map(({ name }) => name);
    for (const name of names) nameToValues.set(name, nameToValues.get(name) ?? new Set());
    const sets = names.map((name) => nameToValues.get(name) as Set<string>);
    for (const record of csvRecords(rows, description.quoting)) {
      const { fields, line } = record;
      if (line > recordsMax) break;
      if (hasFieldCount(record, sets.length)) for (const [at, field] of fields.entries()) sets[at]?.add(field);
    }
  }
  const nulls = new Set(nullTexts(nullValue));
  const nameToKind = new Map(declared.map(({ name, kind }) => [name, kind === "other" ? undefined : kind]));
  const textNames = new Set(declared.flatMap(({ name, kind }) => (kind === undefined ? name : [])));
  return Array.from(nameToValues, ([name, values]) => ({
    name,
    values: [...values].filter((value) => !nulls.has(value) && value.trim() !== ""),
    kind: nameToKind.get(name),
    isText: textNames.has(name),
  }));
}

/**
 * Refuses a file with numbers such as 1.200 or 1,200 whose separator suggests another decimal mark than that of the sampled files.
 *
 * @throws INVALID_DATA
 * @internal
 */
export function requireSameDecimal(
  text: OpenText,
  { path }: InputFile,
  own: CsvDescription,
  sampled: CsvFindings,
): void {
  const hasCommas = sampled.formats.some(([, format]) => typeof format !== "string" && format.decimal === ",");
  const { sep } = own.quoting;
  const suggestsOtherMark = hasCommas ? sep !== ";" : own.isSepFound;
  if (sep === (sampled.sep ?? sep) || !suggestsOtherMark) return;
  const head = text.bytes.first(SAMPLE_BYTES / 2).toString("latin1", own.dataStart);
  const withPoint = hasCommas || /\d,\d/.test(head) ? /(?<![\d.])[1-9]\d{0,2}\.\d{3}(?![\d.])/.exec(head) : null;
  // Without a format of numbers, a comma makes a bad record anyway.
  const hasFormat = sampled.formats.some(([, format]) => typeof format !== "string");
  const comma = hasCommas ? /(?<=")-?[1-9]\d{0,2},\d{3}(?=")/ : /(?<![\d.,])[1-9]\d{0,2},\d{3}(?![\d.,])/;
  const [value] = withPoint ?? (hasFormat ? comma.exec(head) : null) ?? [];
  if (value === undefined) return;
  const message = `${path} has another separator than the first files, so its ${value} can be read in two ways. Read it separately, or pass decimal`;
  throw new VolleyError("INVALID_DATA", message, { details: { path } });
}
