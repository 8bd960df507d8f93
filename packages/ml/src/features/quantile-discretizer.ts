import * as z from "zod";
import { asRow, columnError, isMissing, type Row, readNumber, readPresent, wrongValue } from "../data/columns.js";
import { chooseQuantiles } from "../math/value-sketch.js";
import { createStage } from "../model/model.js";
import { featureColumns, handleInvalid, parseParams } from "../model/schemas.js";
import type {
  Column,
  DroppedUnder,
  FeatureModel,
  FeatureParams,
  HandleInvalid,
  MissingUnder,
  Stage,
} from "../model/types.js";
import { cacheDataset } from "../tasks/dataset.js";
import { withArgs } from "../tasks/kernel.js";
import { sketchFeatures } from "../tasks/quantiles.js";
import { noRows } from "../tasks/run.js";
import { bucketizerModel } from "./bucketizer.js";

/** The parameters of `quantileDiscretizer`. */
export interface QuantileDiscretizerParams<In extends string, Out extends string, H extends HandleInvalid>
  extends FeatureParams<In, Out> {
  /** The number of buckets. There are fewer if quantiles coincide. Default: 2. */
  readonly numBuckets?: number | undefined;
  /** The share of the rows by which a split may miss its quantile, at least 0.00001. Default: 0.001. */
  readonly relativeError?: number | undefined;
  /** What to do with NaN and null. "keep" puts them in an extra bucket after the last. Default: "error". */
  readonly handleInvalid?: H | undefined;
}

/** The model of `quantileDiscretizer`, which is a `bucketizer`. */
export interface QuantileDiscretizerModel<In extends string, Out extends string, H extends HandleInvalid = "error">
  extends FeatureModel<In, number | bigint | MissingUnder<H>, Out, number, DroppedUnder<H>> {
  /** The bounds of the buckets, from -Infinity to Infinity. */
  readonly splits: number[];
}

const PARAMS = {
  ...featureColumns,
  numBuckets: z.int().min(2).max(100_000).default(2),
  relativeError: z.number().min(1e-5).max(1).default(0.001),
  handleInvalid,
};

/**
 * Replaces a number by the index of its bucket, where the buckets have about the same number of rows. The quantiles are
 * those of the finite values, and are exact if there are at most 10,000 distinct ones.
 *
 * @example quantileDiscretizer({ inputCol: "income", outputCol: "decile", numBuckets: 10 })
 * @see Spark's QuantileDiscretizer
 */
export function quantileDiscretizer<In extends string, Out extends string, H extends HandleInvalid = "error">(
  params: QuantileDiscretizerParams<In, Out, H>,
): NoInfer<Stage<Column<In, number | bigint | MissingUnder<H>>, QuantileDiscretizerModel<In, Out, H>>> {
  const settings = parseParams("quantileDiscretizer", params, PARAMS);
  const { inputCol, numBuckets, relativeError } = settings;
  return createStage("quantileDiscretizer", async (run, rows) => {
    const values = rows.flatMap(withArgs(finiteValue, settings));
    if (await values.isEmpty(run.action))
      throw (await rows.isEmpty(run.action)) ? noRows(run) : columnError(inputCol, "has no finite number in any row");
    const dataset = await cacheDataset(run, values, { featuresCol: inputCol });
    const [sketch] = await sketchFeatures(run, dataset, Math.ceil(Math.max(1 / relativeError, 2 * numBuckets)));
    const splits = [-Infinity, ...new Set(chooseQuantiles(sketch!, numBuckets)), Infinity];
    return bucketizerModel({ ...settings, splits });
  });
}

function finiteValue(
  { inputCol, handleInvalid }: { inputCol: string; handleInvalid: HandleInvalid },
  row: unknown,
): Row[] {
  const value = readPresent(row, inputCol);
  if (isMissing(value) && handleInvalid === "error")
    throw wrongValue(
      asRow(row),
      inputCol,
      "numbers",
      'set handleInvalid of quantileDiscretizer to "keep" or "skip" to allow it',
    );
  return isMissing(value) || value === Infinity || value === -Infinity
    ? []
    : [{ [inputCol]: [readNumber(row, inputCol)] }];
}
