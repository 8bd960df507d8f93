/** Finds the rows of Parquet files that a zod schema rejects, so that DuckDB can read all the others. */

import type { ReadCsvOptions } from "volley";
import { createSourceAsync, type InputFile } from "volley/extend";
import { readRecordFiles } from "volley/formats";
import { collectStep } from "volley/internal";
import { type CheckSpec, checkTypes, type Suspects } from "../task/check-types.js";
import type { Split, SplitPart } from "../task/file-scan.js";
import type { Action } from "./table.js";

/** The numbers of suspect rows pass through the driver, and become part of the text of queries. */
const SUSPECTS_MAX = 200_000;
const SUSPECTS_PER_SPLIT_MAX = 50_000;

/** The last check of each source. Undefined splits mean that the files need the JavaScript reader. */
const sourceToCheck = new WeakMap<object, { readonly fingerprint: string; readonly splits: Split[] | undefined }>();

/**
 * Returns the splits without their bad records, which are handled as the option `badRecords` says. Returns undefined,
 * without having reported any, if the JavaScript reader has to read the files.
 */
export async function checkedSplits(
  source: { readonly options: ReadCsvOptions<unknown> },
  spec: Omit<CheckSpec, "suspectsMax">,
  splits: readonly Split[],
  action: Action,
): Promise<Split[] | undefined> {
  const { options } = source;
  const hasVersions = splits.every(({ parts }) => parts.every(({ file }) => file.version !== undefined));
  const fingerprint = JSON.stringify(splits);
  let check = hasVersions ? sourceToCheck.get(source) : undefined;
  if (check?.fingerprint !== fingerprint) {
    const suspected = await findSuspects(spec, splits, action);
    const areAllBad = suspected && (await countValid(suspected, { ...options, badRecords: "skip" }, action)) === 0;
    check = { fingerprint, splits: areAllBad ? suspected : undefined };
    sourceToCheck.set(source, check);
  }
  // Reading the bad records fails the action, or adds them to the accumulator.
  if (check.splits !== undefined && options.badRecords !== "skip") await countValid(check.splits, options, action);
  return check.splits;
}

async function findSuspects(spec: Omit<CheckSpec, "suspectsMax">, splits: readonly Split[], action: Action) {
  const { context, site, signal } = action;
  const suspectsMax = Math.min(SUSPECTS_PER_SPLIT_MAX, Math.ceil(SUSPECTS_MAX / splits.length));
  const check = checkTypes.bind(undefined, { ...spec, suspectsMax });
  const inputs = splits.map(({ parts }) => parts);
  const results: Suspects[] = await site.attribute(() =>
    collectStep(createSourceAsync(context, inputs, check, { name: "checkSchema" }), signal),
  );
  if (results.includes(null)) return undefined;
  return splits.map(({ parts }, index) => ({
    parts: parts.map((part, at): SplitPart => {
      const skippedRows = results[index]![at]!;
      return skippedRows.length === 0 ? part : { ...part, skippedRows };
    }),
  }));
}

/** Reads only the skipped rows with the JavaScript reader, and returns how many of them the schema accepts. */
async function countValid(splits: readonly Split[], options: ReadCsvOptions<unknown>, action: Action): Promise<number> {
  const { context, site, signal } = action;
  const files = splits.flatMap(({ parts }) =>
    parts.flatMap(({ file, skippedRows }): InputFile[] => (skippedRows ? [{ ...file, onlyRows: skippedRows }] : [])),
  );
  if (files.length === 0) return 0;
  return site.attribute(() => readRecordFiles(context, "parquet", files, "read.parquet", options).count({ signal }));
}
