import { types } from "node:util";
import * as z from "zod";
import { wrongValue } from "../data/columns.js";
import { defineModel } from "../model/kinds.js";
import { createModel } from "../model/model.js";
import { featureColumns, parseParams } from "../model/schemas.js";
import type { FeatureModel, FeatureParams } from "../model/types.js";

/** The parameters of `tokenizer`. */
export interface TokenizerParams<In extends string, Out extends string> extends FeatureParams<In, Out> {
  /** The separator, which is matched against the lower-case text. Default: one white space character. */
  readonly pattern?: RegExp | undefined;
}

const PARAMS = { ...featureColumns, pattern: z.custom<RegExp>(types.isRegExp, "expected a RegExp").default(/\s/) };

/**
 * Converts text to lower case and splits it. As in Spark, adjacent separators yield empty tokens, except at the end of
 * the text. It is a model already, so it needs no `fit`. For scripts without spaces, such as Japanese, use `Intl.Segmenter`.
 *
 * @example tokenizer({ inputCol: "text", outputCol: "words", pattern: /[^\p{L}\p{M}\p{N}]+/u })
 * @see Spark's Tokenizer
 */
export function tokenizer<In extends string, Out extends string>(
  params: TokenizerParams<In, Out>,
): NoInfer<FeatureModel<In, string, Out, string[]>> {
  return createModel(model(parseParams("tokenizer", params, PARAMS)));
}

const model = defineModel("tokenizer", PARAMS, {
  features: ({ inputCol }, input) => input(inputCol),
  step({ inputCol, outputCol, pattern }) {
    // `split` inserts the capture groups of each separator between the tokens.
    const stride = new RegExp(`${pattern.source}|`, pattern.flags).exec("")!.length;
    return (row) => {
      const text = row[inputCol];
      if (typeof text !== "string")
        throw wrongValue(row, inputCol, "strings", "drop such rows with filter, or convert them with map");
      const pieces = text.toLowerCase().split(pattern);
      const tokens = pieces.filter((_, index) => index % stride === 0);
      while (text !== "" && tokens.at(-1) === "") tokens.pop();
      row[outputCol] = tokens;
    };
  },
});
