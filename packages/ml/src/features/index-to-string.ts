import * as z from "zod";
import { type Numeric, readIndex } from "../data/columns.js";
import { categoriesOf } from "../model/column-features.js";
import { singleFeature, UNKNOWN_LABEL } from "../model/features.js";
import { defineModel } from "../model/kinds.js";
import { createModel, createStage } from "../model/model.js";
import { featureColumns, invalidOption, parseParams } from "../model/schemas.js";
import type { Column, FeatureModel, FeatureParams, Stage } from "../model/types.js";

/** The parameters of `indexToString`. */
export interface IndexToStringParams<In extends string, Out extends string> extends FeatureParams<In, Out> {
  /** The string of each index. */
  readonly labels: readonly string[];
}

/** The model of `indexToString`. */
export interface IndexToStringModel<In extends string, Out extends string>
  extends FeatureModel<In, Numeric, Out, string> {
  /** The string of each index. */
  readonly labels: string[];
}

const DATA = { ...featureColumns, labels: z.array(z.string()) };

/**
 * Replaces indices by strings. With `labels` it is a model already. Without, it is a stage of a pipeline, and takes the
 * labels of the `stringIndexer` that made its input, or that made the label from which its input is predicted.
 *
 * @example indexToString({ inputCol: "prediction", outputCol: "species" })
 * @see Spark's IndexToString
 */
export function indexToString<In extends string, Out extends string>(
  params: IndexToStringParams<In, Out>,
): NoInfer<IndexToStringModel<In, Out>>;
export function indexToString<In extends string, Out extends string>(
  params: FeatureParams<In, Out>,
): NoInfer<Stage<Column<In, Numeric>, IndexToStringModel<In, Out>>>;
export function indexToString(params: object): unknown {
  const { labels, ...columns } = parseParams("indexToString", params, { ...DATA, labels: DATA.labels.optional() });
  if (labels !== undefined) return createModel(model({ ...columns, labels }));
  return createStage("indexToString", async (_run, rows) => {
    const { labels: known = [], count = 0, areStrings } = categoriesOf(rows, columns.inputCol) ?? {};
    if (areStrings) return model({ ...columns, labels: count > known.length ? [...known, UNKNOWN_LABEL] : [...known] });
    const problem = `the column "${columns.inputCol}" does not come from a stringIndexer in the same pipeline`;
    throw invalidOption("indexToString", `${problem}, so the parameter labels is required`);
  });
}

const model = defineModel("indexToString", DATA, {
  features: ({ inputCol }, input) => singleFeature(input(inputCol)),
  step:
    ({ inputCol, outputCol, labels }) =>
    (row) => {
      const advice = "give indexToString a label for every index";
      row[outputCol] = labels[readIndex(row, inputCol, labels.length, "indices of labels", advice)];
    },
});
