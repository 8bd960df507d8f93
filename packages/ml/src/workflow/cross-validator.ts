import { type RDD, VolleyError } from "volley";
import { showValue } from "volley/internal";
import * as z from "zod";
import { asRow, type Numeric } from "../data/columns.js";
import { argMax, zeros } from "../data/vector.js";
import { type Evaluator, scoredClassOf } from "../evaluation/evaluator.js";
import { inheritFeatures } from "../model/column-features.js";
import { defineModel, leavesOf, type ModelData } from "../model/kinds.js";
import { createModel, createStage, fitPart, isStage } from "../model/model.js";
import { transformRows } from "../model/row-function.js";
import { column, invalidOption, nestedModels, numbers, parseParams, seed } from "../model/schemas.js";
import type { AnyStage, Column, ColumnsOf, CompositeModel, InputOf, ModelOf, Stage } from "../model/types.js";
import { withArgs } from "../tasks/kernel.js";
import { type FitRun, noRows, warn } from "../tasks/run.js";
import { featureNames } from "./feature-names.js";
import { assignFolds } from "./folds.js";
import type { NamedFeatures } from "./pipeline-types.js";

/** The values to try for each parameter. */
export type ParamGrid<Params> = { readonly [Name in keyof Params]: readonly Params[Name][] };

/** The parameters of `crossValidator`. */
export interface CrossValidatorParams<
  Params,
  S extends AnyStage,
  Evaluated,
  Fold extends string,
  Stratum extends string = never,
> {
  /** Creates the stage for one combination of parameters. */
  readonly estimator: (params: Params) => S;
  /** The values to try for each parameter. Every combination is tried. They are saved with the model as JSON. */
  readonly paramGrid: ParamGrid<Params>;
  /** Scores a model's predictions for the held-out fold. */
  readonly evaluator: Evaluator<Evaluated>;
  /** The number of folds. Default: 3. */
  readonly numFolds?: number | undefined;
  /** A column with each row's fold, from 0 to `numFolds - 1`. By default, rows are assigned at random. */
  readonly foldCol?: Fold | undefined;
  /** A column of classes, usually the label. Every fold gets the same number of rows of each, to within one. */
  readonly stratifyCol?: Stratum | undefined;
  /** The seed for assigning rows to folds. Default: 0. */
  readonly seed?: number | undefined;
}

/** The model of `crossValidator`, which works like its `bestModel`. */
export type CrossValidatorModel<Params, M> = CompositeModel<M, ColumnsOf<M>> &
  (M extends NamedFeatures ? NamedFeatures : unknown) & {
    /** The mean metric over the folds for each combination. The last name of the grid varies fastest. */
    readonly avgMetrics: number[];
    /** The first combination with the best mean metric. */
    readonly bestParams: Params;
    /** The model for `bestParams`, fitted to all rows. */
    readonly bestModel: M;
  };

const PARAMS = {
  estimator: z.custom<(params: object) => unknown>((value) => typeof value === "function", "expected a function"),
  paramGrid: z.record(z.string(), z.array(z.unknown()).min(1)),
  evaluator: z.custom<Evaluator<unknown>>(
    (value) => typeof Object(value).evaluate === "function" && typeof Object(value).isLargerBetter === "boolean",
    "expected an evaluator",
  ),
  numFolds: z.int().min(2).default(3),
  foldCol: column.optional(),
  stratifyCol: column.optional(),
  seed,
};

type Settings = z.output<z.ZodObject<typeof PARAMS>>;

/**
 * Chooses parameters by k-fold cross-validation, and fits the best ones to all rows. `onIteration` receives the
 * iterations of each fit in turn.
 *
 * @example
 * crossValidator({
 *   estimator: ({ regParam }) => logisticRegression({ regParam }),
 *   paramGrid: { regParam: [0.001, 0.1] },
 *   evaluator: binaryClassificationEvaluator(),
 * })
 * @see Spark's CrossValidator
 */
export function crossValidator<
  const Params extends object,
  S extends AnyStage,
  Evaluated,
  Fold extends string = never,
  Stratum extends string = never,
>(
  params: CrossValidatorParams<Params, S, Evaluated, Fold, Stratum>,
): NoInfer<
  Stage<
    InputOf<S> &
      Omit<Evaluated, keyof ColumnsOf<ModelOf<S>>["output"]> &
      Column<Fold, Numeric> &
      Column<Stratum, string | Numeric>,
    CrossValidatorModel<Params, ModelOf<S>>
  >
> {
  const settings = parseParams("crossValidator", params, PARAMS);
  if (settings.foldCol !== undefined && settings.stratifyCol !== undefined)
    throw invalidOption("crossValidator", "foldCol already assigns the folds, so stratifyCol cannot be used with it");
  const grid = combinations(settings.paramGrid);
  const candidates = grid.map((combination) => {
    const stage = settings.estimator({ ...combination });
    if (isStage(stage)) return stage;
    throw invalidOption("crossValidator", `estimator must return a stage, not ${showValue(stage)}`);
  });
  return createStage("crossValidator", async (run, rows) => {
    const fit = fitterOf(run, settings.evaluator);
    const avgMetrics = await crossValidate(run, rows, candidates, settings, fit);
    const sign = settings.evaluator.isLargerBetter ? 1 : -1;
    const best = argMax(avgMetrics.map((metric) => (Number.isNaN(metric) ? -Infinity : sign * metric)));
    return model({ avgMetrics, bestParams: grid[best]!, stages: [await fit(candidates[best], rows)] });
  });
}

type Fit = (stage: unknown, rows: RDD<unknown>) => Promise<ModelData>;

/** `stringIndexer` numbers classes by their frequency, so in another fold the evaluator's number may be another class. */
function fitterOf(run: FitRun, evaluator: object): Fit {
  const scored = scoredClassOf(evaluator);
  let first: string | undefined;
  return async (stage, rows) => {
    const fitted = await fitPart(run, stage, rows);
    if (scored === undefined) return fitted;
    const leaves = leavesOf(fitted) as (ModelData & { outputCol?: string; labels?: string[] })[];
    const indexer = leaves.findLast(({ kind, outputCol }) => kind === "stringIndexer" && outputCol === scored.labelCol);
    const name = indexer?.labels?.[scored.label];
    first ??= name;
    if (name === undefined || name === first) return fitted;
    const problem = `the metric is that of the class ${scored.label} of "${scored.labelCol}", which is ${showValue(first)} for one fold's training rows and ${showValue(name)} for others`;
    warn(
      rows,
      "METRIC_UNDEFINED",
      run.name,
      `${problem}; index the labels first: const indexed = (await stringIndexer({ ... }).fit(rows)).transform(rows)`,
    );
    return fitted;
  };
}

function combinations(grid: Record<string, unknown[]>): Record<string, unknown>[] {
  return Object.entries(grid).reduce(
    (earlier, [name, values]) => earlier.flatMap((others) => values.map((value) => ({ ...others, [name]: value }))),
    [{}],
  );
}

async function crossValidate(
  run: FitRun,
  rows: RDD<unknown>,
  candidates: readonly unknown[],
  { evaluator, numFolds, foldCol, stratifyCol, seed }: Settings,
  fit: Fit,
): Promise<number[]> {
  const assigned = await assignFolds(run, rows, { numFolds, foldCol, stratifyCol, seed });
  const sizes = await assigned.countByKey(run.action);
  if (sizes.size === 0) throw noRows(run);
  if (sizes.size < numFolds) {
    const problem = `only ${sizes.size} of the ${numFolds} folds have rows; use fewer folds or more rows`;
    throw new VolleyError("EMPTY_COLLECTION", `${run.name}: ${problem}`);
  }
  const totals = zeros(candidates.length);
  for (let fold = 0; fold < numFolds; fold++) {
    const select = (isHeldOut: boolean) =>
      inheritFeatures(assigned.filter(withArgs(isOnSide, { fold, isHeldOut })).values(), rows);
    for (const [index, stage] of candidates.entries()) {
      const fitted = await fit(stage, select(false));
      // The rows whose label training has skipped get a prediction too, but cannot be scored.
      const labels = leavesOf(fitted).flatMap(({ labelCol, weightCol }) => [labelCol ?? [], weightCol ?? []].flat());
      const scored = transformRows(fitted, select(true)).filter(withArgs(hasColumns, labels));
      const metric = await evaluator.evaluate(scored, run.action);
      totals[index]! += metric;
      if (Number.isFinite(metric) || totals.some(Number.isFinite)) continue;
      const problem = `the metric is ${metric} in fold ${fold}, and is not finite for any other candidate either, so none can be chosen`;
      warn(
        rows,
        "METRIC_UNDEFINED",
        run.name,
        `${problem}; give that fold rows with different labels, by stratifyCol or foldCol, or use another metric`,
      );
    }
  }
  await run.unpersist(assigned);
  return totals.map((total) => total / numFolds);
}

function hasColumns(columns: readonly string[], row: unknown): boolean {
  return columns.every((column) => (asRow(row)[column] ?? null) !== null);
}

function isOnSide({ fold, isHeldOut }: { fold: number; isHeldOut: boolean }, assigned: [number, unknown]): boolean {
  return (assigned[0] === fold) === isHeldOut;
}

const model = defineModel(
  "crossValidator",
  { stages: nestedModels.length(1), avgMetrics: numbers, bestParams: z.record(z.string(), z.unknown()) },
  {
    fields: ({ stages }) => ({ bestModel: createModel(stages[0]!), featureNames: withArgs(featureNames, stages[0]!) }),
  },
);
