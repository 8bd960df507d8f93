import { z } from "zod";
import { readIndex } from "../data/columns.js";
import { countIndices, type SparseVector } from "../data/vector.js";
import { defineModel } from "../model/kinds.js";
import { createStage } from "../model/model.js";
import { featureColumns, parseParams } from "../model/schemas.js";
import type { Column, FeatureModel, FeatureParams, Stage } from "../model/types.js";
import { type Aggregator, aggregate } from "../tasks/kernel.js";
import { noRows } from "../tasks/run.js";

/** The parameters of `oneHotEncoder`. */
export interface OneHotEncoderParams<In extends string, Out extends string> extends FeatureParams<In, Out> {
  /** Encodes the last category as all zeros, so that the elements are linearly independent. Default: true. */
  readonly dropLast?: boolean | undefined;
}

/** The model of `oneHotEncoder`. */
export interface OneHotEncoderModel<In extends string, Out extends string>
  extends FeatureModel<In, number, Out, SparseVector> {
  /** The number of categories: one more than the largest that `fit` saw. */
  readonly categorySize: number;
}

const PARAMS = { ...featureColumns, dropLast: z.boolean().default(true) };

/** The indices of a sparse vector are 32-bit integers. */
const MAX_CATEGORIES = 2 ** 31 - 1;

/**
 * Encodes a category index as a sparse vector that has a 1 at that index.
 *
 * @example oneHotEncoder({ inputCol: "countryIndex", outputCol: "countryVector" })
 * @see Spark's OneHotEncoder
 */
export function oneHotEncoder<In extends string, Out extends string>(
  params: OneHotEncoderParams<In, Out>,
): NoInfer<Stage<Column<In, number>, OneHotEncoderModel<In, Out>>> {
  const settings = parseParams("oneHotEncoder", params, PARAMS);
  return createStage("oneHotEncoder", async (run, rows) => {
    const { categorySize } = await aggregate(run, rows, categoryRange, settings.inputCol);
    if (categorySize === 0) throw noRows(run);
    return model({ ...settings, categorySize });
  });
}

const categoryRange: Aggregator<string, unknown, { categorySize: number }> = {
  zero: () => ({ categorySize: 0 }),
  add(range, row, column) {
    range.categorySize = Math.max(range.categorySize, readIndex(row, column, MAX_CATEGORIES, "categories") + 1);
  },
  merge: (a, b) => (a.categorySize > b.categorySize ? a : b),
};

const model = defineModel(
  "oneHotEncoder",
  { ...PARAMS, categorySize: z.int().min(1) },
  {
    step({ inputCol, outputCol, dropLast, categorySize }) {
      const size = dropLast ? categorySize - 1 : categorySize;
      return (row) => {
        const category = readIndex(row, inputCol, categorySize, "the categories that fit saw");
        row[outputCol] = countIndices(size, category < size ? [category] : [], true);
      };
    },
  },
);
