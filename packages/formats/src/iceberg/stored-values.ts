/** The encodings of single values in manifests. See the appendices B and D of the Iceberg Table Spec. */

import { isUtf8 } from "node:buffer";
import murmurhash from "murmurhash";
import { decimalText, tickOf, ticksOfTime, timeReader, unscaledDecimal } from "volley/schema";
import { signedInteger } from "../avro/avro.js";
import type { TableType } from "../table/table-snapshot.js";
import { describeType, storedTimeOf, typeName } from "../table/table-types.js";

/** A value as Avro stores it. */
export type StoredValue = boolean | number | bigint | string | Buffer;

/** Returns the text that `TableValue` has. Without a type, the text only tells values apart. */
export function textOfStored(type: TableType | undefined, value: StoredValue): string {
  const name = type && typeName(type);
  if (typeof value === "object") {
    if (type?.kind === "decimal") return decimalText(signedInteger(value), type.scale);
    const hex = value.toString("hex");
    if (name === "uuid") return hex.replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
    return name === "string" ? value.toString() : hex;
  }
  const isInteger = typeof value === "bigint" || Number.isInteger(value);
  if (isInteger && name === "time") return String(timeReader(1000n, { kind: "string" })(value as bigint)).slice(11, -1);
  if (isInteger && type !== undefined && describeType(type) === "Date") {
    // A timestamp has 32 bits if it was written before its column was promoted from a date.
    const tick = tickOf(typeof value === "number" ? "date" : storedTimeOf(type));
    return textOfTime(type, BigInt(value) * tick);
  }
  return Object.is(value, -0) ? "-0" : String(value);
}

export function textOfTime(type: TableType, nanoseconds: bigint): string {
  return String(timeReader(1n, { kind: "string", stored: storedTimeOf(type), fractionDigits: 0 })(nanoseconds));
}

/** Returns undefined for a bound that cannot be used. A file may have a narrower type than its table. */
export function textOfBound(type: TableType, bytes: Buffer): string | undefined {
  const name = typeName(type);
  if (type.kind === "decimal") return bytes.length === 0 ? undefined : textOfStored(type, bytes);
  if (name === "string") return isUtf8(bytes) ? bytes.toString() : undefined;
  if (name === "boolean") return bytes.length === 1 ? String(bytes[0] !== 0) : undefined;
  if (bytes.length !== 4 && bytes.length !== 8) return undefined;
  if (name === "float" || name === "double")
    return String(bytes.length === 4 ? bytes.readFloatLE() : bytes.readDoubleLE());
  // Writers disagree on the order of UUIDs, and SQL does not skip by bytes.
  if (!/^(integer|long|date|time)/.test(name)) return undefined;
  return textOfStored(type, bytes.length === 4 ? bytes.readInt32LE() : bytes.readBigInt64LE());
}

/** Implements `TableSnapshot.bucketHash`. */
export function bucketHash(type: TableType, text: string): number | undefined {
  const bytes = hashedBytes(type, text);
  return bytes && murmurhash.v3(bytes, 0) & 0x7fffffff;
}

function hashedBytes(type: TableType, text: string): Buffer | undefined {
  const name = typeName(type);
  if (name === "string") return Buffer.from(text);
  if (name === "uuid") return Buffer.from(text.replaceAll("-", ""), "hex");
  if (type.kind === "decimal") {
    const unscaled = unscaledDecimal(text, type.precision, type.scale);
    if (unscaled === undefined) return undefined;
    let size = 1;
    while (BigInt.asIntN(8 * size, unscaled) !== unscaled) size++;
    return Buffer.from(
      BigInt.asUintN(8 * size, unscaled)
        .toString(16)
        .padStart(2 * size, "0"),
      "hex",
    );
  }
  const isTime = name === "date" || name === "timestamp" || name === "timestamp_ntz";
  const isInteger = name === "integer" || name === "long";
  const integer = isTime ? ticksOfTime(text, tickOf(storedTimeOf(type))) : isInteger ? BigInt(text) : undefined;
  if (integer === undefined) return undefined;
  const bytes = Buffer.alloc(8);
  bytes.writeBigInt64LE(integer);
  return bytes;
}
