import { showValue } from "volley/internal";
import * as z from "zod";
import {
  asRow,
  columnError,
  compareIds,
  isMissing,
  type Numeric,
  readPresent,
  toNumber,
  wrongValue,
} from "../data/columns.js";
import { singleFeature } from "../model/features.js";
import { defineModel } from "../model/kinds.js";
import { createStage } from "../model/model.js";
import { featureColumns, handleInvalid, parseParams } from "../model/schemas.js";
import type {
  Column,
  DroppedUnder,
  FeatureModel,
  FeatureParams,
  HandleInvalid,
  MissingUnder,
  Stage,
} from "../model/types.js";
import { type Aggregator, aggregate, increment, mergeCounts } from "../tasks/kernel.js";
import { noRows } from "../tasks/run.js";

/** The parameters of `stringIndexer`. */
export interface StringIndexerParams<In extends string, Out extends string, H extends HandleInvalid>
  extends FeatureParams<In, Out> {
  /** What to do with null, absent and unknown strings. "keep" uses the index `labels.length`. Default: "error". */
  readonly handleInvalid?: H | undefined;
}

/** The model of `stringIndexer`. */
export interface StringIndexerModel<In extends string, Out extends string, H extends HandleInvalid = "error">
  extends FeatureModel<In, string | Numeric | MissingUnder<H>, Out, number, DroppedUnder<H>> {
  /** The string of each index: the most frequent first, and ties in alphabetical order. */
  readonly labels: string[];
}

const PARAMS = { ...featureColumns, handleInvalid };
const ADVICE = 'set handleInvalid of stringIndexer to "keep" or "skip" to allow it';

/**
 * Replaces strings by indices from 0, in order of descending frequency.
 *
 * @example stringIndexer({ inputCol: "country", outputCol: "countryIndex", handleInvalid: "keep" })
 * @see Spark's StringIndexer
 */
export function stringIndexer<In extends string, Out extends string, H extends HandleInvalid = "error">(
  params: StringIndexerParams<In, Out, H>,
): NoInfer<Stage<Column<In, string | Numeric | MissingUnder<H>>, StringIndexerModel<In, Out, H>>> {
  const settings = parseParams("stringIndexer", params, PARAMS);
  return createStage("stringIndexer", async (run, rows) => {
    const counts = await aggregate(run, rows, categoryCounts, settings);
    if (counts.size === 0) throw noRows(run);
    const labels = [...counts.keys()].filter((label) => label !== undefined);
    // Only `fit` can tell a misspelled name from values that are absent.
    if (labels.length === 0) readPresent(await rows.first(run.action), settings.inputCol);
    labels.sort((a, b) => counts.get(b)! - counts.get(a)! || compareIds(a, b));
    return model({ ...settings, labels });
  });
}

interface Settings {
  readonly inputCol: string;
  readonly handleInvalid: HandleInvalid;
}

/** As in Spark, numbers and booleans are converted to strings. An absent value counts as null, because JSON often omits those. */
function readCategory(row: unknown, { inputCol, handleInvalid }: Settings): string | undefined {
  const value = asRow(row)[inputCol];
  if (typeof value === "string" || Number.isFinite(toNumber(value))) return String(value);
  if (isMissing(value) && handleInvalid !== "error") return undefined;
  throw wrongValue(asRow(row), inputCol, "strings", isMissing(value) ? ADVICE : undefined);
}

const categoryCounts: Aggregator<Settings, unknown, Map<string | undefined, number>> = {
  zero: () => new Map(),
  add: (counts, row, settings) => increment(counts, readCategory(row, settings)),
  merge: mergeCounts,
};

const model = defineModel(
  "stringIndexer",
  { ...PARAMS, labels: z.array(z.string()) },
  {
    features: ({ inputCol, labels, handleInvalid }, input) =>
      singleFeature(input(inputCol), {
        labels,
        count: labels.length + Number(handleInvalid === "keep"),
        areStrings: true,
      }),
    step(data) {
      const indices = new Map<string | undefined, number>(data.labels.map((label, index) => [label, index]));
      return (row) => {
        const category = readCategory(row, data);
        const index = indices.get(category);
        if (index === undefined && data.handleInvalid === "error") {
          throw columnError(
            data.inputCol,
            `has the category ${showValue(category)}, which fit did not see`,
            row,
            ADVICE,
          );
        }
        row[data.outputCol] = index ?? data.labels.length;
        return index !== undefined || data.handleInvalid === "keep";
      };
    },
  },
);
