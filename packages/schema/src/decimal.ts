/** Exact decimals. Rows hold them as text, and Parquet and Arrow as integers with a scale. */

import { VolleyError } from "volley";
import { showValue } from "volley/internal";
import type { DecimalType, ValueType } from "./type.js";

/** The limit of Spark, DuckDB and Arrow's 128-bit decimals. */
export const PRECISION_MAX = 38;
const DECIMAL = /^([+-]?)(?=\.?\d)(\d*)(?:\.(\d*))?(?:e([+-]?\d{1,3}))?$/i;

/** Returns the type that the `decimal` entry of a schema's metadata declares. */
export function decimalType(declared: object): DecimalType {
  const { precision, scale } = declared as DecimalType;
  const isBetween = (value: number, min: number, max: number) =>
    Number.isInteger(value) && value >= min && value <= max;
  if (isBetween(precision, 1, PRECISION_MAX) && isBetween(scale, 0, precision))
    return { kind: "decimal", precision, scale };
  throw new VolleyError(
    "INVALID_ARGUMENT",
    `a decimal needs a precision from 1 to ${PRECISION_MAX} and a scale from 0 to the precision, not ${showValue(declared)}`,
  );
}

/** Returns the type of a decimal column of a file, or `unknown` if writers cannot create such a column. */
export function decimalColumnType(precision: number, scale: number): ValueType {
  const isWritable = precision >= 1 && precision <= PRECISION_MAX && scale >= 0 && scale <= precision;
  return isWritable
    ? { kind: "decimal", precision, scale }
    : { kind: "unknown", opaque: `decimal(${precision}, ${scale})` };
}

/**
 * Returns a decimal string, number or bigint times 10 to the power of `scale`, or undefined if that is not an integer of
 * at most `precision` digits.
 */
export function unscaledDecimal(value: unknown, precision: number, scale: number): bigint | undefined {
  const match = typeof value === "object" ? null : DECIMAL.exec(String(value));
  if (match === null) return undefined;
  const [, sign, whole, fraction = "", exponent = "0"] = match;
  const digits = `${whole}${fraction}`.replace(/^0+/, "");
  if (digits === "") return 0n;
  const length = digits.length + scale + Number(exponent) - fraction.length;
  if (length <= 0 || length > precision || /[1-9]/.test(digits.slice(length))) return undefined;
  return BigInt(`${sign}${digits.slice(0, length).padEnd(length, "0")}`);
}

/** Formats `unscaled` divided by 10 to the power of `scale`, exactly. */
export function decimalText(unscaled: bigint, scale: number): string {
  if (scale <= 0) return String(unscaled * 10n ** BigInt(-scale));
  const digits = String(unscaled < 0n ? -unscaled : unscaled).padStart(scale + 1, "0");
  return `${unscaled < 0n ? "-" : ""}${digits.slice(0, -scale)}.${digits.slice(-scale)}`;
}

/** Takes the place of a value that does not fit its decimal type, so that the schema rejects it. */
export class InvalidDecimal {
  readonly value: unknown;
  readonly problem: string;

  constructor(value: unknown, { precision, scale }: DecimalType) {
    this.value = value;
    this.problem = `expected a decimal of at most ${precision} digits, ${scale} of them after the point`;
  }
}

/** Returns the text with exactly `scale` digits after the point, which is what a decimal column returns. */
export function normalizeDecimal(value: unknown, type: DecimalType): string | InvalidDecimal {
  const unscaled = unscaledDecimal(value, type.precision, type.scale);
  return unscaled === undefined ? new InvalidDecimal(value, type) : decimalText(unscaled, type.scale);
}
