/** Reads numbers from text as Spark's casts do, and fails as they do. Operands and results are SQL text. */

import { castTo } from "../analysis/schema.js";
import type { Sql } from "./operand.js";
import { failure, once } from "./templates.js";

/** What happens to a value that cannot be converted: it becomes null, or an error that names this function. */
export type OnError = "null" | { readonly instead: string };

export const TRY_CAST: OnError = { instead: "tryCast" };

/** Spark 3 read the text 4.99 as 4, so a job that is ported with `tryCast` would lose those values. */
export function withFractionAdvice(onError: OnError): OnError {
  if (onError === "null") return onError;
  return { instead: `${onError.instead}. To read 4.99 as 4, as Spark 3 did, cast it to decimal(38, 18) first` };
}

export function parseFractional(text: string, type: string): string {
  // Java's floating-point numbers may end in a letter for their type.
  const suffix = type.includes("(") ? "" : "[dDfF]?";
  return `coalesce(CASE WHEN NOT contains(${text}, '_') THEN TRY_${castTo(text, type)} END,
    TRY_${castTo(String.raw`regexp_extract(${text}, '^\s*([\d.eE+-]+)${suffix}\s*$', 1)`, type)})`;
}

export function parseInteger(text: string, type: string): string {
  return String.raw`CASE WHEN regexp_full_match(${text}, '\s*[+-]?\d+\s*') THEN TRY_${castTo(text, type)} END`;
}

/** Like `sparkCast`, for a value that is known to be text. */
export function textAsNumber(text: Sql, type: "bigint" | "double"): string {
  const parse = type === "bigint" ? parseInteger : parseFractional;
  return fromText(text, (x) => parse(x, type), type, type === "bigint" ? withFractionAdvice(TRY_CAST) : TRY_CAST);
}

/** Converts `x` as text. `parse` returns null for text that is not of `type`, which `expected` describes in the error. */
export function fromText(
  x: Sql,
  parse: (text: string) => string,
  type: string,
  onError: OnError,
  expected = `is not of type ${type.toUpperCase()}`,
): string {
  return once([x], (value) => {
    const text = `CAST(${value} AS VARCHAR)`;
    if (onError === "null") return parse(text);
    const error = failure(text, `${expected}. To get null instead, use ${onError.instead}`, type);
    // Outside a CASE, DuckDB would compute the error for all rows if the query has it twice.
    return `CASE WHEN ${value} IS NOT NULL THEN coalesce(${parse(text)}, ${error}) END`;
  });
}
