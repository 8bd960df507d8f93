/** The frames of `sample`, `sampleBy` and `randomSplit`. */

import { GENERATED_PREFIX, quoteName } from "../base/sql-text.js";
import type { QueryBuilder } from "../execution/query-builder.js";
import { type Bound, call, literal, template } from "../expression/node.js";
import { itemsOf, scopeOf } from "../frame/columns.js";
import { filter, project } from "../frame/merge.js";
import type { Frame } from "../frame/node.js";
import { isFloat } from "../types/sql-type.js";

const DRAW = `${GENERATED_PREFIX}draw`;
const SAMPLED = `${GENERATED_PREFIX}sampled`;
const POPULATION = `${GENERATED_PREFIX}population`;

/** A fraction, or the expression that computes it for each row. */
export type Fraction = number | Bound;

const double = (value: number) => literal(`CAST('${value}' AS DOUBLE)`);

/** Returns the fraction for each value of a column, which is 0 for a value that has none. */
export function fractionOfStratum(
  input: Frame,
  name: string,
  strata: readonly (readonly [unknown, number])[],
  builder: QueryBuilder,
): Fraction {
  const column = scopeOf(input).find(name, undefined);
  const branches = strata.flatMap(([value, fraction]) => [
    call<Bound>("IS NOT DISTINCT FROM", column, builder.parameters.add(value)),
    double(fraction),
  ]);
  return branches.length === 0 ? 0 : call("CASE", ...branches, double(0));
}

/** Keeps each row with a probability. The draw is a column, so that no optimizer moves it below a DISTINCT or an EXCEPT. */
export function randomRows(input: Frame, fraction: Fraction): Frame {
  return withDrawIn(project(input, [...itemsOf(input), { name: DRAW, value: call("rand") }]), 0, fraction);
}

/** Keeps the rows whose last column, DRAW, is in a range, and removes that column. */
function withDrawIn(drawn: Frame, from: number, to: Fraction): Frame {
  const operands = [{ kind: "column", id: DRAW } as const, double(from), typeof to === "number" ? double(to) : to];
  const inRange = template(operands, (draw, low, high) => `(${draw} >= ${low} AND ${draw} < ${high})`);
  return project(filter(drawn, inRange), itemsOf(drawn).slice(0, -1));
}

/**
 * Keeps the rows whose draw, a number from 0 up to 1, is in a range. The draw is a hash of the seed, the row, its number
 * among equal rows, and the number of all rows. Unlike `random()`, it does not depend on the partitions, the threads or
 * the rest of the query. Without the number of all rows, a sample of a sample with the same seed would repeat its draws.
 * It reads `input` twice.
 */
export async function rowsWithDraw(
  input: Frame,
  { seed, from, to }: { readonly seed: number; readonly from: number; readonly to: Fraction },
  builder: QueryBuilder,
): Promise<Frame> {
  const columns = (await builder.describe(input)).map(({ name, type }) => ({ type, sql: quoteName(name) }));
  // The last bits of a floating-point sum differ from run to run.
  const keys = columns.map(({ type, sql }) => (isFloat(type) ? `TRY_CAST(${sql} AS FLOAT)` : sql)).join(", ");
  const floats = columns.filter(({ type }) => isFloat(type)).map(({ sql }) => sql);
  const copy = `row_number() OVER (PARTITION BY ${keys} ORDER BY ${[...floats, `hash(${keys})`].join(", ")})`;
  const draw = `(hash(hash(${keys}, ${copy}, CAST(${seed} AS BIGINT), (SELECT count(*) FROM ${POPULATION}))) >> 11) / ${2 ** 53}`;
  const inputs = [SAMPLED, POPULATION].map((name) => ({ name, frame: input }));
  const drawn = await builder.text(inputs, `SELECT *, ${draw} AS ${DRAW} FROM ${SAMPLED}`);
  return withDrawIn({ ...drawn, columns: [...input.columns, { name: DRAW, id: DRAW }] }, from, to);
}
