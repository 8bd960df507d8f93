import murmurhash from "murmurhash";
import * as z from "zod";
import { readStrings } from "../data/columns.js";
import { countIndices, type SparseVector } from "../data/vector.js";
import { numberedFeatures } from "../model/features.js";
import { defineModel } from "../model/kinds.js";
import { createModel } from "../model/model.js";
import { featureColumns, parseParams } from "../model/schemas.js";
import type { FeatureModel, FeatureParams } from "../model/types.js";

/** The parameters of `hashingTF`. */
export interface HashingTFParams<In extends string, Out extends string> extends FeatureParams<In, Out> {
  /** The size of the vectors. Default: 262,144. */
  readonly numFeatures?: number | undefined;
  /** Uses 1 instead of the count for each term that occurs. Default: false. */
  readonly binary?: boolean | undefined;
}

const PARAMS = {
  ...featureColumns,
  numFeatures: z.int32().min(1).default(262_144),
  binary: z.boolean().default(false),
};

const SPARK_SEED = 42;

/**
 * Counts terms in a sparse vector, at the same indices as Spark: the signed MurmurHash3 (x86, 32 bits) of a term's UTF-8
 * bytes, modulo `numFeatures`. It is a model already, so it needs no `fit`.
 *
 * @example hashingTF({ inputCol: "words", outputCol: "counts", numFeatures: 4096 })
 * @see Spark's HashingTF
 */
export function hashingTF<In extends string, Out extends string>(
  params: HashingTFParams<In, Out>,
): NoInfer<FeatureModel<In, readonly string[], Out, SparseVector>> {
  return createModel(model(parseParams("hashingTF", params, PARAMS)));
}

const model = defineModel("hashingTF", PARAMS, {
  features: ({ outputCol, numFeatures }) => numberedFeatures(outputCol, numFeatures),
  step({ inputCol, outputCol, numFeatures, binary }) {
    const indexOf = (term: string) => {
      const hash = murmurhash.v3(Buffer.from(term), SPARK_SEED) | 0;
      return ((hash % numFeatures) + numFeatures) % numFeatures;
    };
    return (row) => {
      row[outputCol] = countIndices(numFeatures, readStrings(row, inputCol).map(indexOf), binary);
    };
  },
});
