/** As in Spark 4, a division by zero fails, and `and` and `or` do not compute a division whose result they do not need. */

import { FAILURE_MARK } from "../base/duckdb.js";
import { GENERATED_PREFIX } from "../base/sql-text.js";
import type { Operand } from "./operand.js";
import { once } from "./templates.js";

const BY_ZERO = `${FAILURE_MARK}Division by zero. To get null instead, use tryDivide (try_divide in SQL), or nullif(divisor, 0)`;

/** Matches SQL that may have another value if it is evaluated again. */
const VOLATILE = new RegExp(String.raw`\b(random|uuid\w*|gen_random_uuid)"?\(|${GENERATED_PREFIX}udf_`);
/** Repeating longer conditions would make the text of a chain grow exponentially. */
const MAX_REPEATED_LENGTH = 4000;

/** Returns the quotient or the remainder that `write` computes. It fails if the divisor is 0 and the dividend is not null. */
export function unlessByZero(dividend: Operand, divisor: Operand, write: (x: Operand, y: Operand) => string): string {
  const { integer, isConstant } = divisor.known;
  const isNeverZero = Boolean(integer) || (isConstant === true && /^-?[\d.]*[1-9][\d.]*$/.test(divisor.sql));
  if (isNeverZero) return write(dividend, divisor);
  // The failure is a cast, for the reason that `failure` gives.
  return once(
    [dividend, divisor],
    (x, y) => `CASE WHEN ${y} <> 0 THEN ${write(x, y)}
      WHEN CAST(CASE WHEN ${y} = 0 AND ${x} IS NOT NULL THEN '${BY_ZERO}' END AS BOOLEAN) THEN NULL END`,
  );
}

/** Outside a filter, DuckDB computes both operands of AND and OR for all rows. */
export function connect(operator: "AND" | "OR", left: string, right: string): string {
  if (!right.includes(BY_ZERO)) return `(${left} ${operator} ${right})`;
  const decisive = operator === "AND" ? "FALSE" : "TRUE";
  const write = (first: string) => `(${first} ${operator} CASE WHEN (${first}) IS NOT ${decisive} THEN ${right} END)`;
  return VOLATILE.test(left) || left.length > MAX_REPEATED_LENGTH ? once([left], write) : write(left);
}
