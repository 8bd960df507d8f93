import * as z from "zod";
import { readVector } from "../data/columns.js";
import { toArray, type VectorLike } from "../data/vector.js";
import { rescaled } from "../model/features.js";
import { defineModel } from "../model/kinds.js";
import { createStage } from "../model/model.js";
import { featureColumns, invalidOption, numbers, parseParams } from "../model/schemas.js";
import type { Column, FeatureModel, FeatureParams, Stage } from "../model/types.js";
import { summarizeColumn } from "../tasks/dataset.js";
import { isConstant } from "../tasks/moments.js";

/** The parameters of `minMaxScaler`. */
export interface MinMaxScalerParams<In extends string, Out extends string> extends FeatureParams<In, Out> {
  /** The result for a feature's smallest value. Default: 0. */
  readonly min?: number | undefined;
  /** The result for a feature's largest value. Default: 1. */
  readonly max?: number | undefined;
}

/** The model of `minMaxScaler`. */
export interface MinMaxScalerModel<In extends string, Out extends string>
  extends FeatureModel<In, VectorLike, Out, number[]> {
  /** The smallest value of each feature. */
  readonly originalMin: number[];
  /** The largest value of each feature. */
  readonly originalMax: number[];
}

const PARAMS = { ...featureColumns, min: z.number().default(0), max: z.number().default(1) };

/**
 * Maps the range of each feature linearly to `[min, max]`. A constant feature becomes the middle of that range. The
 * result is dense.
 *
 * @example minMaxScaler({ inputCol: "measurements", outputCol: "features", min: -1 })
 * @see Spark's MinMaxScaler
 */
export function minMaxScaler<In extends string, Out extends string>(
  params: MinMaxScalerParams<In, Out>,
): NoInfer<Stage<Column<In, VectorLike>, MinMaxScalerModel<In, Out>>> {
  const settings = parseParams("minMaxScaler", params, PARAMS);
  if (settings.min >= settings.max)
    throw invalidOption("minMaxScaler", `min (${settings.min}) must be less than max (${settings.max})`);
  return createStage("minMaxScaler", async (run, rows) => {
    const { min, max } = await summarizeColumn(run, rows, settings.inputCol);
    return model({ ...settings, originalMin: min, originalMax: max });
  });
}

const model = defineModel(
  "minMaxScaler",
  { ...PARAMS, originalMin: numbers, originalMax: numbers },
  {
    features: ({ inputCol, originalMin }, input) => rescaled(input(inputCol), originalMin.length),
    isConsistent: ({ originalMin, originalMax }) => originalMin.length === originalMax.length,
    step({ inputCol, outputCol, min, max, originalMin, originalMax }) {
      const scale = (value: number, index: number) => {
        const range = originalMax[index]! - originalMin[index]!;
        return (
          min +
          (max - min) *
            (isConstant(originalMin[index]!, originalMax[index]!) ? 0.5 : (value - originalMin[index]!) / range)
        );
      };
      return (row) => {
        row[outputCol] = toArray(readVector(row, inputCol, originalMin.length)).map(scale);
      };
    },
  },
);
