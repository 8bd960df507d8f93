/** Spark's functions of numbers and of their bits. */

import { requireInteger } from "volley/internal";
import type { ColumnOrName } from "../column.js";
import {
  type Column,
  type Missing,
  type Numeric,
  type Operand,
  type Result,
  sparkFunction,
  type TypeOf,
} from "../column.js";
import { lit } from "./general.js";

/** Rounds half away from zero, to a constant number of places (0 by default). A double counts as its shortest text, so 1.005 becomes 1.01. */
export function round<T extends number | bigint | Missing>(
  column: ColumnOrName<T>,
  digits?: Exclude<Numeric, null> | string,
): Result<number, T> {
  return sparkFunction("round", [column, digits]);
}

/** Returns the absolute value. */
export function abs<T extends number | bigint | Missing>(column: ColumnOrName<T>): Result<number, T> {
  return sparkFunction("abs", [column]);
}

/**
 * Rounds down to a BIGINT.
 *
 * @example floor(c.age.div(10))
 */
export function floor<T extends number | bigint | Missing>(column: ColumnOrName<T>): Result<number, T> {
  return sparkFunction("floor", [column]);
}

/**
 * Rounds up to a BIGINT.
 *
 * @example ceil(c.age.div(10))
 */
export function ceil<T extends number | bigint | Missing>(column: ColumnOrName<T>): Result<number, T> {
  return sparkFunction("ceil", [column]);
}

/**
 * Returns `base` to the power of `exponent`, as a DOUBLE.
 *
 * @example pow(c.radius, 2)
 */
export function pow<A extends Numeric, B extends Numeric>(
  base: A | string,
  exponent: B | string,
): Result<number, TypeOf<A>, B> {
  return sparkFunction("pow", [base, exponent]);
}

/**
 * Returns the natural logarithm, or null for a value that is not positive.
 *
 * @example log(c.income)
 */
export function log(column: ColumnOrName<number | bigint | Missing>): Column<number | null>;
/**
 * Returns the logarithm to a base, or null for a value that is not positive.
 *
 * @example log(2, c.size)
 */
export function log(base: Numeric | string, column: ColumnOrName<number | bigint | Missing>): Column<number | null>;
// The default keeps `log.length` at 1, so that `transform(list, log)` passes no index.
export function log(first: Numeric | string, second: Numeric | string | undefined = undefined): Column<number | null> {
  return sparkFunction("log", [first, second]);
}

/**
 * Returns the logarithm to the base 10, or null for a value that is not positive.
 *
 * @example log10(c.population)
 */
export function log10(column: ColumnOrName<number | bigint | Missing>): Column<number | null> {
  return sparkFunction("log10", [column]);
}

/**
 * Divides like `div`, but returns null if the divisor is 0.
 *
 * @example tryDivide(c.clicks, c.views)
 */
export function tryDivide(dividend: Numeric | string, divisor: Numeric | string): Column<number | null> {
  return sparkFunction("try_divide", [dividend, divisor]);
}

/**
 * Returns the remainder, which is not negative if the divisor is positive.
 *
 * @example pmod(c.offset, 24)
 */
export function pmod<A extends Numeric, B extends Numeric>(
  dividend: A | string,
  divisor: B | string,
): Result<number, TypeOf<A>, B> {
  return sparkFunction("pmod", [dividend, divisor]);
}

/**
 * Divides integers or decimals, and drops the fraction, like Spark's operator `div`. The method `div` is `/` instead.
 *
 * @example div(c.seconds, 60)
 */
export function div<A extends Numeric, B extends Numeric>(
  dividend: A | string,
  divisor: B | string,
): Result<number, TypeOf<A>, B> {
  return sparkFunction("div", [dividend, divisor]);
}

/**
 * Returns the square root, or NaN for a negative value.
 *
 * @example sqrt(c.area)
 */
export function sqrt<T extends number | bigint | Missing>(column: ColumnOrName<T>): Result<number, T> {
  return sparkFunction("sqrt", [column]);
}

/**
 * Returns the cube root.
 *
 * @example cbrt(c.volume)
 */
export function cbrt<T extends number | bigint | Missing>(column: ColumnOrName<T>): Result<number, T> {
  return sparkFunction("cbrt", [column]);
}

/**
 * Returns e to the power of the value.
 *
 * @example exp(c.rate)
 */
export function exp<T extends number | bigint | Missing>(column: ColumnOrName<T>): Result<number, T> {
  return sparkFunction("exp", [column]);
}

/**
 * Returns `exp(x) - 1`, without losing digits near 0.
 *
 * @example expm1(c.rate)
 */
export function expm1<T extends number | bigint | Missing>(column: ColumnOrName<T>): Result<number, T> {
  return sparkFunction("expm1", [column]);
}

/**
 * Returns -1, 0 or 1 as a DOUBLE, and NaN for NaN.
 *
 * @example signum(c.balance)
 */
export function signum<T extends number | bigint | Missing>(column: ColumnOrName<T>): Result<number, T> {
  return sparkFunction("signum", [column]);
}

/**
 * Rounds to the nearest whole DOUBLE, and a half to the even one.
 *
 * @example rint(c.score)
 */
export function rint<T extends number | bigint | Missing>(column: ColumnOrName<T>): Result<number, T> {
  return sparkFunction("rint", [column]);
}

/**
 * Converts radians to degrees.
 *
 * @example degrees(c.angle)
 */
export function degrees<T extends number | bigint | Missing>(column: ColumnOrName<T>): Result<number, T> {
  return sparkFunction("degrees", [column]);
}

/**
 * Converts degrees to radians.
 *
 * @example radians(c.latitude)
 */
export function radians<T extends number | bigint | Missing>(column: ColumnOrName<T>): Result<number, T> {
  return sparkFunction("radians", [column]);
}

/**
 * Returns the sine of an angle in radians.
 *
 * @example sin(c.angle)
 */
export function sin<T extends number | bigint | Missing>(column: ColumnOrName<T>): Result<number, T> {
  return sparkFunction("sin", [column]);
}

/**
 * Returns the cosine of an angle in radians.
 *
 * @example cos(c.angle)
 */
export function cos<T extends number | bigint | Missing>(column: ColumnOrName<T>): Result<number, T> {
  return sparkFunction("cos", [column]);
}

/**
 * Returns the tangent of an angle in radians.
 *
 * @example tan(c.angle)
 */
export function tan<T extends number | bigint | Missing>(column: ColumnOrName<T>): Result<number, T> {
  return sparkFunction("tan", [column]);
}

/**
 * Returns the cotangent of an angle in radians.
 *
 * @example cot(c.angle)
 */
export function cot<T extends number | bigint | Missing>(column: ColumnOrName<T>): Result<number, T> {
  return sparkFunction("cot", [column]);
}

/**
 * Returns the inverse sine in radians, or NaN outside -1 to 1.
 *
 * @example asin(c.ratio)
 */
export function asin<T extends number | bigint | Missing>(column: ColumnOrName<T>): Result<number, T> {
  return sparkFunction("asin", [column]);
}

/**
 * Returns the inverse cosine in radians, or NaN outside -1 to 1.
 *
 * @example acos(c.ratio)
 */
export function acos<T extends number | bigint | Missing>(column: ColumnOrName<T>): Result<number, T> {
  return sparkFunction("acos", [column]);
}

/**
 * Returns the inverse tangent in radians.
 *
 * @example atan(c.slope)
 */
export function atan<T extends number | bigint | Missing>(column: ColumnOrName<T>): Result<number, T> {
  return sparkFunction("atan", [column]);
}

/**
 * Returns the hyperbolic sine.
 *
 * @example sinh(c.score)
 */
export function sinh<T extends number | bigint | Missing>(column: ColumnOrName<T>): Result<number, T> {
  return sparkFunction("sinh", [column]);
}

/**
 * Returns the hyperbolic cosine.
 *
 * @example cosh(c.score)
 */
export function cosh<T extends number | bigint | Missing>(column: ColumnOrName<T>): Result<number, T> {
  return sparkFunction("cosh", [column]);
}

/**
 * Returns the hyperbolic tangent.
 *
 * @example tanh(c.score)
 */
export function tanh<T extends number | bigint | Missing>(column: ColumnOrName<T>): Result<number, T> {
  return sparkFunction("tanh", [column]);
}

/**
 * Inverts every bit of an integer.
 *
 * @example bitwiseNot(c.flags)
 */
export function bitwiseNot<T extends number | bigint | Missing>(column: ColumnOrName<T>): Result<number, T> {
  return sparkFunction("bitwise_not", [column]);
}

/**
 * Returns `log(1 + x)` without losing digits near 0, or null for a value up to -1.
 *
 * @example log1p(c.rate)
 */
export function log1p(column: ColumnOrName<number | bigint | Missing>): Column<number | null> {
  return sparkFunction("log1p", [column]);
}

/**
 * Returns the logarithm to the base 2, or null for a value that is not positive.
 *
 * @example log2(c.size)
 */
export function log2(column: ColumnOrName<number | bigint | Missing>): Column<number | null> {
  return sparkFunction("log2", [column]);
}

/**
 * Returns the factorial as a BIGINT, or null outside 0 to 20.
 *
 * @example factorial(c.count)
 */
export function factorial(column: ColumnOrName<number | bigint | Missing>): Column<number | null> {
  return sparkFunction("factorial", [column]);
}

/**
 * Like `round`, but rounds a half to the even neighbor.
 *
 * @example bround(c.total, 2)
 */
export function bround<T extends number | bigint | Missing>(
  column: ColumnOrName<T>,
  digits?: number,
): Result<number, T> {
  return sparkFunction("bround", [column, digits]);
}

/**
 * Returns `sqrt(x * x + y * y)`, without overflowing on the way.
 *
 * @example hypot(c.width, c.height)
 */
export function hypot<A extends Numeric, B extends Numeric>(
  x: A | string,
  y: B | string,
): Result<number, TypeOf<A>, B> {
  return sparkFunction("hypot", [x, y]);
}

/**
 * Returns the angle of the point (x, y) in radians, from -π to π.
 *
 * @example atan2(c.y, c.x)
 */
export function atan2<A extends Numeric, B extends Numeric>(
  y: A | string,
  x: B | string,
): Result<number, TypeOf<A>, B> {
  return sparkFunction("atan2", [y, x]);
}

/**
 * Whether the value is NaN. For null, it is false.
 *
 * @example isnan(c.score)
 */
export function isnan(column: ColumnOrName<number | bigint | Missing>): Column<boolean> {
  return sparkFunction("isnan", [column], { kind: "condition" });
}

/**
 * Returns the value as a DOUBLE, or `other` if it is NaN.
 *
 * @example nanvl(c.score, 0)
 */
export function nanvl<T extends number | bigint | Missing, O extends Numeric>(
  column: ColumnOrName<T>,
  other: O | string,
): Result<number, T, O> {
  return sparkFunction("nanvl", [column, other]);
}

function seedOf(seed: number | undefined, method: string): Column[] {
  if (seed === undefined) return [];
  requireInteger(seed, method, "the seed", Number.MIN_SAFE_INTEGER);
  return [lit(seed)];
}

/**
 * Returns a random DOUBLE from 0 up to 1 for each row. With a seed, every action over unchanged input gives the same
 * values, which are not Spark's. After a grouping, a join, a window or a sort, all rows then pass through one task. A task
 * that is retried repeats its values.
 *
 * @example orders.withColumn("draw", () => rand(42))
 */
export function rand(seed?: number): Column<number> {
  return sparkFunction("rand", seedOf(seed, "rand"));
}

/**
 * Like `rand`, but draws from the standard normal distribution.
 *
 * @example orders.withColumn("noise", () => randn(42))
 */
export function randn(seed?: number): Column<number> {
  return sparkFunction("randn", seedOf(seed, "randn"));
}

/**
 * Returns the binary digits of an integer. A negative one has the 64 bits of its two's complement.
 *
 * @example bin(c.flags)
 */
export function bin<T extends number | bigint | Missing>(column: ColumnOrName<T>): Result<string, T> {
  return sparkFunction("bin", [column]);
}

/**
 * Converts the digits of an unsigned 64-bit number between bases from 2 to 36. A negative `toBase` gives a signed
 * result. It is null for empty text or another base.
 *
 * @example conv(c.color, 16, 10)
 */
export function conv(
  column: ColumnOrName<string | number | bigint | Missing>,
  fromBase: number,
  toBase: number,
): Column<string | null> {
  return sparkFunction("conv", [column, fromBase, toBase]);
}

/**
 * Shifts an integer to the left. As in Java, the bits beyond its 32 or 64 are lost.
 *
 * @example shiftLeft(c.flags, 2)
 */
export function shiftLeft<T extends number | bigint | Missing>(
  column: ColumnOrName<T>,
  bits: Operand<number>,
): Result<number, T> {
  return sparkFunction("shiftleft", [column, bits]);
}

/**
 * Shifts an integer to the right, and keeps its sign.
 *
 * @example shiftRight(c.flags, 2)
 */
export function shiftRight<T extends number | bigint | Missing>(
  column: ColumnOrName<T>,
  bits: Operand<number>,
): Result<number, T> {
  return sparkFunction("shiftright", [column, bits]);
}

/**
 * Returns π as a DOUBLE.
 *
 * @example c.total.times(pi())
 */
export function pi(): Column<number> {
  return sparkFunction("pi", []);
}
