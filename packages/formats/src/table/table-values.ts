/** Converts the constants in a table's metadata, which are partition values and defaults, to the values of rows. */

import { converterTo, tickOf, ticksOfTime, timeReader, typeOfPart, type ValueType } from "volley/schema";
import type { TableType, TableValue } from "./table-snapshot.js";
import { describeType, storedTimeOf, typeName } from "./table-types.js";

/** Returns a new copy of the value, as the Parquet reader would decode it. Throws an Error if it is not of the type. */
export function rowValue(type: TableType, value: TableValue, wanted: ValueType): unknown {
  if (value === null) return null;
  const part = (of: TableType, item: TableValue | undefined, name: Parameters<typeof typeOfPart>[1]) =>
    rowValue(of, item ?? null, typeOfPart(wanted, name));
  const parts = value as readonly TableValue[];
  if (type.kind === "array") return parts.map((item) => part(type.element, item, "item"));
  if (type.kind === "map")
    return new Map(parts.map((pair) => [part(type.key, pair![0], "key"), part(type.value, pair![1], "value")]));
  if (type.kind === "struct")
    return Object.fromEntries(type.fields.map((field, at) => [field.name, part(field.type, parts[at], field)]));
  const scalar = scalarValue(type, value as string, wanted);
  if (scalar === undefined)
    throw new Error(`the value ${value} in the table's metadata is not of the type ${typeName(type)}`);
  return scalar;
}

/** Returns undefined for invalid text. */
export function scalarValue(type: TableType, text: string, wanted: ValueType): unknown {
  const described = describeType(type);
  if (described === "string") return text;
  if (described === "Uint8Array") return new Uint8Array(Buffer.from(text, "hex"));
  // Rust writes an infinity as "inf", and large doubles without an exponent.
  if (described === "number") return numberOf(text.replace(/^(-?)inf$/, "$1Infinity"), typeName(type) === "float");
  if (typeName(type) === "time") {
    const nanoseconds = ticksOfTime(`1970-01-01T${text}Z`, 1n);
    return nanoseconds === undefined ? undefined : nanoseconds / 1000n;
  }
  if (described === "Date") {
    const tick = tickOf(storedTimeOf(type));
    const ticks = ticksOfTime(text, tick);
    return ticks === undefined ? undefined : timeReader(tick, wanted)(ticks);
  }
  const value = converterTo((type.kind === "decimal" ? type : { kind: described }) as ValueType, "text")(text);
  return (typeof value === "string") === (type.kind === "decimal") ? value : undefined;
}

function numberOf(text: string, isFloat: boolean): number | undefined {
  const value = Number(text);
  if (Number.isNaN(value) && text !== "NaN") return undefined;
  return isFloat ? Math.fround(value) : value;
}
