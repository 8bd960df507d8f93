/**
 * Builds Arrow columns of types without children. Arrow's builders convert whatever they get (2.5 becomes 2 in an Int32
 * column), so every value is checked here first.
 */

import { isBytes } from "@volley/engine/lib/plain-object.js";
import type { Data, DataType, Decimal } from "apache-arrow";
import { parseDecimal, writeDecimal } from "./decimals.js";
import type { Arrow } from "./load-arrow.js";
import { ticksOf } from "./time-units.js";
import { kindOf } from "./value-kinds.js";

export interface ScalarColumn {
  /** Describes the values that fit, for error messages. */
  readonly expected: string;
  /** Converts a non-null value to its stored form. Returns undefined if that would change the value. */
  convert(value: unknown): unknown;
  /** Builds a column from converted values and nulls. */
  build(values: readonly unknown[]): Data;
}

/** The length and null bitmap of a column, as `makeData` takes them. */
export function validityOf(values: readonly unknown[]): { length: number; nullCount: number; nullBitmap: Uint8Array } {
  const nullBitmap = new Uint8Array(Math.ceil(values.length / 64) * 8);
  let nullCount = 0;
  for (let i = 0; i < values.length; i++) {
    if (values[i] === null) nullCount++;
    else nullBitmap[i >> 3] = nullBitmap[i >> 3]! | (1 << (i & 7));
  }
  return { length: values.length, nullCount, nullBitmap };
}

/** Returns undefined if the type has children or is not supported. */
export function scalarColumn(arrow: Arrow, type: DataType): ScalarColumn | undefined {
  const { DataType: is, Precision, util } = arrow;
  if (is.isNull(type)) return withBuilder(arrow, type, "only null", () => undefined);
  if (is.isBool(type)) return withBuilder(arrow, type, "a boolean", (v) => (typeof v === "boolean" ? v : undefined));
  if (is.isUtf8(type) || is.isLargeUtf8(type) || is.isUtf8View(type))
    return withBuilder(arrow, type, "a string without lone surrogates", (v) => (isUnicode(v) ? v : undefined));
  if (is.isBinary(type) || is.isLargeBinary(type) || is.isBinaryView(type))
    return withBuilder(arrow, type, "a Uint8Array", bytesOf);
  if (is.isFixedSizeBinary(type)) {
    const convert = (v: unknown) => (bytesOf(v)?.length === type.byteWidth ? bytesOf(v) : undefined);
    return withBuilder(arrow, type, `a Uint8Array of ${type.byteWidth} bytes`, convert);
  }
  if (is.isInt(type) || is.isTime(type) || is.isDuration(type))
    return fixedWidth(arrow, type, "an integer in the range of the type", exactInteger(type));
  if (is.isDate(type) || is.isTimestamp(type)) {
    const store = exactInteger(type);
    const convert = (v: unknown) => (kindOf(v) === "date" ? store(ticksOf(v as Date, type)) : undefined);
    return fixedWidth(arrow, type, "a valid Date within the range and precision of the type", convert);
  }
  if (is.isFloat(type)) {
    const expected = "a number that the type represents exactly";
    if (type.precision === Precision.DOUBLE) return fixedWidth(arrow, type, expected, exactFloat(Number));
    if (type.precision === Precision.SINGLE)
      return fixedWidth(arrow, type, `${expected} (see Math.fround)`, exactFloat(Math.fround));
    return withBuilder(
      arrow,
      type,
      expected,
      exactFloat((n) => util.uint16ToFloat64(util.float64ToUint16(n))),
    );
  }
  return is.isDecimal(type) ? decimalColumn(arrow, type) : undefined;
}

function withBuilder(arrow: Arrow, type: DataType, expected: string, convert: ScalarColumn["convert"]): ScalarColumn {
  function build(values: readonly unknown[]): Data {
    const builder = arrow.makeBuilder({ type, nullValues: [null] });
    for (const value of values) builder.append(value);
    return builder.finish().flush();
  }
  return { expected, convert, build };
}

/** A column that stores each converted value as one element of a typed array. */
function fixedWidth(arrow: Arrow, type: DataType, expected: string, convert: ScalarColumn["convert"]): ScalarColumn {
  function build(values: readonly unknown[]): Data {
    const data = new type.ArrayType(values.length);
    for (let i = 0; i < values.length; i++) if (values[i] !== null) data[i] = values[i];
    return arrow.makeData({ type, data, ...validityOf(values) } as never);
  }
  return { expected, convert, build };
}

function decimalColumn(arrow: Arrow, type: Decimal): ScalarColumn {
  const width = type.bitWidth / 32;
  return {
    expected: `a number, bigint or decimal string of at most ${type.precision} digits, ${type.scale} of them after the point`,
    convert: (value) =>
      typeof value === "object" ? undefined : parseDecimal(String(value), type.precision, type.scale),
    build(values) {
      const data = new Uint32Array(values.length * width);
      for (const [i, value] of values.entries())
        if (value !== null) writeDecimal(value as bigint, data.subarray(i * width, (i + 1) * width));
      return arrow.makeData({ type, data, ...validityOf(values) });
    },
  };
}

/** An integer fits if the type's typed array returns it unchanged. */
function exactInteger(type: DataType): (value: unknown) => number | bigint | undefined {
  const cell = new type.ArrayType(1);
  const toElement = typeof cell[0] === "bigint" ? BigInt : Number;
  return (value) => {
    if (typeof value !== "bigint" && !Number.isInteger(value)) return undefined;
    const element = toElement(value as number | bigint);
    cell[0] = element;
    return cell[0] === element ? element : undefined;
  };
}

function exactFloat(round: (value: number) => number): (value: unknown) => number | undefined {
  return (value) => {
    if (typeof value === "number") return Object.is(round(value), value) ? value : undefined;
    if (typeof value !== "bigint") return undefined;
    const rounded = round(Number(value));
    return Number.isFinite(rounded) && BigInt(rounded) === value ? rounded : undefined;
  };
}

/** UTF-8 cannot represent a lone surrogate. With the `u` flag, the pattern does not match surrogate pairs. */
function isUnicode(value: unknown): boolean {
  return typeof value === "string" && !/\p{Surrogate}/u.test(value);
}

function bytesOf(value: unknown): Uint8Array | undefined {
  if (kindOf(value) !== "bytes") return undefined;
  return isBytes(value as object) ? (value as Uint8Array) : new Uint8Array(value as ArrayBuffer);
}
