/** Implements INSERT and `insertInto`. They name and cast the columns of a query, and then save it like `write.delta`. */

import { type DeltaCommit, VolleyError } from "volley";
import { type DeltaCall, existingState, openDelta } from "volley/formats";
import { quoteName } from "../base/sql-text.js";
import { BoundQuery } from "../execution/bound-query.js";
import type { QueryBuilder, QueryNode } from "../execution/query-builder.js";
import type { Action } from "../sources/table.js";
import type { Field, SqlType } from "../types/sql-type.js";
import { assignedValue } from "./assignment.js";
import { collect, queryNode } from "./changes.js";
import { columnNamed } from "./merge-clauses.js";
import { type RowExpression, targetSide, typesOf, valueSql } from "./row-expressions.js";
import { saveToDelta, withDynamicOverwrite } from "./save.js";
import { partitionText } from "./values.js";

interface Insert {
  readonly rows: QueryNode;
  readonly overwrite: boolean;
  /** Whether an overwrite keeps the partitions that get no rows. As in Delta for Spark, that includes those in `partition`. */
  readonly isDynamic: boolean;
  /** Whether the user has set `partitionOverwriteMode`. */
  readonly isModeStated: boolean;
  /** The columns that the query fills, in its order. By default they are all that `partition` gives no value. */
  readonly columns?: readonly string[] | "byName" | undefined;
  readonly partition?: readonly (readonly [column: string, value: RowExpression | undefined])[];
}

export async function insertRows(action: Action, call: DeltaCall, insert: Insert): Promise<DeltaCommit> {
  const { overwrite, isDynamic, partition = [] } = insert;
  const target = await openDelta(call, {
    name: "WRITE",
    options: { mode: overwrite ? "overwrite" : "append" },
    warnsOfEmptied: overwrite && !insert.isModeStated,
  });
  const state = existingState(target);
  const { columns } = targetSide(state.columns);
  const constants = partition.flatMap(([name, value]) => {
    const column = columnNamed(name, columns);
    if (!state.partitionColumns.some((each) => each.name === column.name))
      throw new VolleyError("SQL_ANALYSIS", `PARTITION names "${name}", which is not a partition column`);
    return value === undefined ? [] : { column, value };
  });
  const given = await BoundQuery.of(insert.rows, action);
  const filled = filledColumns(
    insert,
    given,
    columns,
    constants.map(({ column }) => column),
  );
  const matching = insert.columns === undefined ? "position" : "both";
  const query = await given.derive(async (fragment, builder) => {
    const items = given.columns.map(({ type }, index) => {
      const column = filled[index] as Field;
      return `${assignedValue(`fragment.c${index}`, type, column, matching)} AS ${quoteName(column.name)}`;
    });
    for (const { column, value } of constants)
      items.push(`${await constantSql(value, column, builder)} AS ${quoteName(column.name)}`);
    return `SELECT ${items.join(", ")} FROM ${fragment}`;
  });
  if (!overwrite || isDynamic || constants.length === 0)
    return saveToDelta(query, withDynamicOverwrite(target, isDynamic));

  const selected = new Map<string, string | null>();
  for (const { column, value } of constants) {
    const text = queryNode(
      action,
      {},
      async (builder) => `SELECT ${partitionText(await constantSql(value, column, builder), column.type)} AS text`,
    );
    selected.set(column.name, (await collect(action, text)).rows[0]?.[0] as string | null);
  }
  return saveToDelta(query, { ...target, options: { ...target.options, replaceWhere: Object.fromEntries(selected) } });
}

/** Returns the table's column for each one of the query. */
function filledColumns(
  insert: Insert,
  query: BoundQuery,
  columns: readonly Field[],
  constant: readonly Field[],
): Field[] {
  const names = insert.columns === "byName" ? query.columns.map(({ name }) => name) : insert.columns;
  const filled =
    names?.map((name) => columnNamed(name, columns)) ?? columns.filter((column) => !constant.includes(column));
  const repeated = [...filled, ...constant].find((column, index, all) => all.indexOf(column) < index);
  if (repeated !== undefined) throw new VolleyError("SQL_ANALYSIS", `the column "${repeated.name}" is assigned twice`);
  if (filled.length === query.columns.length) return filled;
  throw new VolleyError(
    "SQL_ANALYSIS",
    `the inserted rows have ${query.columns.length} columns, but need ${filled.length}: ${filled.map(({ name }) => name).join(", ")}`,
  );
}

async function constantSql(value: RowExpression, column: Field, builder: QueryBuilder): Promise<string> {
  const scope = { builder, sides: [], nowMs: Date.now() };
  const sql = await valueSql(value, scope);
  const [type] = await typesOf([sql], scope);
  return assignedValue(sql, type as SqlType, column, "position");
}
