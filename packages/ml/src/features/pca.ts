import { EigenvalueDecomposition } from "ml-matrix";
import * as z from "zod";
import { columnError, readVector } from "../data/columns.js";
import { argMax, dot, type VectorLike } from "../data/vector.js";
import { normalize } from "../math/functions.js";
import { numberedFeatures } from "../model/features.js";
import { defineModel } from "../model/kinds.js";
import { createStage } from "../model/model.js";
import { featureColumns, matrix, numbers, parseParams } from "../model/schemas.js";
import type { Column, FeatureModel, FeatureParams, Stage } from "../model/types.js";
import { cacheDataset } from "../tasks/dataset.js";
import { requireFewFeatures, scatterMatrix } from "../tasks/scatter-matrix.js";

/** The parameters of `pca`. */
export interface PcaParams<In extends string, Out extends string> extends FeatureParams<In, Out> {
  /** The number of components, at most the number of features. */
  readonly k: number;
}

/** The model of `pca`. */
export interface PcaModel<In extends string, Out extends string> extends FeatureModel<In, VectorLike, Out, number[]> {
  /** The k principal components as unit vectors. The element with the largest magnitude in each is positive. */
  readonly pc: number[][];
  /** Each component's share of the total variance, in descending order. */
  readonly explainedVariance: number[];
}

const PARAMS = { ...featureColumns, k: z.int().min(1) };

/**
 * Projects vectors of at most 4,096 features onto their first `k` principal components. As in Spark, the projection
 * does not subtract the mean.
 *
 * @example pca({ inputCol: "measurements", outputCol: "features", k: 2 })
 * @see Spark's PCA
 */
export function pca<In extends string, Out extends string>(
  params: PcaParams<In, Out>,
): NoInfer<Stage<Column<In, VectorLike>, PcaModel<In, Out>>> {
  const settings = parseParams("pca", params, PARAMS);
  const { inputCol, k } = settings;
  return createStage("pca", async (run, rows) => {
    const dataset = await cacheDataset(run, rows, { featuresCol: inputCol });
    requireFewFeatures(run, inputCol, dataset);
    if (k > dataset.size) throw columnError(inputCol, `has vectors of size ${dataset.size}, but k is ${k}`);
    const scatter = await scatterMatrix(run, dataset, dataset.features.mean);
    const { realEigenvalues, eigenvectorMatrix } = new EigenvalueDecomposition(scatter, { assumeSymmetric: true });
    const shares = normalize(realEigenvalues.map((value) => Math.max(value, 0)));
    const largest = [...shares.keys()].sort((a, b) => shares[b]! - shares[a]!).slice(0, k);
    return model({
      ...settings,
      pc: largest.map((index) => withFixedSign(eigenvectorMatrix.getColumn(index))),
      explainedVariance: largest.map((index) => shares[index]!),
    });
  });
}

/** The sign of an eigenvector is arbitrary. Fixing it keeps rounding errors from flipping the projection. */
function withFixedSign(component: number[]): number[] {
  // Rounding breaks ties between equal magnitudes, such as those of two standardized features, by position.
  const largest = argMax(component.map((value) => Math.fround(Math.abs(value))));
  return component[largest]! < 0 ? component.map((value) => 0 - value) : component;
}

const model = defineModel(
  "pca",
  { ...PARAMS, pc: matrix, explainedVariance: numbers },
  {
    features: ({ outputCol, k }) => numberedFeatures(outputCol, k),
    isConsistent: ({ pc, k }) => pc.length === k,
    step: (data) => (row) => {
      const vector = readVector(row, data.inputCol, data.pc[0]!.length);
      row[data.outputCol] = data.pc.map((component) => dot(vector, component));
    },
  },
);
