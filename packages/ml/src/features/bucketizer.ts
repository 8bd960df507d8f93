import { readPresent, toNumber, wrongValue } from "../data/columns.js";
import { lowerBound } from "../data/vector.js";
import { singleFeature } from "../model/features.js";
import { defineModel } from "../model/kinds.js";
import { createModel } from "../model/model.js";
import { featureColumns, handleInvalid, numbers, parseParams } from "../model/schemas.js";
import type { DroppedUnder, FeatureModel, FeatureParams, HandleInvalid, MissingUnder } from "../model/types.js";

/** The parameters of `bucketizer`. */
export interface BucketizerParams<In extends string, Out extends string, H extends HandleInvalid>
  extends FeatureParams<In, Out> {
  /** At least three ascending bounds, which may be infinite. Buckets are `[a, b)`, and the last one is `[a, b]`. */
  readonly splits: readonly number[];
  /** What to do with NaN and null. "keep" puts them in an extra bucket after the last. Default: "error". */
  readonly handleInvalid?: H | undefined;
}

const PARAMS = {
  ...featureColumns,
  splits: numbers
    .refine(
      (splits) => splits.length >= 3 && splits.every((split, index) => index === 0 || split > splits[index - 1]!),
      "expected at least three numbers in strictly ascending order",
    )
    .transform((splits) => [...splits]),
  handleInvalid,
};

/**
 * Replaces a number by the index of its bucket. A number outside the splits is always INVALID_DATA. It is a model
 * already, so it needs no `fit`.
 *
 * @example bucketizer({ inputCol: "age", outputCol: "ageGroup", splits: [0, 18, 65, Infinity] })
 * @see Spark's Bucketizer
 */
export function bucketizer<In extends string, Out extends string, H extends HandleInvalid = "error">(
  params: BucketizerParams<In, Out, H>,
): NoInfer<FeatureModel<In, number | bigint | MissingUnder<H>, Out, number, DroppedUnder<H>>> {
  return createModel(bucketizerModel(parseParams("bucketizer", params, PARAMS)));
}

export const bucketizerModel = defineModel("bucketizer", PARAMS, {
  features({ inputCol, splits, handleInvalid }, input) {
    const labels = splits
      .slice(1)
      .map((end, index) => `[${splits[index]}, ${end}${index === splits.length - 2 ? "]" : ")"}`);
    return singleFeature(input(inputCol), {
      labels,
      count: labels.length + Number(handleInvalid === "keep"),
      areStrings: false,
    });
  },
  step({ inputCol, outputCol, splits, handleInvalid }) {
    const bucketCount = splits.length - 1;
    const first = splits[0]!;
    const last = splits[bucketCount]!;
    return (row) => {
      const value = toNumber(readPresent(row, inputCol)) ?? Number.NaN;
      if (Number.isNaN(value) && handleInvalid !== "error") {
        row[outputCol] = bucketCount;
        return handleInvalid === "keep";
      }
      if (typeof value !== "number" || !(value >= first && value <= last))
        throw wrongValue(
          row,
          inputCol,
          `numbers within the splits, from ${first} to ${last}`,
          Number.isNaN(value)
            ? 'set handleInvalid to "keep" or "skip" to allow it'
            : "use -Infinity and Infinity as the outer splits",
        );
      const position = lowerBound(splits, value);
      row[outputCol] = splits[position] === value && position < bucketCount ? position : position - 1;
      return true;
    };
  },
});
