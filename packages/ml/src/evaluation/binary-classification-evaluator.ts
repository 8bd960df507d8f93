import * as z from "zod";
import { asRow, type Numeric, readIndex, readWeight, toNumber, wrongValue } from "../data/columns.js";
import { elementAt, sizeOf, sum, type Vector } from "../data/vector.js";
import { column, learnerColumns, parseParams, weightCol } from "../model/schemas.js";
import type { Column } from "../model/types.js";
import { type Aggregator, aggregatePartitions, applyKernel, type Consumer, withArgs } from "../tasks/kernel.js";
import { noRows, warn } from "../tasks/run.js";
import { type ComputeMetric, createEvaluator, type Evaluator } from "./evaluator.js";

/** The parameters of `binaryClassificationEvaluator`. */
export interface BinaryClassificationEvaluatorParams<
  Label extends string,
  Raw extends string,
  Weight extends string = never,
> {
  /** The area under the ROC curve, or under the precision-recall curve. Default: "areaUnderROC". */
  readonly metricName?: "areaUnderROC" | "areaUnderPR" | undefined;
  /** The column of true classes, 0 and 1. Default: "label". */
  readonly labelCol?: Label | undefined;
  /** The column of row weights. By default, every row has the weight 1. */
  readonly weightCol?: Weight | undefined;
  /**
   * The column of scores for class 1: numbers, or vectors whose element 1 is the score. Default: "probability" in the rows
   * that have it, and otherwise "rawPrediction". Spark always uses the latter, which does not rank the rows of a tree.
   */
  readonly rawPredictionCol?: Raw | undefined;
}

const PARAMS = {
  weightCol,
  metricName: z.enum(["areaUnderROC", "areaUnderPR"]).default("areaUnderROC"),
  labelCol: learnerColumns.labelCol,
  rawPredictionCol: column.optional(),
};

/** A row with the given column of scores, or else with one of the default ones. */
export type ScoreColumn<Raw extends string> = [Raw] extends [never]
  ? Column<"probability", Vector | Numeric> | Column<"rawPrediction", Vector | Numeric>
  : Column<Raw, Vector | Numeric>;

type Settings = z.output<z.ZodObject<typeof PARAMS>>;
type Counts = [negatives: number, positives: number];

/**
 * Measures how well scores rank class 1 above class 0. The curves have a point for every distinct score, so the areas are
 * exact however many scores there are.
 *
 * @example await binaryClassificationEvaluator({ labelCol: "churned" }).evaluate(predictions)
 * @see Spark's BinaryClassificationEvaluator
 */
export function binaryClassificationEvaluator<
  Label extends string = "label",
  Raw extends string = never,
  Weight extends string = never,
>(
  params?: BinaryClassificationEvaluatorParams<Label, Raw, Weight>,
): NoInfer<Evaluator<Column<Label | Weight, Numeric> & ScoreColumn<Raw>>> {
  const settings = parseParams("binaryClassificationEvaluator", params, PARAMS);
  const { metricName } = settings;
  const compute: ComputeMetric = async (run, rows) => {
    const byScore = rows.map(withArgs(scoreRow, settings)).reduceByKey(addClassCounts);
    const descending = run.persist(byScore.sortByKey({ ascending: false }).values());
    // Each partition integrates its own part of the curve, which starts at the counts of the partitions before it.
    const starts: Counts[] = [[0, 0]];
    for (const counts of await aggregatePartitions(run, descending, classTotals, undefined).collect(run.action))
      starts.push(addClassCounts(starts.at(-1)!, counts));
    const totals = starts.at(-1)!;
    if (sum(totals) === 0) throw noRows(run, settings.weightCol);
    if (totals.includes(0)) {
      // Spark's result is the class that occurs.
      const only = Number(totals[0] === 0);
      const problem = `the column "${settings.labelCol}" has only the class ${only}, so the metric says nothing about the scores`;
      warn(
        rows,
        "METRIC_UNDEFINED",
        run.name,
        `${problem}; in crossValidator, set stratifyCol to spread a rare class over the folds`,
      );
      return only;
    }
    return sum(await applyKernel(run.name, descending, integrateCurve, { metricName, starts }).collect(run.action));
  };
  const scoredClass = metricName === "areaUnderROC" ? undefined : { labelCol: settings.labelCol, label: 1 };
  return createEvaluator("binaryClassificationEvaluator", true, compute, scoredClass);
}

const isVector = (value: unknown): value is Vector => typeof value === "object" && value !== null;

/** The probabilities of more than two classes belong to another model. */
function defaultScoreCol({ probability, rawPrediction }: Record<string, unknown>): string {
  const isOfOtherModel = rawPrediction !== undefined && isVector(probability) && sizeOf(probability) > 2;
  return probability === undefined || isOfOtherModel ? "rawPrediction" : "probability";
}

/** Scores may be infinite, as those of a model that was fitted to one class are. */
function scoreRow({ labelCol, rawPredictionCol, weightCol }: Settings, row: unknown): [score: number, counts: Counts] {
  const scoreCol = rawPredictionCol ?? defaultScoreCol(asRow(row));
  const raw = asRow(row)[scoreCol];
  const score = isVector(raw) && sizeOf(raw) === 2 ? elementAt(raw, 1) : toNumber(raw);
  if (typeof score !== "number" || Number.isNaN(score))
    throw wrongValue(asRow(row), scoreCol, "numbers or vectors of two numbers");
  const label = readIndex(row, labelCol, 2, "classes");
  const weight = readWeight(row, weightCol);
  return [score, [weight * (1 - label), weight * label]];
}

function addClassCounts(a: Counts, b: Counts): Counts {
  return [a[0] + b[0], a[1] + b[1]];
}

const classTotals: Aggregator<undefined, Counts, Counts> = {
  zero: () => [0, 0],
  add(totals, counts) {
    totals[0] += counts[0];
    totals[1] += counts[1];
  },
  merge: addClassCounts,
};

/** Applies the trapezoidal rule. As in Spark, the precision at a recall of 0 is that of the highest score. */
function integrateCurve(
  { metricName, starts }: { metricName: Settings["metricName"]; starts: readonly Counts[] },
  emit: (area: number) => void,
  partition: number,
): Consumer<Counts> {
  const [negatives, positives] = starts.at(-1)!;
  let before = starts[partition]!;
  let area = 0;
  return {
    add(counts) {
      if (sum(counts) === 0) return;
      const after = addClassCounts(before, counts);
      if (metricName === "areaUnderROC") {
        area += ((counts[0] / negatives) * (before[1] + after[1])) / positives / 2;
      } else {
        const first = sum(before) === 0 ? after : before;
        area += ((counts[1] / positives) * (first[1] / sum(first) + after[1] / sum(after))) / 2;
      }
      before = after;
    },
    end: () => emit(area),
  };
}
