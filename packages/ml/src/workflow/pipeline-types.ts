/** The types through which the compiler follows columns along a pipeline. */

import type {
  AnyStage,
  Columns,
  ColumnsOf,
  CompositeModel,
  InputOf,
  ModelOf,
  RowWith,
  Stage,
  WithColumns,
} from "../model/types.js";

/** The columns that a series of models adds. */
export type PipelineOutput<Models> = Models extends readonly [...infer Earlier, infer Last]
  ? WithColumns<PipelineOutput<Earlier>, ColumnsOf<Last>["output"]> & {}
  : {};

/**
 * The names of the columns that a series of models reads from its input, found from the last model to the first. Those
 * that are read only to prepare a label are left out.
 */
export type PipelineInput<Models, Needed = never, Labels = never> = Models extends readonly [
  ...infer Earlier,
  infer Last,
]
  ? keyof ColumnsOf<Last>["output"] extends Exclude<Labels, Needed>
    ? PipelineInput<Earlier, Needed, Labels | keyof ColumnsOf<Last>["input"]>
    : PipelineInput<
        Earlier,
        Exclude<Needed, keyof ColumnsOf<Last>["output"]> | keyof ColumnsOf<Last>["input"],
        Labels | ColumnsOf<Last>["label"]
      >
  : Needed;

/** A model that knows which features its vectors have. */
export interface NamedFeatures {
  /**
   * Returns the name of each feature in a column, in the order of `coefficients` and `featureImportances`. A feature keeps
   * the name of the column that it came from, as in `age`, `home=rent` for a category, or `embedding_0` for an element.
   *
   * @param column Default: "features".
   * @throws INVALID_ARGUMENT if the model neither adds nor reads such a column
   * @example model.featureNames() // ["age", "home=rent", "home=own"]
   * @see scikit-learn's get_feature_names_out
   */
  featureNames(column?: string): string[];
}

/** The model of a pipeline. It reads only the columns of `Row` that predictions need. */
export type PipelineModel<Row, Models extends readonly unknown[]> = CompositeModel<
  Models[number],
  Columns<
    Pick<Row, Extract<PipelineInput<Models>, keyof Row>>,
    PipelineOutput<Models>,
    ColumnsOf<Models[number]>["label"],
    ColumnsOf<Models[number]>["dropped"]
  >
> &
  NamedFeatures & {
    /** The model of each stage. */
    readonly stages: Models;
  };

/**
 * Accepts any stage if `Row` has the columns `Input`. Otherwise no stage is accepted, and the compiler's message shows
 * the columns that are missing or have the wrong type.
 */
export type RequireColumns<Row, Input> = [Row] extends [RowWith<Input>]
  ? unknown
  : {
      readonly "the rows lack these columns": {
        [Key in keyof Input as [Row] extends [Pick<Input, Key>] ? never : Key]: Input[Key];
      };
    };

/** A series of stages over rows of type `Row`. It is a stage itself. */
export interface Pipeline<Row, Models extends readonly unknown[] = []> extends Stage<Row, PipelineModel<Row, Models>> {
  /**
   * Returns a new pipeline with one more stage. It does not compile if a column that the stage reads is missing at that
   * point, or has the wrong type.
   *
   * @throws INVALID_ARGUMENT if the argument is not a stage
   * @example pipeline<Review>().add(tokenizer({ inputCol: "text", outputCol: "words" }))
   */
  add<S extends AnyStage>(
    stage: S & NoInfer<RequireColumns<WithColumns<Row, PipelineOutput<Models>>, InputOf<S>>>,
  ): Pipeline<Row, [...Models, ModelOf<S>]>;
}
