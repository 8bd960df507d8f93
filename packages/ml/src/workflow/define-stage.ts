import { type ActionOptions, type RDD, VolleyError } from "volley";
import { checkOptions, type OptionRule, userFunctionError } from "volley/extend";
import { showValue } from "volley/internal";
import { decodeValue, encodeValue } from "../model/format.js";
import { createModel, createStage } from "../model/model.js";
import { invalidOption, parseParams } from "../model/schemas.js";
import type { Column, FeatureModel, FeatureParams, Stage } from "../model/types.js";
import { type Compute, readInput, USER_COLUMNS, type UserColumns, userModel } from "../model/user-model.js";
import { withArgs } from "../tasks/kernel.js";

/** The argument of `defineStage` for a stage that needs no `fit`. */
export interface TransformerDefinition<Value, Result, State> {
  /** Identifies the stage in errors and in saved models. */
  readonly name: string;
  /** Computes the output column from the input. The state is what `fit` returned, or else the stage's own parameters. */
  readonly transform: (value: Value, state: State) => Result;
}

/** The argument of `defineStage` for a stage that learns from the data. */
export interface EstimatorDefinition<Value, Result, State, Params> extends TransformerDefinition<Value, Result, State> {
  /** Learns the state from the input of all rows. Pass `options` to actions, so that they can be cancelled. */
  readonly fit: (values: RDD<Value>, params: Params, options: ActionOptions) => State | PromiseLike<State>;
}

/** The model of a stage that `defineStage` has defined. */
export interface UserModel<In extends string, Value, Out extends string, Result, State>
  extends FeatureModel<In, Value, Out, Result> {
  /** The result of `fit`, or else the stage's own parameters. */
  readonly state: State;
}

/** The columns of a stage whose input is an array with the values of several columns. */
export interface MultipleInputParams<In extends string, Out extends string> {
  /** The columns to read, in order. */
  readonly inputCols: readonly In[];
  /** The column to add. */
  readonly outputCol: Out;
}

/** The type of each column of an input that has several. */
export type ElementOf<Value> = Value extends readonly (infer Element)[] ? Element : never;

/** Creates models, from `inputCol` or `inputCols`, `outputCol` and the stage's own parameters. */
export interface TransformerFactory<Value, Result, Params> {
  /** The name in the definition. */
  readonly stageName: string;
  <In extends string, Out extends string>(
    params: FeatureParams<In, Out> & Params,
  ): NoInfer<UserModel<In, Value, Out, Result, Params>>;
  <In extends string, Out extends string>(
    params: MultipleInputParams<In, Out> & Params,
  ): NoInfer<UserModel<In, ElementOf<Value>, Out, Result, Params>>;
}

/** Creates stages, from `inputCol` or `inputCols`, `outputCol` and the stage's own parameters. */
export interface EstimatorFactory<Value, Result, State, Params> {
  /** The name in the definition. */
  readonly stageName: string;
  <In extends string, Out extends string>(
    params: FeatureParams<In, Out> & Params,
  ): NoInfer<Stage<Column<In, Value>, UserModel<In, Value, Out, Result, State>>>;
  <In extends string, Out extends string>(
    params: MultipleInputParams<In, Out> & Params,
  ): NoInfer<Stage<Column<In, ElementOf<Value>>, UserModel<In, ElementOf<Value>, Out, Result, State>>>;
}

const FUNCTION: OptionRule = [(value) => typeof value === "function", "a function"];
const RULES: Record<string, OptionRule> = {
  name: [(value) => typeof value === "string" && value !== "", "a string"],
  fit: FUNCTION,
  transform: FUNCTION,
};

/**
 * Defines a feature stage of your own, and returns a function that creates it like a built-in one. The types of the
 * columns follow from those of `transform`. The state is saved with the model, so it must be plain data, which includes
 * Maps, Sets, Dates and bigints but not typed arrays. To load such a model, pass the definition in `stages`.
 *
 * @throws INVALID_ARGUMENT if the definition is invalid, and from the stage if its state cannot be saved
 * @example
 * const center = defineStage({
 *   name: "center",
 *   fit: (values: RDD<number>) => values.mean(),
 *   transform: (value, mean) => value - mean,
 * });
 * pipeline<Person>().add(center({ inputCol: "age", outputCol: "centeredAge" }));
 * @see Spark's Estimator and UnaryTransformer
 */
export function defineStage<Value, Result, State, Params = unknown>(
  definition: EstimatorDefinition<Value, Result, State, Params>,
): EstimatorFactory<Value, Result, State, Params>;
export function defineStage<Value, Result, Params = unknown>(
  definition: TransformerDefinition<Value, Result, Params>,
): TransformerFactory<Value, Result, Params>;
export function defineStage(definition: object): unknown {
  checkOptions(definition, "defineStage", RULES, { required: ["name", "transform"] });
  const { name: stageName, transform: compute } = definition as { name: string; transform: Compute };
  const { fit } = definition as Partial<EstimatorDefinition<unknown, unknown, unknown, object>>;
  const create = (params: object) => {
    const { inputCol, inputCols, outputCol, ...own } = Object(params) as UserColumns;
    const columns = parseParams(stageName, { inputCol, inputCols, outputCol }, USER_COLUMNS);
    if ((inputCol === undefined) === (inputCols === undefined))
      throw invalidOption(stageName, "exactly one of the parameters inputCol and inputCols is required");
    const dataOf = (state: unknown) => userModel({ ...columns, stageName, compute, state: asSaved(stageName, state) });
    if (fit === undefined) return createModel(dataOf(own));
    return createStage(stageName, async (run, rows) => {
      try {
        return dataOf(await fit(rows.map(withArgs(readInput, columns)), own, run.action));
      } catch (error) {
        throw userFunctionError(`${stageName}.fit`, error);
      }
    });
  };
  return Object.assign(create, { stageName, compute });
}

/** The model works on the state as it would be loaded, so that saving it cannot change a result. */
function asSaved(stageName: string, state: unknown): unknown {
  const reject = (value: unknown) => {
    const problem = `the state of ${stageName} contains ${showValue(value)}, which cannot be saved; use plain data`;
    throw new VolleyError("INVALID_ARGUMENT", problem);
  };
  return decodeValue(encodeValue(state, [], reject));
}
