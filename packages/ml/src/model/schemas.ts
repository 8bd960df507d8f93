/** Schemas that the parameters of stages and the data of models share, and the validation of parameters. */

import { VolleyError } from "volley";
import { showValue } from "volley/internal";
import * as z from "zod";
import type { ModelData } from "./kinds.js";

export const column = z
  .string()
  .min(1)
  .refine((name) => name !== "__proto__", "this name is reserved");

export const featureColumns = { inputCol: column, outputCol: column };

export const learnerColumns = {
  featuresCol: column.default("features"),
  labelCol: column.default("label"),
  predictionCol: column.default("prediction"),
};

export const weightCol = column.optional();

/** The columns of a supervised learner. Its model keeps the name of the weights, as it does that of the label. */
export const supervisedColumns = { ...learnerColumns, weightCol };

export const seed = z.int().default(0);
export const fraction = z.number().min(0).max(1);
export const handleInvalid = z.enum(["error", "skip", "keep"]).default("error");

/** Unlike an array of `z.number()`, this accepts infinities and NaN. */
export const numbers = z.custom<number[]>(
  (value) => Array.isArray(value) && value.every((element) => typeof element === "number"),
  "expected an array of numbers",
);

/** An array of rows of one length. */
export const matrix = z
  .array(numbers)
  .refine((rows) => rows.every((row) => row.length === rows[0]!.length), "expected rows of one length");

/** The parts of a composite model, which `parseModelData` validates by their own kinds. */
export const nestedModels = z.array(z.custom<ModelData>());

/** Applies the defaults. Throws INVALID_ARGUMENT, with its name, for an unknown or wrong parameter. */
export function parseParams<Shape extends z.ZodRawShape>(
  stage: string,
  params: unknown,
  shape: Shape,
): z.output<z.ZodObject<Shape>> {
  const given = params === undefined ? {} : params;
  const result = z.strictObject(shape).safeParse(given);
  if (result.success) return result.data as z.output<z.ZodObject<Shape>>;

  // A misspelled name also makes a required parameter look missing, so it is reported first.
  const unknown = result.error.issues.find((issue) => issue.code === "unrecognized_keys");
  if (unknown !== undefined)
    throw invalidOption(stage, `unknown parameter "${unknown.keys[0]}"; use ${Object.keys(shape).join(", ")}`);
  const { path, message } = result.error.issues[0]!;
  if (path.length === 0) throw invalidOption(stage, `expected an object of parameters, not ${showValue(params)}`);
  const name = String(path[0]);
  const value = (given as Record<string, unknown>)[name];
  if (value === undefined) throw invalidOption(stage, `the parameter ${name} is required`);
  throw invalidOption(stage, `${name} cannot be ${showValue(value)} (${message})`);
}

export function invalidOption(stage: string, problem: string): VolleyError {
  return new VolleyError("INVALID_ARGUMENT", `${stage}: ${problem}`);
}
