/**
 * The values that fit each of Arrow's types without children. Arrow's builders convert whatever they get (2.5 becomes 2
 * in an Int32 column), so every value is checked first.
 */

import type { DataType } from "apache-arrow";
import { bytesOf, isUnicode, ticksOfTime, unscaledDecimal } from "volley/schema";
import type { Arrow } from "./load-arrow.js";
import { nanosecondsPerTick } from "./time-units.js";

/** `convert` returns the stored form of a value that is not null, or undefined if that would change the value. */
type ScalarRule = readonly [expected: string, convert: (value: unknown) => unknown];

/** Returns undefined if the type has children or is not supported. */
export function scalarRule({ DataType: is, Precision, util }: Arrow, type: DataType): ScalarRule | undefined {
  if (is.isNull(type)) return ["only null", () => undefined];
  if (is.isBool(type)) return ["a boolean", (value) => (typeof value === "boolean" ? value : undefined)];
  if (is.isUtf8(type) || is.isLargeUtf8(type) || is.isUtf8View(type))
    return ["a string without lone surrogates", (value) => (isUnicode(value) ? value : undefined)];
  if (is.isBinary(type) || is.isLargeBinary(type) || is.isBinaryView(type)) return ["a Uint8Array", bytesOf];
  if (is.isFixedSizeBinary(type)) {
    const convert = (value: unknown) => (bytesOf(value)?.length === type.byteWidth ? bytesOf(value) : undefined);
    return [`a Uint8Array of ${type.byteWidth} bytes`, convert];
  }
  if (is.isInt(type) || is.isTime(type) || is.isDuration(type))
    return ["an integer in the range of the type", exactInteger(type)];
  if (is.isDate(type) || is.isTimestamp(type)) {
    const store = exactInteger(type);
    const tick = nanosecondsPerTick(type);
    const convert = (value: unknown) => store(ticksOfTime(value, tick));
    return ["a valid Date or ISO 8601 text within the range and precision of the type", convert];
  }
  if (is.isFloat(type)) {
    const expected = "a number that the type represents exactly";
    if (type.precision === Precision.DOUBLE) return [expected, exactFloat(Number)];
    if (type.precision === Precision.SINGLE) return [`${expected} (see Math.fround)`, exactFloat(Math.fround)];
    return [expected, exactFloat((value) => util.uint16ToFloat64(util.float64ToUint16(value)))];
  }
  if (!is.isDecimal(type)) return undefined;
  return [
    `a number, bigint or decimal string of at most ${type.precision} digits, ${type.scale} of them after the point`,
    (value) => unscaledDecimal(value, type.precision, type.scale),
  ];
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
