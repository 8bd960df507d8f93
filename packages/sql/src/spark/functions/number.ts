/** Spark's functions of numbers. */

import { ROW_POSITION } from "../../base/sql-text.js";
import { isInteger } from "../../types/sql-type.js";
import { asText } from "../casts.js";
import { asDouble, exact, isDecimal } from "../conversions.js";
import type { Operand } from "../operand.js";
import { eachItem, once } from "../templates.js";
import { bround, round, shift } from "../typed-functions.js";
import { asBigint, asInteger, entry, native, type SparkFunction, unlessNull } from "./entry.js";
import { calculate, calculateUnchecked, integralDivision } from "./operators.js";

/** Spark's logarithm is null where DuckDB's is NaN or infinite. */
const positive = (x: Operand) => `nullif(greatest(${asDouble(x)}, 0), 0)`;
function pmod(dividend: Operand, divisor: Operand): string {
  const remainder = calculate("%", dividend, divisor);
  return once(
    [remainder, divisor],
    (r, n) => `CASE WHEN ${r} < 0 THEN cast_to_type((${r} + ${n}) % ${n}, ${r}) ELSE ${r} END`,
  );
}

const ofDouble = (name: string) => entry("number", (x) => `${name}(${asDouble(x)})`);

/** Those of 0 to 20, which fit in a BIGINT. */
const FACTORIALS = [1n];
for (let n = 1n; n <= 20n; n++) FACTORIALS.push(n * (FACTORIALS.at(-1) ?? 1n));

/** This and `log1p` cancel the rounding error near 0 by Kahan's method. */
function expm1(value: Operand): string {
  return once(
    [asDouble(value)],
    (x) => `CASE WHEN exp(${x}) = 1 THEN ${x}
    WHEN abs(${x}) < 1 THEN (exp(${x}) - 1) * ${x} / ln(exp(${x})) ELSE exp(${x}) - 1 END`,
  );
}

function log1p(value: Operand): string {
  return once(
    [asDouble(value)],
    (x) => `CASE WHEN 1 + ${x} = 1 THEN ${x} WHEN ${x} >= 1 THEN ln(1 + ${x})
    WHEN ${x} > -1 THEN ln(1 + ${x}) * ${x} / (1 + ${x} - 1) END`,
  );
}

/** In Java, 1 and -1 to a power that is not finite are NaN. In DuckDB, most of those are 1. */
function power(base: Operand, exponent: Operand): string {
  return once(
    [asDouble(base), asDouble(exponent)],
    (x, y) => `CASE WHEN abs(${x}) = 1 AND NOT isfinite(${y}) THEN CAST('NaN' AS DOUBLE) ELSE pow(${x}, ${y}) END`,
  );
}

/** Scaling by a power of two is exact, and keeps the squares from overflowing. */
function hypot(first: Operand, second: Operand): string {
  return unlessNull([asDouble(first), asDouble(second)], (x, y) => {
    const larger = `greatest(abs(${x}), abs(${y}))`;
    const scale = `pow(2, CASE WHEN ${larger} > 1e150 THEN -600 WHEN ${larger} < 1e-150 THEN 600 ELSE 0 END)`;
    return `CASE WHEN isinf(${x}) OR isinf(${y}) THEN CAST('inf' AS DOUBLE)
      ELSE sqrt(pow(${x} * ${scale}, 2) + pow(${y} * ${scale}, 2)) / ${scale} END`;
  });
}

const DIGITS = "'0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ'";

/** The number ends before the first character that is not a digit. It has 64 bits, and a sign only for a negative target base. */
function conv(value: Operand, fromBase: Operand, toBase: Operand): string {
  return once([`upper(trim(${asText(value)}, ' '))`, asInteger(fromBase), asInteger(toBase)], (text, from, to) => {
    const digits = `regexp_extract(${text}, '^-?([' || left(${DIGITS}, ${from}) || ']*)', 1)`;
    const values = eachItem(
      `string_split('0' || ${digits}, '')`,
      (digit) => `CAST(strpos(${DIGITS}, ${digit}) - 1 AS HUGEINT)`,
    );
    const parsed = `CAST(CAST(list_reduce(${values}, lambda __total, __digit: __total * ${from} + __digit) AS UBIGINT) AS HUGEINT)`;
    const converted = once([parsed], (n) => {
      const hasMinus = `starts_with(${text}, '-')`;
      const isHigh = `${n} >= ${2n ** 63n}`;
      const bits = `CASE WHEN ${to} > 0 AND ${hasMinus} AND ${isHigh} THEN ${2n ** 64n - 1n}
        WHEN ${n} > 0 AND CASE WHEN ${to} > 0 THEN ${hasMinus} ELSE ${isHigh} END THEN ${2n ** 64n} - ${n} ELSE ${n} END`;
      const written = (part: string) => `to_base(CAST(${part} AS BIGINT), abs(${to}))`;
      const unsigned = once(
        [bits],
        (x) => `ltrim(${written(`${x} // abs(${to})`)}, '0') || ${written(`${x} % abs(${to})`)}`,
      );
      return `CASE WHEN ${to} < 0 AND (${hasMinus} OR ${isHigh}) THEN '-' ELSE '' END || ${unsigned}`;
    });
    return `CASE WHEN ${text} <> '' AND ${from} BETWEEN 2 AND 36 AND abs(${to}) BETWEEN 2 AND 36 THEN ${converted} END`;
  });
}

/** `write` receives independent draws from 0 up to 1. With a seed, they are hashes of the row's position in its stage. */
function draws(seed: Operand | undefined, write: (uniform: (index: number) => string) => string): string {
  if (seed === undefined) return `(${write(() => "random()")})`;
  return once([`${ROW_POSITION}(0)`, `coalesce(${asBigint(seed)}, 0)`], (position, key) =>
    write((index) => `((hash(hash(hash(${key}) >> 1, ${position} * 2 + ${index})) >> 11) / ${2 ** 53})`),
  );
}

const RANDOM: Partial<SparkFunction> = { traits: (count) => (count === 0 ? ["random"] : ["draw", "ordered"]) };

/** Spark's `ceil` and `floor` give a decimal for a decimal, and otherwise a BIGINT. */
function whole(name: string) {
  return (x: Operand): string => {
    if (isInteger(x.type)) return `CAST(${x} AS BIGINT)`;
    if (!isDecimal(x)) return `CAST(${name}(${x}) AS BIGINT)`;
    const { precision, scale } = exact(x);
    return `CAST(${name}(${x}) AS DECIMAL(${scale === 0 ? precision : precision - scale + 1},0))`;
  };
}

export const NUMBER_FUNCTIONS = {
  abs: native("abs", "number"),
  acos: ofDouble("acos"),
  asin: ofDouble("asin"),
  atan: ofDouble("atan"),
  // Adding 0 removes the sign of -0, as Spark does.
  atan2: entry("number number", (y, x) => `atan2(${asDouble(y)} + 0e0, ${asDouble(x)} + 0e0)`),
  bin: entry("integer | count", (x) => `bin(${asBigint(x)})`),
  bitwise_and: entry("integer integer", (x, y) => `(${x} & ${y})`),
  bitwise_not: entry("integer", (x) => `(~(${x}))`),
  bitwise_or: entry("integer integer", (x, y) => `(${x} | ${y})`),
  bitwise_xor: native("xor", "integer integer"),
  bround: entry("number places?", bround),
  cbrt: ofDouble("cbrt"),
  ceil: entry("finite", whole("ceil")),
  conv: entry("digits base base", conv),
  cos: ofDouble("cos"),
  cosh: ofDouble("cosh"),
  cot: entry("number", (x) => `(1 / tan(${asDouble(x)}))`),
  degrees: ofDouble("degrees"),
  div: entry("exact exact", integralDivision),
  exp: ofDouble("exp"),
  expm1: entry("number", expm1),
  factorial: entry("count", (n) =>
    once([asInteger(n)], (index) => `CASE WHEN ${index} >= 0 THEN [${FACTORIALS.join(", ")}][${index} + 1] END`),
  ),
  floor: entry("finite", whole("floor")),
  hypot: entry("number number", hypot),
  isnan: entry("number", (x) => `coalesce(isnan(${x}), FALSE)`),
  ln: entry("number", (x) => `ln(${positive(x)})`),
  log: entry(
    "number number?",
    (...values) =>
      `(${values
        .map((x) => `ln(${positive(x)})`)
        .reverse()
        .join(" / ")})`,
  ),
  log10: entry("number", (x) => `log10(${positive(x)})`),
  log1p: entry("number", log1p),
  log2: entry("number", (x) => `(ln(${positive(x)}) / ln(2))`),
  mod: entry("exact exact", (x, y) => calculate("%", x, y)),
  nanvl: entry("number number", (value, other) =>
    once([asDouble(value), asDouble(other)], (x, y) => `CASE WHEN isnan(${x}) THEN ${y} ELSE ${x} END`),
  ),
  pi: native("pi", ""),
  pmod: entry("exact exact", pmod),
  pow: entry("number number", power),
  power: entry("number number", power),
  radians: ofDouble("radians"),
  rand: entry("seed?", (seed?: Operand) => draws(seed, (uniform) => uniform(0)), RANDOM),
  // The Box-Muller transform
  randn: entry(
    "seed?",
    (seed?: Operand) => draws(seed, (uniform) => `sqrt(-2 * ln(1 - ${uniform(0)})) * cos(2 * pi() * ${uniform(1)})`),
    RANDOM,
  ),
  rint: entry("number", (value) =>
    once(
      [asDouble(value)],
      (x) => `CASE WHEN abs(${x} - trunc(${x})) = 5e-1 THEN 2 * round(${x} / 2) ELSE round(${x}) END`,
    ),
  ),
  round: entry("number places?", round),
  shiftleft: entry("integer distance", shift("left")),
  shiftright: entry("integer distance", shift("right")),
  signum: entry("number", (value) =>
    once([asDouble(value)], (x) => `CASE WHEN isnan(${x}) THEN ${x} ELSE sign(${x}) END`),
  ),
  sin: ofDouble("sin"),
  sinh: ofDouble("sinh"),
  sqrt: ofDouble("sqrt"),
  tan: ofDouble("tan"),
  tanh: ofDouble("tanh"),
  try_divide: entry("finite finite", (x, y) => calculateUnchecked("/", x, y.with(`nullif(${y}, 0)`))),
} satisfies Record<string, SparkFunction>;
