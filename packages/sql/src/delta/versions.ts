/** Reduces the rows of an upsert to one for each key, which has the effect of applying them one by one. */

import { type TableField, upsertParts } from "volley/formats";
import { quoteName } from "../base/sql-text.js";
import { BoundQuery } from "../execution/bound-query.js";
import type { QueryNode } from "../execution/query-builder.js";
import type { Action } from "../sources/table.js";
import { collect, DELETES, queryNode, tableNode } from "./changes.js";
import { assembled, partValues } from "./given-parts.js";

/** One character for each of `upsertParts`, which is "1" if a row of an upsert sets it. */
export const GIVEN = "_volley_given";
/** Increases in the order in which the rows are given. */
export const POSITION = "_volley_position";

interface Versions {
  readonly columns: readonly TableField[];
  readonly keys: readonly TableField[];
  readonly sequence: TableField | undefined;
  /** Whether the rows are applied in the order of POSITION, instead of that of `sequence`. None of them deletes then. */
  readonly isOrdered: boolean;
}

export function hasPart(index: number): string {
  return `substring(${GIVEN}, ${index + 1}, 1) = '1'`;
}

/** Names the sequence value of the row that a merged part comes from. The stored row may be newer than that one alone. */
export function since(index: number): string {
  return `_volley_since_${index}`;
}

/** A key remains repeated if the result depends on the order of rows that tie. A change that was delivered twice counts once. */
export async function mergeVersions(action: Action, given: QueryNode, versions: Versions) {
  const { keys, sequence, isOrdered } = versions;
  const partial = queryNode(
    action,
    { given },
    () => `SELECT 1 FROM given WHERE NOT ${DELETES} AND contains(${GIVEN}, '0') LIMIT 1`,
  );
  const isPartial = (await collect(action, partial)).rows.length > 0;
  const ofKey = `PARTITION BY ${keys.map(({ name }) => quoteName(name)).join(", ")}`;
  const value = sequence && quoteName(sequence.name);
  const order = isOrdered || value === undefined ? POSITION : value;
  // In a later batch, a row that is older than the stored one would be ignored.
  const isCurrent = `QUALIFY ${value} = max(${value}) OVER (${ofKey} ORDER BY ${POSITION})`;
  const rows = isOrdered && value !== undefined ? `(SELECT * FROM given ${isCurrent})` : "given";
  const text = isPartial
    ? mergedColumns(versions, rows, ofKey, order)
    : `SELECT DISTINCT * FROM ${rows} QUALIFY ${order} = max(${order}) OVER (${ofKey})`;
  const query = await BoundQuery.of(
    queryNode(action, { given }, () => text),
    action,
  );
  const merged = await query.store(query.columns.map((column, index) => ({ ...column, sql: `fragment.c${index}` })));
  return { node: tableNode(action, async () => merged), hasSince: isPartial && sequence !== undefined };
}

/** Takes each part from the last row that sets it. A deletion sets all parts, to null. */
function mergedColumns({ columns, keys, sequence }: Versions, rows: string, ofKey: string, order: string): string {
  const parts = upsertParts(columns);
  const sets = (index: number) => `(${DELETES} OR ${hasPart(index)})`;
  const isLast = parts.map(
    (_, index) => `${sets(index)} AND ${order} = max(CASE WHEN ${sets(index)} THEN ${order} END) OVER (${ofKey})`,
  );
  const deciding = `SELECT DISTINCT * FROM ${rows} QUALIFY ${isLast.join(" OR ")}`;
  const own = columns.map((column) => {
    const name = quoteName(column.name);
    return keys.includes(column) || column === sequence ? name : `CASE WHEN NOT ${DELETES} THEN ${name} END`;
  });
  const setters = partValues(parts, (index) => own[index] as string).map((value, index) => {
    const setter = `struct_pack(v := ${value}, s := ${sequence === undefined ? POSITION : quoteName(sequence.name)})`;
    return `last_value(CASE WHEN ${sets(index)} THEN ${setter} END IGNORE NULLS) OVER (${ofKey} ORDER BY ${order}) AS _volley_${index}`;
  });
  const isKept = `${order} = max(${order}) OVER (${ofKey}) OR count(*) OVER (${ofKey}, ${order}) > 1`;
  const lastValue = (index: number) => `struct_extract(_volley_${index}, 'v')`;
  const values = columns.map(({ name }, index) => `${assembled(parts, index, lastValue)} AS ${quoteName(name)}`);
  const sinces = parts.map((_, index) => `struct_extract(_volley_${index}, 's') AS ${since(index)}`);
  const flags = parts.map((_, index) => `CASE WHEN _volley_${index} IS NULL THEN '0' ELSE '1' END`);
  return `SELECT ${[...values, ...sinces].join(", ")}, concat(${flags.join(", ")}) AS ${GIVEN}, ${DELETES}
    FROM (SELECT ${setters.join(", ")}, ${DELETES} FROM (${deciding}) QUALIFY ${isKept})`;
}
