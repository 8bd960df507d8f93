import * as z from "zod";
import { readVector } from "../data/columns.js";
import { multiplyElements, type Vector, type VectorLike } from "../data/vector.js";
import { rescaled } from "../model/features.js";
import { defineModel } from "../model/kinds.js";
import { createStage } from "../model/model.js";
import { featureColumns, numbers, parseParams } from "../model/schemas.js";
import type { Column, FeatureModel, FeatureParams, Stage } from "../model/types.js";
import { summarizeColumn } from "../tasks/dataset.js";

/** The parameters of `idf`. */
export interface IdfParams<In extends string, Out extends string> extends FeatureParams<In, Out> {
  /** Terms that occur in fewer rows have the weight 0. Default: 0. */
  readonly minDocFreq?: number | undefined;
}

/** The model of `idf`. */
export interface IdfModel<In extends string, Out extends string> extends FeatureModel<In, VectorLike, Out, Vector> {
  /** The weight of each term: ln((n + 1) / (df + 1)), where it occurs in df of n rows. */
  readonly idf: number[];
}

const PARAMS = { ...featureColumns, minDocFreq: z.int().min(0).default(0) };

/**
 * Multiplies term counts by their inverse document frequencies. Sparse vectors stay sparse.
 *
 * @example idf({ inputCol: "counts", outputCol: "features" })
 * @see Spark's IDF
 */
export function idf<In extends string, Out extends string>(
  params: IdfParams<In, Out>,
): NoInfer<Stage<Column<In, VectorLike>, IdfModel<In, Out>>> {
  const settings = parseParams("idf", params, PARAMS);
  return createStage("idf", async (run, rows) => {
    const { count, numNonZeros } = await summarizeColumn(run, rows, settings.inputCol);
    const weigh = (documents: number) =>
      documents < settings.minDocFreq ? 0 : Math.log((count + 1) / (documents + 1));
    return model({ ...settings, idf: numNonZeros.map(weigh) });
  });
}

const model = defineModel(
  "idf",
  { ...PARAMS, idf: numbers },
  {
    features: ({ inputCol, idf }, input) => rescaled(input(inputCol), idf.length),
    step: (data) => (row) => {
      row[data.outputCol] = multiplyElements(readVector(row, data.inputCol, data.idf.length), data.idf);
    },
  },
);
