/** Spark's functions of numbers. */

import { typed } from "../placeholders.js";
import { once } from "../templates.js";
import { byType, entry, native, type SparkFunction } from "./entry.js";

/** Spark's logarithm is null where DuckDB's is NaN or infinite. */
const positive = (x: string) => `nullif(greatest(CAST(${x} AS DOUBLE), 0), 0)`;
function pmod(dividend: string, divisor: string): string {
  const remainder = typed("%", dividend, divisor);
  return once(
    [remainder, divisor],
    (r, n) => `CASE WHEN ${r} < 0 THEN cast_to_type((${r} + ${n}) % ${n}, ${r}) ELSE ${r} END`,
  );
}

export const NUMBER_FUNCTIONS = {
  abs: native("abs"),
  ceil: byType("ceil"),
  div: byType("//", 2),
  exp: native("exp"),
  floor: byType("floor"),
  isnan: entry(1, 1, (x) => `coalesce(isnan(${x}), FALSE)`),
  ln: entry(1, 1, (x) => `ln(${positive(x)})`),
  log: entry(
    1,
    2,
    (...values) =>
      `(${values
        .map((x) => `ln(${positive(x)})`)
        .reverse()
        .join(" / ")})`,
  ),
  log10: entry(1, 1, (x) => `log10(${positive(x)})`),
  pmod: entry(2, 2, pmod),
  pow: native("pow", 2),
  power: native("pow", 2),
  round: byType("round", 1, 2),
  sqrt: native("sqrt"),
  try_divide: byType("try_divide", 2),
} satisfies Record<string, SparkFunction>;
