/** The public types of stages and models, through which the compiler checks columns. */

import type { RDD, SaveOptions } from "volley";
import type { RddLike } from "volley/extend";
import type { Numeric } from "../data/columns.js";
import type { VectorLike } from "../data/vector.js";
import type { FitOptions } from "../tasks/run.js";

/** A row with the given column, or with each of a union of columns. A name that is not a literal cannot be checked. */
export type Column<Name extends string, Value> = string extends Name ? object : { [Key in Name]: Value };

/** The rows that have the columns of `Input`, and those whose columns are all `any`, as in a DataFrame without a row type. */
export type RowWith<Input> = Input | { readonly [name: string]: { readonly "only any fits here": never } };

/** The type of a column of `Row`, or `Fallback` if the compiler does not know it. */
export type ValueOfColumn<Row, Name, Fallback> = Name extends keyof Row ? Row[Name] & Fallback : Fallback;

/** The row that results from adding columns to `Row`. An added column replaces its namesake. `any` stays `any`. */
export type WithColumns<Row, Added> = 0 extends 1 & Row
  ? Row
  : Row extends unknown
    ? { [Key in keyof Row as Key extends keyof Added ? never : Key]: Row[Key] } & Added
    : never;

/** What a model reads and writes. It exists only at compile time. */
export interface ModelColumns {
  /** The columns that the model reads. */
  readonly input: object;
  /** The columns that the model adds. */
  readonly output: object;
  /** The names of the columns that only training reads, or `never`. */
  readonly label: string;
  /** `undefined` if the model drops some rows, or `never`. */
  readonly dropped: undefined;
}

/** Builds the `ModelColumns` of a model. */
export interface Columns<
  Input extends object,
  Output extends object,
  Label extends string = never,
  Dropped extends undefined = never,
> {
  /** The columns that the model reads. */
  readonly input: Input;
  /** The columns that the model adds. */
  readonly output: Output;
  /** The names of the columns that only training reads. */
  readonly label: Label;
  /** The result of the model's function for a dropped row. */
  readonly dropped: Dropped;
}

/** A step that learns a model of type `M` from rows that have the columns `Input`. */
export interface Stage<Input, M> {
  /** Carries the types for the compiler. The property does not exist at run time. */
  readonly stageTypes?: { readonly input: Input; readonly model: M };
  /**
   * Trains on an RDD or a DataFrame, on the executors, and resolves with the model. Nothing stays persisted, even after a failure.
   *
   * @throws INVALID_DATA, with the column and the row, if a row is invalid
   * @throws EMPTY_COLLECTION if there are no rows
   * @throws CANCELLED if `signal` is aborted
   * @example const model = await kMeans({ k: 3 }).fit(points, { onIteration: ({ loss }) => console.log(loss) })
   * @see Spark's Estimator.fit
   */
  fit<Row extends RowWith<Input>>(rows: RddLike<Row>, options?: FitOptions): Promise<M>;
}

/** A model that may keep its data in RDDs, and then cannot become a function. */
export interface DistributedModel<C extends ModelColumns = ModelColumns> {
  /** Carries the types for the compiler. The property does not exist at run time. */
  readonly columnTypes?: C;
  /** Carries the types for the compiler. The property does not exist at run time. */
  readonly stageTypes?: { readonly input: C["input"]; readonly model: unknown };
  /** Resolves with this model, so that a fitted model can be a stage of a pipeline. */
  fit<Row extends RowWith<C["input"]>>(rows: RddLike<Row>, options?: FitOptions): Promise<this>;
  /**
   * Lazily adds the model's columns to each row. For a DataFrame, pass `await df.rdd()`.
   *
   * @throws INVALID_DATA from the action, with the column and the row, if a row is invalid
   * @example await model.transform(rows).collect()
   * @see Spark's Transformer.transform
   */
  transform<Row extends RowWith<C["input"]>>(rdd: RDD<Row>): RDD<WithColumns<Row, C["output"]>>;
  /**
   * Saves the model in a directory, from which `loadModel` reads it. `mode` is "errorIfExists", "overwrite" or "ignore".
   *
   * @throws OUTPUT_EXISTS if `path` exists and `mode` is "errorIfExists", the default
   * @example await model.save("models/churn", { mode: "overwrite" })
   * @see Spark's MLWritable.save
   */
  save(path: string | URL, options?: SaveOptions): Promise<void>;
}

/** A fitted model: plain data and a function of one row. */
export interface Model<C extends ModelColumns = ModelColumns> extends DistributedModel<C> {
  /**
   * Returns a synchronous function that does for one row what `transform` does. It needs no context and no label, and
   * closures may capture it. It returns a new row, or `undefined` for a row that `handleInvalid: "skip"` drops.
   *
   * @example model.toFunction()({ country: "fr", age: 30 }).prediction
   */
  toFunction(): <Row extends RowWith<C["input"]>>(row: Row) => WithColumns<Row, C["output"]> | C["dropped"];
  /**
   * Returns the model as versioned data that survives `JSON.stringify`. `modelFromJSON` restores it.
   *
   * @example await writeFile("model.json", JSON.stringify(model))
   */
  toJSON(): ModelJSON;
}

/** The serialized form of a model. */
export interface ModelJSON {
  /** Identifies the data as a model. */
  readonly format: "volley-ml";
  /** The version of the format. */
  readonly version: number;
  /** The model's kind and data. Its layout is private to the version. */
  readonly model: unknown;
}

/** Any stage. */
export interface AnyStage {
  /** Carries the types for the compiler. The property does not exist at run time. */
  readonly stageTypes?: { readonly input: unknown; readonly model: unknown };
  /** Trains a model. */
  fit(rdd: never): Promise<unknown>;
}

/** The columns that a stage needs for training. */
export type InputOf<S extends AnyStage> = NonNullable<S["stageTypes"]>["input"];

/** The model that a stage fits. */
export type ModelOf<S extends AnyStage> = "columnTypes" extends keyof S ? S : NonNullable<S["stageTypes"]>["model"];

/** The columns of a model. */
export type ColumnsOf<M> = M extends { readonly columnTypes?: infer C extends ModelColumns } ? C : never;

/** A `Model` if all of `Parts` are, and otherwise a `DistributedModel`. */
export type CompositeModel<Parts, C extends ModelColumns> = [Parts] extends [{ toJSON(): ModelJSON }]
  ? Model<C>
  : DistributedModel<C>;

/** The columns of a feature stage. */
export interface FeatureParams<In extends string, Out extends string> {
  /** The column to read. */
  readonly inputCol: In;
  /** The column to add. */
  readonly outputCol: Out;
}

/** A model that computes one column from another. */
export type FeatureModel<In extends string, From, Out extends string, To, Dropped extends undefined = never> = Model<
  Columns<Column<In, From>, Column<Out, To>, never, Dropped>
>;

/** What to do with a value that a model cannot handle: throw INVALID_DATA, drop the row, or use an extra index. */
export type HandleInvalid = "error" | "skip" | "keep";

/** The missing values that a stage accepts under a `handleInvalid` setting. */
export type MissingUnder<H extends HandleInvalid> = H extends "error" ? never : null | undefined;

/** The result for a dropped row under a `handleInvalid` setting. */
export type DroppedUnder<H extends HandleInvalid> = H extends "skip" ? undefined : never;

/** The columns of a supervised learner. */
export interface LearnerParams<
  Features extends string,
  Label extends string,
  Prediction extends string,
  Weight extends string = never,
> {
  /** The column of feature vectors. Default: "features". */
  readonly featuresCol?: Features | undefined;
  /** The column to learn. Classes are integers from 0, and booleans count as 0 and 1. Default: "label". */
  readonly labelCol?: Label | undefined;
  /** The column to add. Default: "prediction". */
  readonly predictionCol?: Prediction | undefined;
  /** The column of row weights, which are at least 0. By default, every row has the weight 1. */
  readonly weightCol?: Weight | undefined;
}

/** A supervised learner of the model `M`. `Label` names all columns that only training reads. */
export type Learner<Features extends string, Label extends string, M> = Stage<
  Column<Features, VectorLike> & Column<Label, Numeric>,
  M
>;

/** A model that predicts a number. */
export type Regressor<Features extends string, Label extends string, Prediction extends string> = Model<
  Columns<Column<Features, VectorLike>, Column<Prediction, number>, Label>
>;

/** A model that predicts a class, and adds a score and a probability for each class. */
export type Classifier<Features extends string, Label extends string, Prediction extends string> = Model<
  Columns<
    Column<Features, VectorLike>,
    Column<Prediction, number> & { rawPrediction: number[]; probability: number[] },
    Label
  >
>;
