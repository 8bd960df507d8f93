/** The SQL of `sample`, `sampleBy` and `randomSplit`. */

import { GENERATED_PREFIX, quoteName } from "../base/sql-text.js";
import type { QueryBuilder, Resolved } from "../execution/query-builder.js";
import { typed } from "../spark/placeholders.js";
import { isFloat } from "../types/sql-type.js";

const DRAW = `${GENERATED_PREFIX}draw`;
const POPULATION = `${GENERATED_PREFIX}population`;

/** A fraction, or the SQL that computes it for each row. */
type Bound = number | string;

const double = (value: number) => `CAST('${value}' AS DOUBLE)`;

/** Returns the fraction for each value of a column, which is 0 for a value that has none. */
export function fractionOfStratum(
  column: string,
  strata: readonly (readonly [unknown, number])[],
  builder: QueryBuilder,
): Bound {
  const branches = strata.map(
    ([value, fraction]) =>
      `WHEN ${typed("IS NOT DISTINCT FROM", column, builder.parameter(value))} THEN ${double(fraction)}`,
  );
  return branches.length === 0 ? 0 : `CASE ${branches.join(" ")} ELSE 0 END`;
}

/** Keeps each row with a probability. DuckDB would move a plain filter on `random()` below a DISTINCT or an EXCEPT. */
export function randomRows(input: Resolved, fraction: Bound): Resolved {
  return { ...input, sql: withDrawIn("random()", `(${input.sql})`, 0, fraction) };
}

function withDrawIn(draw: string, source: string, from: number, to: Bound): string {
  const inRange = `${DRAW} >= ${double(from)} AND ${DRAW} < ${typeof to === "number" ? double(to) : to}`;
  return `SELECT * EXCLUDE (${DRAW}) FROM (SELECT *, ${draw} AS ${DRAW} FROM ${source}) WHERE ${inRange}`;
}

/**
 * Keeps the rows whose draw, a number from 0 up to 1, is in a range. The draw is a hash of the seed, the row, its number
 * among equal rows, and the number of all rows. Unlike `random()`, it does not depend on the partitions, the threads or
 * the rest of the query. Without the number of all rows, a sample of a sample with the same seed would repeat its draws.
 */
export async function rowsWithDraw(
  input: Resolved,
  { seed, from, to }: { readonly seed: number; readonly from: number; readonly to: Bound },
  builder: QueryBuilder,
): Promise<Resolved> {
  const columns = (await builder.describe(input.sql)).map(({ type }, index) => ({
    type,
    sql: quoteName(input.names[index]!),
  }));
  // The last bits of a floating-point sum differ from run to run.
  const keys = columns.map(({ type, sql }) => (isFloat(type) ? `TRY_CAST(${sql} AS FLOAT)` : sql)).join(", ");
  const floats = columns.filter(({ type }) => isFloat(type)).map(({ sql }) => sql);
  const copy = `row_number() OVER (PARTITION BY ${keys} ORDER BY ${[...floats, `hash(${keys})`].join(", ")})`;
  const draw = `(hash(hash(${keys}, ${copy}, CAST(${seed} AS BIGINT), (SELECT count(*) FROM ${POPULATION}))) >> 11) / ${2 ** 53}`;
  return { ...input, sql: `WITH ${POPULATION} AS (${input.sql}) ${withDrawIn(draw, POPULATION, from, to)}` };
}
