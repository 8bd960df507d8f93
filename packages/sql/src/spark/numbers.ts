/** Spark's decimals, and its rounding and text of doubles. Operands and results are SQL text. */

import { VolleyError } from "volley";
import type { Digits } from "../types/sql-type.js";
import { once } from "./templates.js";

/** An integer or a decimal. */
export interface Exact extends Digits {
  readonly sql: string;
}

export const MAX_PRECISION = 38;
/** Spark gives up digits of the fraction for those of the integer part, but keeps at least this many. */
const MIN_ADJUSTED_SCALE = 6;
/** Up to this precision, DuckDB stores a decimal in 64 bits, and does not widen the result of an operator. */
const NARROW_PRECISION = 18;
/** Every decimal number with this many digits survives the way to a double and back. */
export const DOUBLE_DIGITS = 15;
/** The shortest text of a double has at most this many digits. */
export const MAX_DOUBLE_DIGITS = 17;
/** The greatest power of ten that a double holds exactly. */
const MAX_EXACT_POWER = 22;

/** With more steps, long division is no faster than one division in 128 bits. */
const MAX_DIVISION_STEPS = 3;

export function decimalType({ precision, scale }: Digits): string {
  return `DECIMAL(${precision},${scale})`;
}

function adjusted(precision: number, scale: number): Digits {
  if (precision <= MAX_PRECISION) return { precision, scale };
  const available = MAX_PRECISION - (precision - scale);
  return { precision: MAX_PRECISION, scale: Math.max(available, Math.min(scale, MIN_ADJUSTED_SCALE)) };
}

export type ArithmeticOperator = "+" | "-" | "*" | "/" | "%";

/** The rules are in Spark's SQL reference, under "Decimal Type" in "ANSI Compliance". */
export function resultDigits(operator: ArithmeticOperator, left: Digits, right: Digits): Digits {
  const scale = Math.max(left.scale, right.scale);
  const leftWhole = left.precision - left.scale;
  const rightWhole = right.precision - right.scale;
  if (operator === "*") return adjusted(left.precision + right.precision + 1, left.scale + right.scale);
  if (operator === "%") return adjusted(Math.min(leftWhole, rightWhole) + scale, scale);
  if (operator !== "/") return adjusted(Math.max(leftWhole, rightWhole) + scale + 1, scale);
  const fraction = Math.max(MIN_ADJUSTED_SCALE, left.scale + right.precision + 1);
  return adjusted(leftWhole + right.scale + fraction, fraction);
}

/** Returns `left operator right`, rounded half away from zero to `result`. */
export function decimalArithmetic(operator: ArithmeticOperator, left: Exact, right: Exact, result: Digits): string {
  if (operator === "/") return quotient(left, right, result);
  const first = result.precision > NARROW_PRECISION ? widened(left) : left.sql;
  return `CAST(${first} ${operator} ${right.sql} AS ${decimalType(result)})`;
}

function widened({ sql, scale }: Exact): string {
  return `CAST(${sql} AS DECIMAL(${MAX_PRECISION},${scale}))`;
}

/** Returns the integer `value * 10 ** exponent`. The exponent is at least the scale. */
function shifted(value: Exact, exponent: number): string {
  const { sql, precision, scale } = value;
  const type = precision - scale + exponent <= NARROW_PRECISION ? "BIGINT" : "HUGEINT";
  const times = (x: string, zeros: number) => (zeros === 0 ? x : `(${x} * 1${"0".repeat(zeros)})`);
  // The product keeps the scale, so it has those digits twice. Text is slower, but has room for all values.
  const digits =
    precision + scale > MAX_PRECISION
      ? `replace(CAST(${sql} AS VARCHAR), '.', '')`
      : times(precision + scale > NARROW_PRECISION ? widened(value) : sql, scale);
  return times(`CAST(${digits} AS ${type})`, exponent - scale);
}

/** DuckDB divides decimals as doubles. This divides integers, with one more digit, which the last cast rounds. */
function quotient(left: Exact, right: Exact, result: Digits): string {
  const scale = result.scale + 1;
  const narrow = narrowQuotient(left, right, result);
  if (narrow !== undefined) return narrow;
  const excess = Math.max(0, left.scale - right.scale - scale);
  const dividend = shifted(left, right.scale + scale + excess);
  const precision = left.precision - left.scale + right.scale + scale < NARROW_PRECISION ? NARROW_PRECISION : 38;
  const truncated = `CAST(${dividend} // ${shifted(right, right.scale + excess)} AS DECIMAL(${precision},0))`;
  return `CAST(${truncated} * .${"1".padStart(scale, "0")} AS ${decimalType(result)})`;
}

/**
 * Long division in 64 bits, which is several times faster than one division in 128. The head has as many places as the
 * dividend has room for, and each step adds as many as the remainder has. The last step divides doubles.
 * Returns undefined if that is not possible or not needed.
 */
function narrowQuotient(left: Exact, right: Exact, result: Digits): string | undefined {
  const headShift = NARROW_PRECISION - left.precision;
  const headScale = headShift + left.scale - right.scale;
  const stepDigits = NARROW_PRECISION - right.precision;
  const lastDigits = DOUBLE_DIGITS - right.precision;
  const tailDigits = result.scale - headScale;
  if (headShift < 0 || headScale < 0 || lastDigits < 0 || tailDigits < 0) return undefined;
  if (tailDigits > NARROW_PRECISION || tailDigits > MAX_DIVISION_STEPS * stepDigits + lastDigits) return undefined;
  const power = (digits: number) => 10n ** BigInt(digits);
  return once([left.sql, right.sql], (x, y) => {
    const divisor = shifted({ ...right, sql: y }, right.scale);
    // DuckDB computes each quotient once, so this is faster than `%`.
    const remainder = (of: string) => `(${of} - ${of} // ${divisor} * ${divisor})`;
    let dividend = shifted({ ...left, sql: x }, left.scale + headShift);
    const head = `CAST(${dividend} // ${divisor} AS HUGEINT) * ${power(tailDigits)}`;
    const terms: string[] = [];
    let missing = tailDigits;
    while (missing > lastDigits) {
      const digits = Math.min(missing, stepDigits);
      missing -= digits;
      dividend = `(${remainder(dividend)} * ${power(digits)})`;
      terms.push(`${dividend} // ${divisor} * ${power(missing)}`);
    }
    // All terms have the same sign, so rounding the last rounds the sum. Its dividend is below 2^52, so a quotient that
    // is not a half is farther from one than the error of a double.
    terms.push(`CAST(round(${remainder(dividend)} * ${power(missing)} / ${divisor}) AS BIGINT)`);
    const unscaled = `CAST(${head} + (${terms.join(" + ")}) AS DECIMAL(${result.precision},0))`;
    return `CAST(${unscaled} * .${"1".padStart(result.scale, "0")} AS ${decimalType(result)})`;
  });
}

/** Returns the quotient without its fraction, as a BIGINT. */
export function integralQuotient(left: Exact, right: Exact): string {
  const scale = Math.max(left.scale, right.scale);
  return `CAST(${shifted(left, scale)} // ${shifted(right, scale)} AS BIGINT)`;
}

/** DuckDB rounds twice when a decimal has more digits than a double, so those take the way through text. */
export function decimalAsDouble({ sql, precision }: Exact): string {
  return `CAST(${precision > DOUBLE_DIGITS ? `CAST(${sql} AS VARCHAR)` : sql} AS DOUBLE)`;
}

/**
 * Rounds the shortest text of a double, which must have fewer than 15 digits up to the place. That text reaches a half
 * exactly if the double reaches the double that is nearest to the half, so the text itself is not needed.
 */
function roundedByHalf(x: string, places: number): string {
  const [up, down] = places < 0 ? ["/", "*"] : ["*", "/"];
  const power = `1e${Math.abs(places)}`;
  const below = `floor(abs(${x}) ${up} ${power})`;
  // Adding 0 removes the sign of -0.
  return `(${below} + CAST(abs(${x}) >= (${below} + 5e-1) ${down} ${power} AS DOUBLE)) ${down} ${power} * sign(${x}) + 0e0`;
}

function whenShort(x: string, places: number, write: (rounded: string) => string): string {
  if (Math.abs(places) > MAX_EXACT_POWER) return "";
  return `WHEN abs(${x}) < 1e${DOUBLE_DIGITS - 1 - places} THEN ${write(roundedByHalf(x, places))}`;
}

/** Rounds half away from zero by the shortest text, so that 1.005 becomes 1.01 although the double is a little less. */
export function roundedDouble(value: string, places: number): string {
  if (places < -NARROW_PRECISION || places >= MAX_PRECISION)
    throw new VolleyError("SQL_UNSUPPORTED", `round cannot round a double to ${places} places`);
  return once([value], (x) => {
    const decimal = `CAST(CAST(${x} AS VARCHAR) AS DECIMAL(${MAX_PRECISION},${places < 0 ? 2 : places}))`;
    return `CASE ${whenShort(x, places, (rounded) => rounded)}
      WHEN abs(${x}) < 1e${MAX_DOUBLE_DIGITS - places} THEN CAST(CAST(round(${decimal}, ${places}) AS VARCHAR) AS DOUBLE)
      ELSE ${x} END`;
  });
}

/** Converts a double by its shortest text. `cast` is CAST or TRY_CAST. */
export function doubleAsDecimal(value: string, digits: Digits, cast: string): string {
  const convert = (sql: string) => `${cast}(${sql} AS ${decimalType(digits)})`;
  return once([value], (x) => {
    const short = whenShort(x, digits.scale, convert);
    const fromText = convert(`CAST(${x} AS VARCHAR)`);
    return short === "" ? fromText : `CASE ${short} ELSE ${fromText} END`;
  });
}

/** Returns Java's text of a DOUBLE or a FLOAT, which has an exponent outside 0.001 to 10,000,000, as in `1.2E7`. */
export function floatingText(value: string): string {
  const scientific = (text: string) => {
    const mantissa = `split_part(${text}, 'e', 1)`;
    const digits = `replace(${mantissa}, '.', '')`;
    const leadingZeros = `(length(${digits}) - length(ltrim(${digits}, '0')))`;
    const written = `coalesce(TRY_CAST(split_part(${text}, 'e', 2) AS INTEGER), 0)`;
    const exponent = `${written} + length(split_part(${mantissa}, '.', 1)) - 1 - ${leadingZeros}`;
    const significant = `trim(${digits}, '0')`;
    return `left(${significant}, 1) || '.' || coalesce(nullif(substr(${significant}, 2), ''), '0') || 'E' || (${exponent})`;
  };
  return once(
    [value],
    (x) => `CASE WHEN ${x} = 0 OR (abs(${x}) >= 1e-3 AND abs(${x}) < 1e7) THEN CAST(${x} AS VARCHAR)
      WHEN isnan(${x}) THEN 'NaN' ELSE CASE WHEN ${x} < 0 THEN '-' ELSE '' END ||
      CASE WHEN isinf(${x}) THEN 'Infinity' ELSE ${once([`CAST(abs(${x}) AS VARCHAR)`], scientific)} END END`,
  );
}
