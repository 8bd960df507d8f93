import type { RDD } from "volley";
import * as z from "zod";
import { asRow, columnError, isMissing, readNumber } from "../data/columns.js";
import { singleFeature } from "../model/features.js";
import { defineModel } from "../model/kinds.js";
import { createStage } from "../model/model.js";
import { featureColumns, parseParams } from "../model/schemas.js";
import type { Column, Columns, FeatureParams, Model, Stage } from "../model/types.js";
import { addNumbers, withArgs } from "../tasks/kernel.js";
import { type FitRun, noRows } from "../tasks/run.js";

/** The parameters of `imputer`. */
export interface ImputerParams<In extends string, Out extends string> extends FeatureParams<In, Out> {
  /** The statistic to fill in. Of two middle values or several modes, the lowest is used. Default: "mean". */
  readonly strategy?: "mean" | "median" | "mode" | undefined;
}

/** A row whose column may be absent, null or undefined. */
export type ImputerInput<In extends string> = object & Partial<Column<In, number | bigint | null | undefined>>;

/** The model of `imputer`. */
export interface ImputerModel<In extends string, Out extends string>
  extends Model<Columns<ImputerInput<In>, Column<Out, number>>> {
  /** The value that replaces missing ones. */
  readonly surrogate: number;
}

const PARAMS = { ...featureColumns, strategy: z.enum(["mean", "median", "mode"]).default("mean") };

/**
 * Replaces null, undefined and NaN in a numeric column by a statistic of the other values. The median is exact.
 *
 * @example imputer({ inputCol: "age", outputCol: "age", strategy: "median" })
 * @see Spark's Imputer
 */
export function imputer<In extends string, Out extends string>(
  params: ImputerParams<In, Out>,
): NoInfer<Stage<ImputerInput<In>, ImputerModel<In, Out>>> {
  const settings = parseParams("imputer", params, PARAMS);
  return createStage("imputer", async (run, rows) => {
    const known = rows.flatMap(withArgs(knownValues, settings.inputCol));
    const values = settings.strategy === "mean" ? known : run.persist(known);
    const { count, mean } = await values.stats(run.action);
    if (count === 0) {
      if (await rows.isEmpty(run.action)) throw noRows(run);
      throw columnError(settings.inputCol, "is missing, null, undefined or NaN in every row");
    }
    if (settings.strategy === "mean") return model({ ...settings, surrogate: mean });
    const surrogate = await (settings.strategy === "median" ? median(run, values, count) : mode(run, values));
    return model({ ...settings, surrogate });
  });
}

/** Returns the row's value, or nothing if it is missing. */
function knownValues(column: string, row: unknown): number[] {
  const value = asRow(row)[column];
  return isMissing(value) ? [] : [readNumber(row, column)];
}

async function median(run: FitRun, values: RDD<number>, count: number): Promise<number> {
  const ranked = values.sortBy(Number).zipWithIndex();
  const [middle] = await ranked.filter(withArgs(hasRank, Math.ceil(count / 2) - 1)).collect(run.action);
  return middle![0];
}

function hasRank(wanted: number, [, rank]: [number, number]): boolean {
  return rank === wanted;
}

async function mode(run: FitRun, values: RDD<number>): Promise<number> {
  const [value] = await values.map(countOnce).reduceByKey(addNumbers).min(byFrequency, run.action);
  return value;
}

function countOnce(value: number): [number, number] {
  return [value, 1];
}

function byFrequency(a: [number, number], b: [number, number]): number {
  return b[1] - a[1] || a[0] - b[0];
}

const model = defineModel(
  "imputer",
  { ...PARAMS, surrogate: z.number() },
  {
    fillsMissing: true,
    features: ({ inputCol }, input) => singleFeature(input(inputCol)),
    step: (data) => (row) => {
      row[data.outputCol] = knownValues(data.inputCol, row)[0] ?? data.surrogate;
    },
  },
);
