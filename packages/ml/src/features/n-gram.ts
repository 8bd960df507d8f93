import * as z from "zod";
import { readStrings } from "../data/columns.js";
import { defineModel } from "../model/kinds.js";
import { createModel } from "../model/model.js";
import { featureColumns, parseParams } from "../model/schemas.js";
import type { FeatureModel, FeatureParams } from "../model/types.js";

/** The parameters of `nGram`. */
export interface NGramParams<In extends string, Out extends string> extends FeatureParams<In, Out> {
  /** The number of tokens in each n-gram. Default: 2. */
  readonly n?: number | undefined;
}

const PARAMS = { ...featureColumns, n: z.int().min(1).default(2) };

/**
 * Lists every sequence of `n` adjacent tokens, joined by spaces. With fewer tokens the list is empty. It is a model
 * already, so it needs no `fit`.
 *
 * @example nGram({ inputCol: "words", outputCol: "shingles", n: 3 })
 * @see Spark's NGram
 */
export function nGram<In extends string, Out extends string>(
  params: NGramParams<In, Out>,
): NoInfer<FeatureModel<In, readonly string[], Out, string[]>> {
  return createModel(model(parseParams("nGram", params, PARAMS)));
}

const model = defineModel("nGram", PARAMS, {
  features: ({ inputCol }, input) => input(inputCol),
  step:
    ({ inputCol, outputCol, n }) =>
    (row) => {
      const tokens = readStrings(row, inputCol);
      row[outputCol] = tokens.slice(n - 1).map((_, start) => tokens.slice(start, start + n).join(" "));
    },
});
