/** Checks rows against the CHECK constraints of a Delta table. As in Delta for Spark, null violates a constraint. */

import { VolleyError } from "volley";
import { constraintsOf, type DeltaPlan, type TableField } from "volley/formats";
import { INVALID_DATA_MARK } from "../base/duckdb.js";
import { GENERATED_PREFIX, quoteName, quoteString } from "../base/sql-text.js";
import type { BoundQuery } from "../execution/bound-query.js";
import type { QueryBuilder } from "../execution/query-builder.js";
import { translate } from "../spark/text/translate.js";
import { conditionSql, sideColumn, targetSide } from "./row-expressions.js";

/** The rows to write. `valueOf` computes a column of the table from `fragment.c0` and so on. */
interface Rows {
  readonly query: BoundQuery;
  readonly valueOf: (column: TableField) => string;
}

/** Returns the SQL that is true for a row which violates a constraint. It reads the columns by the names of `sideColumn`. */
export async function violates(condition: string, { definition }: DeltaPlan, builder: QueryBuilder): Promise<string> {
  const read = () => ({ parts: translate({ parts: [condition], values: [] }).parts, operands: [] });
  const expression = { kind: "text", isSpark: true, read } as const;
  const scope = { builder, sides: [targetSide(definition.columns)], nowMs: Date.now() };
  try {
    return `NOT coalesce(${await conditionSql({ expression }, scope)}, FALSE)`;
  } catch (cause) {
    if (!VolleyError.is(cause)) throw cause;
    throw new VolleyError(cause.code, `cannot evaluate the constraint CHECK (${condition}): ${cause.message}`, {
      cause,
    });
  }
}

/** Returns the same rows, whose writing fails with INVALID_DATA at a violation. */
export async function withConstraints(rows: Rows, plan: DeltaPlan): Promise<Rows> {
  const constraints = constraintsOf(plan.definition);
  const onlyCopies = ["DELETE", "OPTIMIZE"].includes(plan.target.operation.name);
  if (constraints.size === 0 || onlyCopies) return rows;
  const columns = [...plan.definition.columns, plan.layout.changeType ?? []].flat();
  const query = await rows.query.derive(async (fragment, builder) => {
    const branches: string[] = [];
    for (const [name, condition] of constraints) {
      const message = `${INVALID_DATA_MARK}cannot save a row: it violates the constraint ${name}, CHECK (${condition})`;
      branches.push(`WHEN ${await violates(condition, plan, builder)} THEN ${quoteString(message)}`);
    }
    const converted = columns.map((column) => `${rows.valueOf(column)} AS ${sideColumn("target", column.name)}`);
    const items = columns.map(({ name }) => `${sideColumn("target", name)} AS ${quoteName(name)}`);
    return `SELECT ${items.join(", ")}, CASE ${branches.join(" ")} END AS ${GENERATED_PREFIX}violation
      FROM (SELECT ${converted.join(", ")} FROM ${fragment})`;
  });
  // The writer raises the error. The optimizer could move a filter to rows that are never written.
  const violation = `fragment.c${columns.length}`;
  const valueOf = (column: TableField) => {
    const value = `fragment.c${columns.findIndex(({ name }) => name === column.name)}`;
    if (column !== plan.layout.stored[0]) return value;
    return `(CASE WHEN ${violation} IS NULL THEN ${value} ELSE error(${violation}) END)`;
  };
  return { query, valueOf };
}
