/** Reads columns from rows. Every reader throws INVALID_DATA, with the column and the value, if the value is wrong. */

import { VolleyError } from "volley";
import { showValue } from "volley/extend";
import { type SparseVector, sizeOf, type Vector } from "./vector.js";

export type Row = Record<string, unknown>;

/** The id of a user or an item: a string or an integer. */
export type Id = string | number;

/** Models allocate memory for each class up to the largest label, so a larger label is treated as a mistake. */
export const MAX_CLASSES = 10_000;

export function columnError(column: string, problem: string): VolleyError {
  return new VolleyError("INVALID_DATA", `the column "${column}" ${problem}`);
}

export function wrongValue(row: Row, column: string, expected: string): VolleyError {
  if (column in row) return columnError(column, `must contain ${expected}, but a row has ${showValue(row[column])}`);
  return columnError(column, `is missing (undefined) in a row with the columns ${showValue(Object.keys(row))}`);
}

export function wrongSize(column: string, expected: number, actual: number): VolleyError {
  return columnError(column, `must contain vectors of size ${expected}, but a row has a vector of size ${actual}`);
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

/** Reads a finite number. Booleans count as 0 and 1. */
export function readNumber(row: unknown, column: string): number {
  const value = asRow(row)[column];
  if (Number.isFinite(value) || typeof value === "boolean") return Number(value);
  throw wrongValue(asRow(row), column, "finite numbers");
}

/** Reads an integer from 0 to `count - 1`. `noun` names such values in the error. */
export function readIndex(row: unknown, column: string, count: number, noun: string): number {
  const value = asRow(row)[column];
  const index = typeof value === "boolean" ? Number(value) : (value as number);
  if (Number.isInteger(index) && index >= 0 && index < count) return Math.abs(index);
  throw wrongValue(asRow(row), column, `${noun}, which are integers from 0 to ${count - 1}`);
}

export function readId(row: unknown, column: string): Id {
  const value = asRow(row)[column];
  if (typeof value === "string") return value;
  // Adding zero turns -0 into 0.
  if (Number.isSafeInteger(value)) return (value as number) + 0;
  throw wrongValue(asRow(row), column, "strings or integers");
}

/** Orders numbers before strings, and each by `<`. */
export function compareIds(a: Id, b: Id): number {
  if (typeof a !== typeof b) return typeof a === "number" ? -1 : 1;
  return a < b ? -1 : Number(a > b);
}

export function readStrings(row: unknown, column: string): readonly string[] {
  const value = asRow(row)[column];
  if (Array.isArray(value) && value.findIndex((element) => typeof element !== "string") < 0) return value;
  throw wrongValue(asRow(row), column, "arrays of strings");
}

/** Reads a vector of finite numbers, which must have the given size if there is one. */
export function readVector(row: unknown, column: string, size?: number): Vector {
  const value = asRow(row)[column];
  if (isList(value)) checkFinite(column, value);
  else if (hasSparseFields(value)) checkSparse(column, value);
  else throw wrongValue(asRow(row), column, "vectors (a Float64Array, a number[] or { size, indices, values })");
  if (size !== undefined && sizeOf(value) !== size) throw wrongSize(column, size, sizeOf(value));
  return value;
}

function isList(value: unknown): value is number[] {
  return Array.isArray(value) || (ArrayBuffer.isView(value) && "length" in value);
}

function hasSparseFields(value: unknown): value is SparseVector {
  const { size, indices, values } = Object(value) as SparseVector;
  return Number.isInteger(size) && size >= 0 && isList(indices) && isList(values);
}

function checkFinite(column: string, values: ArrayLike<number>, indices?: Int32Array): void {
  for (let i = 0; i < values.length; i++) {
    if (Number.isFinite(values[i])) continue;
    const found = `${showValue(values[i])} at index ${indices?.[i] ?? i}`;
    throw columnError(column, `must contain vectors of finite numbers, but a row has ${found}`);
  }
}

function checkSparse(column: string, { size, indices, values }: SparseVector): void {
  if (indices.length !== values.length)
    throw columnError(column, `has a sparse vector with ${indices.length} indices but ${values.length} values`);
  let previous = -1;
  for (const index of indices) {
    if (!Number.isInteger(index) || index <= previous || index >= size) {
      const rule = `indices must ascend and be below the size, ${size}`;
      throw columnError(
        column,
        `has a sparse vector with the index ${showValue(index)} in ${showValue(indices)}; ${rule}`,
      );
    }
    previous = index;
  }
  checkFinite(column, values, indices);
}
