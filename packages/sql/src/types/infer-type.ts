/** Infers SQL types from JavaScript values, for parameters and for rows without a schema. */

import { types } from "node:util";
import { VolleyError } from "volley";
import { showValue } from "volley/extend";
import { isRecord } from "./from-js.js";
import { type Field, listType, mapType, type SqlType, scalarType, structType } from "./sql-type.js";

export interface InferOptions {
  /** Whether whole numbers are integers. Otherwise every number is a DOUBLE. */
  readonly integers: boolean;
  /** Names the values in an error. */
  readonly label: string;
}

/**
 * Returns the type of the first value that is not null, widened to fit the others. Only nulls are VARCHAR.
 *
 * @throws INVALID_DATA for a value that has no SQL type, such as a function
 */
export function inferType(candidates: readonly unknown[], options: InferOptions): SqlType {
  const values = candidates.filter((value) => value !== null && value !== undefined);
  const [first] = values;
  if (first === undefined || typeof first === "string") return scalarType("VARCHAR");
  if (typeof first === "boolean") return scalarType("BOOLEAN");
  if (typeof first === "number") return scalarType(options.integers ? numberType(values) : "DOUBLE");
  if (typeof first === "bigint") return scalarType(values.every((value) => fitsBits(value, 64)) ? "BIGINT" : "HUGEINT");
  if (types.isDate(first)) return scalarType("TIMESTAMP");
  if (types.isUint8Array(first)) return scalarType("BLOB");
  if (Array.isArray(first) || types.isTypedArray(first)) {
    return listType(
      inferType(
        values.flatMap((value) => Array.from(value as ArrayLike<unknown>)),
        options,
      ),
    );
  }
  if (types.isMap(first)) {
    const entries = values.flatMap((value) => (types.isMap(value) ? [...value] : []));
    const typeAt = (index: number) =>
      inferType(
        entries.map((entry) => entry[index]),
        options,
      );
    return mapType(typeAt(0), typeAt(1));
  }
  const fields = isRecord(first) ? inferFields(values, options) : [];
  if (fields.length > 0) return structType(fields);
  throw new VolleyError("INVALID_DATA", `${options.label} has no SQL type: ${showValue(first)}`);
}

/** Returns a field for each key that any of the objects has, in the order of first appearance. */
export function inferFields(values: readonly unknown[], options: InferOptions): Field[] {
  const records = values.filter(isRecord);
  const names = new Set<string>();
  for (const record of records) for (const name of Object.keys(record)) names.add(name);
  return [...names].map((name) => {
    const label = `"${name}" of ${options.label}`;
    return {
      name,
      type: inferType(
        records.map((record) => record[name]),
        { ...options, label },
      ),
    };
  });
}

function numberType(values: readonly unknown[]): string {
  if (!values.every(Number.isSafeInteger)) return "DOUBLE";
  return values.every((value) => fitsBits(BigInt(value as number), 32)) ? "INTEGER" : "BIGINT";
}

function fitsBits(value: unknown, bits: number): boolean {
  return typeof value !== "bigint" || BigInt.asIntN(bits, value) === value;
}
