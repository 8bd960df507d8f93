import * as z from "zod";
import { readVector } from "../data/columns.js";
import { isSparse, type Vector, type VectorLike } from "../data/vector.js";
import { rescaled } from "../model/features.js";
import { defineModel } from "../model/kinds.js";
import { createModel } from "../model/model.js";
import { featureColumns, parseParams } from "../model/schemas.js";
import type { FeatureModel, FeatureParams } from "../model/types.js";

/** The parameters of `normalizer`. */
export interface NormalizerParams<In extends string, Out extends string> extends FeatureParams<In, Out> {
  /** The order of the norm: at least 1, or Infinity for the largest magnitude. Default: 2. */
  readonly p?: number | undefined;
}

const PARAMS = { ...featureColumns, p: z.union([z.number().min(1), z.literal(Infinity)]).default(2) };

/**
 * Scales each vector to a p-norm of 1. A vector of zeros is unchanged, and a sparse vector stays sparse. It is a model
 * already, so it needs no `fit`.
 *
 * @example normalizer({ inputCol: "weights", outputCol: "features" })
 * @see Spark's Normalizer
 */
export function normalizer<In extends string, Out extends string>(
  params: NormalizerParams<In, Out>,
): NoInfer<FeatureModel<In, VectorLike, Out, Vector>> {
  return createModel(model(parseParams("normalizer", params, PARAMS)));
}

function toUnitNorm(values: readonly number[], p: number): number[] {
  // Dividing by the largest magnitude first keeps the powers from overflowing.
  const largest = values.reduce((max, value) => Math.max(max, Math.abs(value)), 0);
  if (largest === 0) return [...values];
  const norm = p === Infinity ? 1 : values.reduce((total, x) => total + Math.abs(x / largest) ** p, 0) ** (1 / p);
  return values.map((value) => value / largest / norm);
}

const model = defineModel("normalizer", PARAMS, {
  features: ({ inputCol }, input) => rescaled(input(inputCol)),
  step:
    ({ inputCol, outputCol, p }) =>
    (row) => {
      const vector = readVector(row, inputCol);
      row[outputCol] = isSparse(vector)
        ? {
            size: vector.size,
            indices: Int32Array.from(vector.indices),
            values: new Float64Array(toUnitNorm([...vector.values], p)),
          }
        : toUnitNorm([...vector], p);
    },
});
