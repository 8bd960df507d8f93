/** Reads columns from rows. Every reader throws INVALID_DATA, with the column and the row, if the value is wrong. */

import { VolleyError } from "volley";
import { showValue } from "volley/internal";
import { isSparse, type SparseVector, scaleToUnitLength, sizeOf, type Vector } from "./vector.js";

export type Row = Record<string, unknown>;

/** The id of a user or an item: a string or an integer. */
export type Id = string | number | bigint;

/** What a numeric column may hold. Booleans count as 0 and 1, and a bigint as the nearest number. */
export type Numeric = number | bigint | boolean;

/** Models allocate memory for each class up to the largest label, so a larger label is treated as a mistake. */
export const MAX_CLASSES = 10_000;

const FOR_MISSING =
  'fill it with imputer, or drop the row with filter or with handleInvalid: "skip" in vectorAssembler';
const FOR_MISSING_LABEL = "drop such rows with filter";
const FOR_STRING = "convert categories with stringIndexer";
const FOR_SCALAR = "combine numbers into a vector with vectorAssembler";

/** `advice` names the stage or the option that handles the problem. */
export function columnError(column: string, problem: string, row?: unknown, advice?: string): VolleyError {
  const lines = [`the column "${column}" ${problem}${advice === undefined ? "" : `; ${advice}`}`];
  if (row !== undefined) lines.push(`  row: ${showValue({ ...(row as Row) })}`);
  return new VolleyError("INVALID_DATA", lines.join("\n"));
}

export function wrongValue(row: Row, column: string, expected: string, advice?: string): VolleyError {
  if (column in row)
    return columnError(column, `must contain ${expected}, but a row has ${showValue(row[column])}`, row, advice);
  return columnError(column, `is missing (undefined) in a row with the columns ${showValue(Object.keys(row))}`, row);
}

export function wrongSize(column: string, expected: number, actual: number, row?: unknown): VolleyError {
  const problem = `must contain vectors of size ${expected}, but a row has a vector of size ${actual}`;
  return columnError(column, problem, row);
}

export function isMissing(value: unknown): boolean {
  return value === null || value === undefined || Number.isNaN(value);
}

function adviceFor(value: unknown, ifMissing = FOR_MISSING): string | undefined {
  if (typeof value === "string") return FOR_STRING;
  return isMissing(value) ? ifMissing : undefined;
}

/** Converts booleans and bigints to numbers, and returns other values as they are. */
export function toNumber(value: unknown): unknown {
  return typeof value === "boolean" || typeof value === "bigint" ? Number(value) : value;
}

export function asRow(value: unknown): Row {
  if (typeof value === "object" && value !== null) return value as Row;
  throw new VolleyError(
    "INVALID_DATA",
    `a row must be an object with a property for each column, not ${showValue(value)}`,
  );
}

/** Reads a column whose value may be null or undefined, but which must exist. */
export function readPresent(row: unknown, column: string): unknown {
  const columns = asRow(row);
  if (!(column in columns)) throw wrongValue(columns, column, "a value");
  return columns[column];
}

/** Returns the size of the vector in each of these columns, or "number" for any other value. */
export function sizesInRow(columns: readonly string[], row: unknown): [column: string, size: number | "number"][] {
  return columns.map((column) => {
    const value = asRow(row)[column];
    return [column, isList(value) || hasSparseFields(value) ? sizeOf(value) : "number"];
  });
}

/** Reads a finite number. `ifMissing` is the advice for null and NaN. */
export function readNumber(row: unknown, column: string, ifMissing?: string): number {
  const value = toNumber(asRow(row)[column]);
  if (Number.isFinite(value)) return value as number;
  throw wrongValue(asRow(row), column, "finite numbers", adviceFor(value, ifMissing));
}

/** Reads the label of a regression, for which the options of the feature stages do not help. */
export function readTarget(row: unknown, column: string): number {
  return readNumber(row, column, FOR_MISSING_LABEL);
}

/** Reads the weight of a row, which is 1 if there is no such column. */
export function readWeight(row: unknown, column: string | undefined): number {
  if (column === undefined) return 1;
  const weight = toNumber(asRow(row)[column]) as number;
  if (Number.isFinite(weight) && weight >= 0) return weight;
  throw wrongValue(
    asRow(row),
    column,
    "weights of at least 0",
    "weightCol takes finite numbers, and 0 leaves a row out",
  );
}

/** Reads an integer from 0 to `count - 1`. `noun` names such values in the error. */
export function readIndex(row: unknown, column: string, count: number, noun: string, advice?: string): number {
  const index = toNumber(asRow(row)[column]) as number;
  if (Number.isInteger(index) && index >= 0 && index < count) return Math.abs(index);
  const fallback = isMissing(index) ? FOR_MISSING_LABEL : FOR_STRING;
  throw wrongValue(asRow(row), column, `${noun}, which are integers from 0 to ${count - 1}`, advice ?? fallback);
}

export function readId(row: unknown, column: string): Id {
  const value = asRow(row)[column];
  if (typeof value === "string" || typeof value === "bigint" || Number.isSafeInteger(value)) return idKey(value as Id);
  throw wrongValue(asRow(row), column, "strings or integers");
}

/** Returns the form in which ids are compared, so that 1n and 1 are the same id. */
export function idKey(id: Id): Id {
  // Adding zero turns -0 into 0.
  return typeof id !== "string" && Number.isSafeInteger(Number(id)) ? Number(id) + 0 : id;
}

/** Orders numbers before strings, and each by `<`. */
export function compareIds(a: Id, b: Id): number {
  if ((typeof a === "string") !== (typeof b === "string")) return typeof a === "string" ? 1 : -1;
  return a < b ? -1 : Number(a > b);
}

export function readStrings(row: unknown, column: string): readonly string[] {
  const value = asRow(row)[column];
  if (Array.isArray(value) && value.findIndex((element) => typeof element !== "string") < 0) return value;
  const advice = typeof value === "string" ? "split text with tokenizer" : undefined;
  throw wrongValue(asRow(row), column, "arrays of strings", advice);
}

/**
 * Reads a vector of finite numbers, which must have the given size if there is one. With `allowsMissing` it may also
 * have NaN, to which null is converted.
 */
export function readVector(row: unknown, column: string, size?: number, allowsMissing = false): Vector {
  const value = asRow(row)[column];
  let vector: Vector;
  if (isList(value)) vector = finiteValues(row, column, value, allowsMissing);
  else if (hasSparseFields(value)) {
    checkIndices(row, column, value);
    const values = finiteValues(row, column, value.values, allowsMissing, value.indices);
    vector = values === value.values ? value : { ...value, values: Float64Array.from(values) };
  } else {
    const expected = "vectors (a Float64Array, a number[] or { size, indices, values })";
    throw wrongValue(asRow(row), column, expected, typeof toNumber(value) === "number" ? FOR_SCALAR : undefined);
  }
  if (size !== undefined && sizeOf(vector) !== size) throw wrongSize(column, size, sizeOf(vector), row);
  return vector;
}

/** Returns the vector of length 1 in the same direction, for the cosine distance. */
export function directionOf(vector: Vector, column: string, row: unknown): Vector {
  const values = Float64Array.from(isSparse(vector) ? vector.values : vector);
  if (!scaleToUnitLength(values))
    throw columnError(column, "has a zero vector, which has no cosine distance", row, "drop such rows with filter");
  return isSparse(vector) ? { ...vector, values } : values;
}

function isList(value: unknown): value is number[] {
  return Array.isArray(value) || (ArrayBuffer.isView(value) && "length" in value);
}

function hasSparseFields(value: unknown): value is SparseVector {
  const { size, indices, values } = Object(value) as SparseVector;
  return Number.isInteger(size) && size >= 0 && isList(indices) && isList(values);
}

/** Returns `values` itself unless an element has to be converted. */
function finiteValues(
  row: unknown,
  column: string,
  values: Float64Array | number[],
  allowsMissing: boolean,
  indices?: Int32Array,
): Float64Array | number[] {
  let result = values;
  for (let i = 0; i < values.length; i++) {
    const value: unknown = values[i];
    if (Number.isFinite(value) || (allowsMissing && Number.isNaN(value))) continue;
    const isConvertible =
      typeof value === "bigint" ? Number.isFinite(Number(value)) : allowsMissing && isMissing(value);
    if (!isConvertible) {
      const found = `${showValue(value)} at index ${indices?.[i] ?? i}`;
      throw columnError(
        column,
        `must contain vectors of finite numbers, but a row has ${found}`,
        row,
        adviceFor(value),
      );
    }
    if (result === values) result = Array.from(values);
    result[i] = Number(value ?? Number.NaN);
  }
  return result;
}

function checkIndices(row: unknown, column: string, { size, indices, values }: SparseVector): void {
  if (indices.length !== values.length)
    throw columnError(column, `has a sparse vector with ${indices.length} indices but ${values.length} values`, row);
  let previous = -1;
  for (const index of indices) {
    if (!Number.isInteger(index) || index <= previous || index >= size) {
      const rule = `indices must ascend and be below the size, ${size}`;
      throw columnError(column, `has a sparse vector with the index ${showValue(index)}`, row, rule);
    }
    previous = index;
  }
}
