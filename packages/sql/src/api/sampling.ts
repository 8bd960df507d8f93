/** The SQL of `sample` with a seed, and of `randomSplit`. */

import { VolleyError } from "volley";
import { GENERATED_PREFIX, quoteName, withoutQuotedParts } from "../base/sql-text.js";
import type { QueryBuilder, Resolved } from "../execution/query-builder.js";
import { isFloat } from "../types/sql-type.js";

const DRAW = `${GENERATED_PREFIX}draw`;
const RANDOM_ROWS = /\b(random|uuid\w*|gen_random_uuid)\s*\(|\b(using\s+sample|tablesample)\b/i;

/**
 * Keeps the rows whose draw, a number from 0 up to 1, is in a range. The draw is a hash of the seed, the row, and its
 * number among equal rows. Unlike `random()`, it does not depend on the partitions, the threads or the rest of the query.
 */
export async function rowsWithDraw(
  input: Resolved,
  { seed, from, to }: { readonly seed: number; readonly from: number; readonly to: number },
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
  const draw = `(hash(hash(${keys}, ${copy}, CAST(${seed} AS BIGINT))) >> 11) / ${2 ** 53}`;
  const inRange = `${DRAW} >= CAST('${from}' AS DOUBLE) AND ${DRAW} < CAST('${to}' AS DOUBLE)`;
  return {
    ...input,
    sql: `SELECT * EXCLUDE (${DRAW}) FROM (SELECT *, ${draw} AS ${DRAW} FROM (${input.sql})) WHERE ${inRange}`,
  };
}

/** Each part of a split evaluates the input again, so the parts of random rows would overlap. */
export function requireRepeatable(input: Resolved, builder: QueryBuilder): void {
  // A query that is only planned does not fill its caches.
  if (builder.action.isDryRun || !RANDOM_ROWS.test(withoutQuotedParts(input.sql))) return;
  throw new VolleyError(
    "SQL_ANALYSIS",
    "randomSplit needs the same rows in every action, but these depend on random(), uuid() or a sample without a seed. Call cache() first",
  );
}
