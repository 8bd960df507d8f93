import * as z from "zod";
import { readVector } from "../data/columns.js";
import { multiplyElements, toArray, type Vector, type VectorLike } from "../data/vector.js";
import { rescaled } from "../model/features.js";
import { defineModel } from "../model/kinds.js";
import { createStage } from "../model/model.js";
import { featureColumns, numbers, parseParams } from "../model/schemas.js";
import type { Column, FeatureModel, FeatureParams, Stage } from "../model/types.js";
import { summarizeColumn } from "../tasks/dataset.js";

/** The parameters of `standardScaler`. */
export interface StandardScalerParams<In extends string, Out extends string> extends FeatureParams<In, Out> {
  /** Subtracts the mean, which makes sparse vectors dense. Default: false. */
  readonly withMean?: boolean | undefined;
  /** Divides by the standard deviation. A constant feature becomes 0. Default: true. */
  readonly withStd?: boolean | undefined;
}

/** The model of `standardScaler`. */
export interface StandardScalerModel<In extends string, Out extends string>
  extends FeatureModel<In, VectorLike, Out, Vector> {
  /** The mean of each feature. */
  readonly mean: number[];
  /** The sample standard deviation (n - 1) of each feature. */
  readonly std: number[];
}

const PARAMS = { ...featureColumns, withMean: z.boolean().default(false), withStd: z.boolean().default(true) };

/**
 * Scales each feature to a standard deviation of 1, and optionally centers it.
 *
 * @example standardScaler({ inputCol: "measurements", outputCol: "features", withMean: true })
 * @see Spark's StandardScaler
 */
export function standardScaler<In extends string, Out extends string>(
  params: StandardScalerParams<In, Out>,
): NoInfer<Stage<Column<In, VectorLike>, StandardScalerModel<In, Out>>> {
  const settings = parseParams("standardScaler", params, PARAMS);
  return createStage("standardScaler", async (run, rows) => {
    const { mean, std } = await summarizeColumn(run, rows, settings.inputCol);
    return model({ ...settings, mean, std });
  });
}

const model = defineModel(
  "standardScaler",
  { ...PARAMS, mean: numbers, std: numbers },
  {
    features: ({ inputCol, mean }, input) => rescaled(input(inputCol), mean.length),
    isConsistent: ({ mean, std }) => mean.length === std.length,
    step({ inputCol, outputCol, withMean, withStd, mean, std }) {
      const factors = withStd ? std.map((deviation) => (deviation === 0 ? 0 : 1 / deviation)) : std.map(() => 1);
      return (row) => {
        const vector = readVector(row, inputCol, mean.length);
        const centered = withMean ? toArray(vector).map((value, index) => value - mean[index]!) : vector;
        row[outputCol] = multiplyElements(centered, factors);
      };
    },
  },
);
