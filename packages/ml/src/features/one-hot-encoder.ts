import { INT32_MAX } from "volley/internal";
import * as z from "zod";
import { asRow, columnError, isMissing, type Numeric, readIndex, toNumber } from "../data/columns.js";
import { countIndices, type SparseVector } from "../data/vector.js";
import { categoriesOf } from "../model/column-features.js";
import { UNKNOWN_LABEL, valueFeatures } from "../model/features.js";
import { defineModel } from "../model/kinds.js";
import { createStage } from "../model/model.js";
import { featureColumns, parseParams } from "../model/schemas.js";
import type { Column, FeatureModel, FeatureParams, MissingUnder, Stage } from "../model/types.js";
import { type Aggregator, aggregate } from "../tasks/kernel.js";
import { noRows } from "../tasks/run.js";

/** The parameters of `oneHotEncoder`. */
export interface OneHotEncoderParams<In extends string, Out extends string, H extends "error" | "keep" = "error">
  extends FeatureParams<In, Out> {
  /** Encodes the last category as all zeros, so that the elements are linearly independent. Default: true. */
  readonly dropLast?: boolean | undefined;
  /** What to do with null and with larger indices than `fit` saw. "keep" adds a last category for them. Default: "error". */
  readonly handleInvalid?: H | undefined;
}

/** The model of `oneHotEncoder`. */
export interface OneHotEncoderModel<In extends string, Out extends string, H extends "error" | "keep" = "error">
  extends FeatureModel<In, Numeric | MissingUnder<H>, Out, SparseVector> {
  /** The number of categories: those of the preceding indexer, or else one more than the largest that `fit` saw. */
  readonly categorySize: number;
}

const PARAMS = {
  ...featureColumns,
  dropLast: z.boolean().default(true),
  handleInvalid: z.enum(["error", "keep"]).default("error"),
};

/** The indices of a sparse vector are 32-bit integers. */
const MAX_CATEGORIES = INT32_MAX;

/**
 * Encodes a category index as a sparse vector that has a 1 at that index.
 *
 * @example oneHotEncoder({ inputCol: "countryIndex", outputCol: "countryVector" })
 * @see Spark's OneHotEncoder
 */
export function oneHotEncoder<In extends string, Out extends string, H extends "error" | "keep" = "error">(
  params: OneHotEncoderParams<In, Out, H>,
): NoInfer<Stage<Column<In, Numeric | MissingUnder<H>>, OneHotEncoderModel<In, Out, H>>> {
  const settings = parseParams("oneHotEncoder", params, PARAMS);
  return createStage("oneHotEncoder", async (run, rows) => {
    const { categorySize } = await aggregate(run, rows, categoryRange, settings);
    if (categorySize === 0)
      throw (await rows.isEmpty(run.action))
        ? noRows(run)
        : columnError(settings.inputCol, "is missing or null in every row");
    // An indexer may reserve an index that no training row has.
    const reserved = categoriesOf(rows, settings.inputCol)?.count ?? 0;
    return model({ ...settings, categorySize: Math.max(categorySize, reserved) });
  });
}

const categoryRange: Aggregator<{ inputCol: string; handleInvalid: string }, unknown, { categorySize: number }> = {
  zero: () => ({ categorySize: 0 }),
  add(range, row, { inputCol: column, handleInvalid }) {
    if (handleInvalid === "keep" && isMissing(asRow(row)[column])) return;
    range.categorySize = Math.max(range.categorySize, readIndex(row, column, MAX_CATEGORIES, "categories") + 1);
  },
  merge: (a, b) => (a.categorySize > b.categorySize ? a : b),
};

function encodedSize(data: { categorySize: number; handleInvalid: string; dropLast: boolean }): number {
  return data.categorySize + Number(data.handleInvalid === "keep") - Number(data.dropLast);
}

const model = defineModel(
  "oneHotEncoder",
  { ...PARAMS, categorySize: z.int().min(1) },
  {
    features(data, input) {
      const features = input(data.inputCol);
      const labels = features[0]?.categories?.labels;
      // Both the indexer and the encoder may reserve an index, and the names must differ.
      const valueAt = (index: number) => {
        if (index === data.categorySize)
          return labels !== undefined && labels.length < index ? "__invalid" : UNKNOWN_LABEL;
        return labels === undefined ? String(index) : (labels[index] ?? UNKNOWN_LABEL);
      };
      return valueFeatures(features, encodedSize(data), valueAt);
    },
    step({ inputCol, outputCol, dropLast, handleInvalid, categorySize }) {
      const keeps = handleInvalid === "keep";
      const size = encodedSize({ categorySize, handleInvalid, dropLast });
      const advice = 'set handleInvalid of oneHotEncoder to "keep" to allow new categories';
      return (row) => {
        const value = toNumber(row[inputCol]);
        const isKept = keeps && (isMissing(value) || (Number.isInteger(value) && (value as number) >= categorySize));
        const category = isKept
          ? categorySize
          : readIndex(row, inputCol, categorySize, "the categories that fit saw", advice);
        row[outputCol] = countIndices(size, category < size ? [category] : [], true);
      };
    },
  },
);
