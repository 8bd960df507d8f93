import * as z from "zod";
import { isMissing, type Numeric, type Row, readNumber, readPresent, readVector, wrongValue } from "../data/columns.js";
import { forEachNonZero, isSparse, sizeOf, toArray, type Vector, type VectorLike } from "../data/vector.js";
import { defineModel } from "../model/kinds.js";
import { createModel } from "../model/model.js";
import { column, handleInvalid, parseParams } from "../model/schemas.js";
import type { DroppedUnder, FeatureModel, HandleInvalid, MissingUnder } from "../model/types.js";

/** The parameters of `vectorAssembler`. */
export interface VectorAssemblerParams<In extends string, Out extends string, H extends HandleInvalid = "error"> {
  /** The columns to concatenate, in order. Each holds numbers, booleans or vectors. */
  readonly inputCols: readonly In[];
  /** The column to add. */
  readonly outputCol: Out;
  /** What to do with null and NaN. "keep" stores NaN, which trees treat as a missing value. Default: "error". */
  readonly handleInvalid?: H | undefined;
}

const PARAMS = { inputCols: z.array(column).min(1), outputCol: column, handleInvalid };

/**
 * Concatenates numbers, booleans and vectors into one vector. The result is sparse if an input is sparse and that form
 * is smaller. It is a model already, so it needs no `fit`.
 *
 * @example vectorAssembler({ inputCols: ["age", "countryVector"], outputCol: "features" })
 * @see Spark's VectorAssembler
 */
export function vectorAssembler<In extends string, Out extends string, H extends HandleInvalid = "error">(
  params: VectorAssemblerParams<In, Out, H>,
): NoInfer<FeatureModel<In, Numeric | VectorLike | MissingUnder<H>, Out, Vector, DroppedUnder<H>>> {
  return createModel(model(parseParams("vectorAssembler", params, PARAMS)));
}

const model = defineModel("vectorAssembler", PARAMS, {
  features: ({ inputCols }, input) => inputCols.flatMap(input),
  step: (data) => (row) => {
    const parts = data.inputCols.map((name) => readPart(row, name, data.handleInvalid));
    if (data.handleInvalid === "skip" && parts.some(hasMissing)) return false;
    row[data.outputCol] = concatenate(parts);
    return true;
  },
});

function readPart(row: Row, name: string, handleInvalid: HandleInvalid): number | Vector {
  const value = readPresent(row, name);
  if (typeof value === "object" && value !== null) return readVector(row, name, undefined, handleInvalid !== "error");
  if (!isMissing(value)) return readNumber(row, name);
  if (handleInvalid !== "error") return Number.NaN;
  const advice = 'fill it with imputer, or set handleInvalid of vectorAssembler to "skip", or to "keep" for trees';
  throw wrongValue(row, name, "finite numbers", advice);
}

function hasMissing(part: number | Vector): boolean {
  if (typeof part === "number") return Number.isNaN(part);
  return (isSparse(part) ? part.values : part).includes(Number.NaN);
}

function concatenate(parts: readonly (number | Vector)[]): Vector {
  return parts.some((part) => typeof part !== "number" && isSparse(part))
    ? concatenateSparse(parts.map((part) => (typeof part === "number" ? [part] : part)))
    : concatenateDense(parts as readonly (number | Iterable<number>)[]);
}

function concatenateDense(parts: readonly (number | Iterable<number>)[]): number[] {
  const result: number[] = [];
  for (const part of parts) {
    if (typeof part === "number") {
      result.push(part);
    } else {
      for (const value of part) result.push(value);
    }
  }
  return result;
}

function concatenateSparse(parts: readonly Vector[]): Vector {
  const indices: number[] = [];
  const values: number[] = [];
  let size = 0;
  for (const part of parts) {
    forEachNonZero(part, (index, value) => {
      indices.push(size + index);
      values.push(value);
    });
    size += sizeOf(part);
  }
  const sparse = { size, indices: new Int32Array(indices), values: new Float64Array(values) };
  // A stored element takes 12 bytes in a sparse vector, and 8 in a dense one.
  return 1.5 * (values.length + 1) < size ? sparse : toArray(sparse);
}
