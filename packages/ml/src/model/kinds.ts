/** The table of the kinds of model. A model is plain data, and its kind defines what the data means. */

import { type RDD, VolleyError } from "volley";
import { showValue } from "volley/internal";
import * as z from "zod";
import type { Row } from "../data/columns.js";
import type { ColumnSize, Features } from "./features.js";

/** The data of a model. The optional properties have the same meaning in every kind that has them. */
export interface ModelData {
  readonly kind: string;
  /** The models that this one applies in turn. */
  readonly stages?: readonly ModelData[];
  /** For each of `stages`, the sizes of its input columns that only the training rows could tell. */
  readonly inputSizes?: readonly (readonly (readonly [column: string, size: ColumnSize])[])[] | undefined;
  readonly handleInvalid?: "error" | "skip" | "keep";
  readonly inputCol?: string;
  readonly inputCols?: readonly string[];
  readonly outputCol?: string;
  readonly featuresCol?: string;
  readonly labelCol?: string;
  readonly weightCol?: string;
  readonly validationIndicatorCol?: string;
  readonly predictionCol?: string;
}

/** Adds a model's columns to a row, in place. Returns false to drop the row. */
// biome-ignore lint/suspicious/noConfusingVoidType: most steps never drop a row and return nothing
export type RowTransform = (row: Row) => boolean | void;

/** A kind has `step` if it works row by row, `transform` if it is distributed, and neither if it has `stages`. */
export interface ModelKind<Data> {
  /** Prepares the row function. It is called once per task or `toFunction`. */
  step?(data: Data): RowTransform;
  transform?(data: Data, rows: RDD<unknown>): RDD<unknown>;
  /** Returns the public fields and methods that the model has in addition to its data. */
  fields?(data: Data): object;
  /** Says what becomes of the names and categories of its input in `outputCol`. Every kind with that column has it. */
  features?(data: Data, input: (column: string) => Features): Features;
  /** Whether it computes a value for null, even without `handleInvalid: "keep"`. */
  readonly fillsMissing?: boolean;
  /** Checks what the schema cannot, such as the agreement of lengths. */
  isConsistent?(data: Data): boolean;
}

const kinds = new Map<string, ModelKind<ModelData> & { readonly schema: z.ZodType }>();

/** Adds a kind, and returns a function that tags data with it. `shape` defines the kind's part of the saved format. */
export function defineModel<Shape extends z.ZodRawShape>(
  kind: string,
  shape: Shape,
  definition: ModelKind<z.output<z.ZodObject<Shape>>> &
    ("outputCol" extends keyof Shape ? { features: object } : unknown),
): (data: z.output<z.ZodObject<Shape>>) => ModelData {
  kinds.set(kind, { ...(definition as ModelKind<unknown>), schema: z.object(shape) });
  const names = Object.keys(shape);
  return (data) => {
    const given = names.filter((name) => (data as Row)[name] !== undefined);
    return { kind, ...Object.fromEntries(given.map((name) => [name, (data as Row)[name]])) };
  };
}

export function kindOf(data: ModelData): ModelKind<ModelData> {
  return kinds.get(data.kind)!;
}

/** Returns the models that do the work of a model, in order. */
export function leavesOf(data: ModelData): ModelData[] {
  return data.stages?.flatMap(leavesOf) ?? [data];
}

/** Validates data that comes from a file. Throws INVALID_DATA if it is not a model. */
export function parseModelData(value: unknown): ModelData {
  const { kind } = Object(value) as ModelData;
  const definition = kinds.get(kind);
  if (definition === undefined) throw damagedModel(`${showValue(kind)} is not a kind of model`);
  const result = definition.schema.safeParse(value);
  if (!result.success) {
    const { path, message } = result.error.issues[0]!;
    throw damagedModel(`${kind}.${path.join(".")} is wrong (${message})`);
  }
  const data: ModelData = { kind, ...(result.data as object) };
  if (definition.isConsistent?.(data) === false) throw damagedModel(`the fields of ${kind} contradict each other`);
  return data.stages === undefined ? data : { ...data, stages: data.stages.map(parseModelData) };
}

export function damagedModel(problem: string): VolleyError {
  return new VolleyError("INVALID_DATA", `the model cannot be loaded: ${problem}`);
}
