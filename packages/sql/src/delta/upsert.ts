/** Upserts into a Delta table. The given rows are checked and stored, and then merged with three fixed clauses. */

import { type DeltaCommit, RDD, StorageLevel, VolleyError } from "volley";
import { postEvent } from "volley/extend";
import {
  commitDelta,
  type DeltaPlan,
  type DeltaTarget,
  type EncodedUpsert,
  encodeUpsert,
  planTable,
  refuseRoundedDeltaRows,
  type TableField,
  upsertParts,
} from "volley/formats";
import { quoteName } from "../base/sql-text.js";
import { BoundQuery } from "../execution/bound-query.js";
import type { QueryBuilder, QueryNode } from "../execution/query-builder.js";
import { isSameName } from "../execution/saved-columns.js";
import { literal } from "../expression/node.js";
import { itemsOf } from "../frame/columns.js";
import { project } from "../frame/merge.js";
import { findAll, isExpression } from "../logical/syntax-tree.js";
import { piecesTable } from "../sources/pieces-table.js";
import type { Action } from "../sources/table.js";
import type { Piece } from "../task/pieces.js";
import { deltaFieldsOf, tableSqlType } from "../types/delta-types.js";
import { containsType, isFloat, scalarType } from "../types/sql-type.js";
import { type Change, collect, DELETES, queryNode, ROWS, type RowFilter, tableNode } from "./changes.js";
import { summarizeKeys } from "./given-keys.js";
import { assembled, flagsOfQuery, partValues } from "./given-parts.js";
import { commitMerge, type MergeJoin } from "./merge.js";
import { MATCHED } from "./merge-clauses.js";
import { type Side, sideColumn, sideItems, targetSide } from "./row-expressions.js";
import { convertedColumn } from "./save.js";
import { nullOf } from "./values.js";
import { GIVEN, hasPart, mergeVersions, POSITION, since } from "./versions.js";

/** The planner only needs a rough size for rows that have not been computed. */
const ASSUMED_ROWS_PER_PARTITION = 100_000;

export interface Upsert {
  readonly key: readonly string[];
  readonly deleteWhere: RowFilter | undefined;
  readonly sequenceBy: string | undefined;
  /** Whether the rows of a key are applied in the order in which they are given, as in a stream. */
  readonly isOrdered?: boolean | undefined;
}

/** The given rows in the table's types, with the columns GIVEN and DELETES, and one row for each key. */
interface Source {
  readonly node: QueryNode;
  readonly keys: readonly TableField[];
  readonly sequence: TableField | undefined;
  /** Whether the rows also have the columns that `since` names. */
  readonly hasSince: boolean;
  /** See `summarizeKeys`. */
  readonly inRange: (builder: QueryBuilder) => string;
}

export async function upsertRows(
  action: Action,
  upsert: Upsert,
  target: DeltaTarget,
  rows: RDD<unknown> | QueryNode,
): Promise<DeltaCommit> {
  const { call, state, options } = target;
  const otherNames = await findOtherNames(action, target, upsert);
  if (state === undefined && otherNames.length > 0) {
    const message = `upsert creates ${call.path} without a column for ${otherNames.join(", ")}, which deleteWhere uses. To store such a field, create the table with a save`;
    postEvent(action.context, { kind: "warning", code: "SCHEMA_GUESSED", message });
  }
  if (!(rows instanceof RDD)) {
    const query = await bindRows(action, upsert, rows);
    const fields = query
      .withBigintSums()
      .columns.filter(({ name }) => ![DELETES, ...otherNames].includes(name.toLowerCase()));
    return upsertQuery(action, upsert, planTable(target, deltaFieldsOf(fields)), query);
  }
  // Finding types takes a pass over the rows, which must not run the user's functions twice.
  const isCached = state === undefined || options.mergeSchema === true || otherNames.length > 0;
  const rdd = isCached
    ? call.site.attribute(() => rows.filter(() => true).persist(StorageLevel.MEMORY_AND_DISK))
    : rows;
  try {
    const required = [...upsert.key, upsert.sequenceBy ?? []].flat();
    return await upsertEncoded(action, upsert, await encodeUpsert(target, rdd, { required, otherNames }));
  } finally {
    // It fails only if the context has stopped, which has released the blocks.
    if (isCached) await Promise.allSettled([rdd.unpersist()]);
  }
}

export async function upsertEncoded(action: Action, upsert: Upsert, rows: EncodedUpsert): Promise<DeltaCommit> {
  return upsertQuery(action, upsert, rows.plan, await bindRows(action, upsert, encodedRows(action, rows)), rows.files);
}

function bindRows(action: Action, { deleteWhere }: Upsert, rows: QueryNode): Promise<BoundQuery> {
  const text = `SELECT *, CASE WHEN (${deleteWhere?.sql ?? "FALSE"}) THEN TRUE ELSE FALSE END AS ${DELETES} FROM ${ROWS}`;
  const marked = deleteWhere?.queryOf(text, ROWS, rows) ?? {
    ...queryNode(action, { [ROWS]: rows }, () => text),
    inputs: () => [rows],
  };
  return BoundQuery.of(marked, action);
}

/** `rdd` is the RDD that the query reads, unless the rows were given as a DataFrame. */
async function upsertQuery(
  action: Action,
  upsert: Upsert,
  first: DeltaPlan,
  query: BoundQuery,
  rdd?: RDD<unknown>,
): Promise<DeltaCommit> {
  const { columns } = first.definition;
  const source = await storeSource(action, query, columns, upsert);
  if (source === undefined) return commitDelta(first);
  for (const rows of rdd === undefined
    ? query.tables.values().flatMap(({ origin }) => (origin ? [origin] : []))
    : [rdd])
    await refuseRoundedDeltaRows(rows, first, upsert.key);
  const shapeOf = (some: readonly TableField[]) =>
    JSON.stringify(some, ["name", "type", "kind", "fields", "element", "key", "value", "precision", "scale", "isJson"]);
  const replan = (target: DeltaTarget, conflict: VolleyError) => {
    const plan = planTable(target, target.state === undefined || target.options.mergeSchema === true ? columns : []);
    // The stored rows fit only the columns that they were converted to.
    if (shapeOf(plan.definition.columns) !== shapeOf(columns)) throw conflict;
    return plan;
  };
  return commitMerge(action, query, first, replan, (change) => upsertJoin(change, source));
}

/** Returns the names, in lower case, that `deleteWhere` uses and that neither are nor must become columns. */
async function findOtherNames({ analyzer }: Action, { state }: DeltaTarget, upsert: Upsert): Promise<string[]> {
  const { deleteWhere, key, sequenceBy = [] } = upsert;
  if (deleteWhere === undefined) return [];
  const tree = await analyzer.parse(`SELECT (${deleteWhere.sql})`);
  const names = findAll(tree, isExpression).flatMap(({ column_names: [name] = [] }) => name?.toLowerCase() ?? []);
  const columns = [...(state?.columns ?? []).map(({ name }) => name), ...key, sequenceBy].flat();
  return [...new Set(names)].filter((name) => !columns.some((column) => isSameName(column, name)));
}

/** Returns the rows of an RDD. */
function encodedRows(action: Action, { plan, files, others, absent }: EncodedUpsert): QueryNode {
  const fields = [...plan.definition.columns, ...others].map(({ name, type }) => ({ name, type: tableSqlType(type) }));
  const columns = [
    ...fields,
    { name: GIVEN, type: scalarType("VARCHAR") },
    { name: POSITION, type: scalarType("BIGINT") },
  ];
  return {
    site: action.site,
    async build(builder) {
      const given = files as RDD<Piece>;
      const count = await action.site.attribute(() => given.getNumPartitions({ signal: action.signal }));
      const [rdd, partitions] = count === 0 ? [action.context.parallelize<Piece>([], 1), 1] : [given, count];
      const rows = partitions * ASSUMED_ROWS_PER_PARTITION;
      const size = { rows, bytes: rows * columns.length };
      const table = await builder.table(
        piecesTable({ label: "rows", rdd, partitions, columns, ...size, distributedFor: "it reads an RDD" }),
      );
      return project(table, [...itemsOf(table), ...absent.map((name) => ({ name, value: literal("NULL") }))]);
    },
  };
}

function upsertJoin({ action, snapshot }: Change, { node, keys, sequence, hasSince, inRange }: Source): MergeJoin {
  const target = targetSide(snapshot.columns);
  const source: Side = { ...target, role: "source" };
  const { columns } = target;
  const given = ({ name }: { name: string }) => sideColumn("source", name);
  const existing = ({ name }: { name: string }) => sideColumn("target", name);
  const isCurrent = (value: string) => (sequence ? `coalesce(${value} >= ${existing(sequence)}, TRUE)` : "TRUE");
  const wins = sequence ? isCurrent(given(sequence)) : "TRUE";
  const isGiven = (index: number) => `${hasPart(index)} AND ${hasSince ? isCurrent(since(index)) : "TRUE"}`;
  const parts = upsertParts(snapshot.columns);
  const newParts = partValues(parts, (index) => given(columns[index]!));
  const oldParts = partValues(parts, (index) => existing(columns[index]!));
  const latest = (index: number) => `CASE WHEN ${isGiven(index)} THEN ${newParts[index]} ELSE ${oldParts[index]} END`;
  const updates = columns.map((column, index) => [column, assembled(parts, index, latest)] as const);
  const differences = updates.map(([column, value]) => {
    // Only their text tells -0 from 0.
    const cast = containsType(column.type, isFloat) ? "::VARCHAR" : "";
    return `(${value})${cast} IS DISTINCT FROM ${existing(column)}${cast}`;
  });
  const items = [sideItems(source), GIVEN, DELETES, ...(hasSince ? parts.map((_, index) => since(index)) : [])];
  return {
    given: queryNode(action, { stored: node }, () => `SELECT ${items.join(", ")}, TRUE AS ${MATCHED} FROM stored`),
    target,
    scope: { sides: [target, source], nowMs: Date.now() },
    on: keys.map((key) => `${existing(key)} = ${given(key)}`).join(" AND "),
    clauses: [
      { when: "matched", condition: `${wins} AND ${DELETES}`, effect: "delete" },
      { when: "matched", condition: wins, effect: new Map(updates) },
      { when: "notMatched", condition: `NOT ${DELETES}`, effect: new Map(columns.map((each) => [each, given(each)])) },
    ],
    keys: { columns: keys, values: node, inRange },
    differs: [DELETES, ...differences].join(" OR "),
  };
}

/** Computes the rows of an upsert once, so that every later query sees the same ones. Returns undefined if there are none. */
async function storeSource(
  action: Action,
  query: BoundQuery,
  columns: readonly TableField[],
  { key, sequenceBy, isOrdered = false }: Upsert,
): Promise<Source | undefined> {
  const columnOf = (role: string, name: string) => {
    const column = columns.find((each) => isSameName(each.name, name));
    const known = columns.map((each) => each.name).join(", ");
    if (column === undefined)
      throw new VolleyError("INVALID_ARGUMENT", `upsert: ${role} "${name}" is not a column. The table has ${known}`);
    if (convertedColumn(query, column) === undefined)
      throw new VolleyError("INVALID_DATA", `upsert: the rows lack ${role} "${column.name}"`);
    return column;
  };
  const keys = [...new Set(key.map((name) => columnOf("the key", name)))];
  const sequence = sequenceBy === undefined ? undefined : columnOf("sequenceBy", sequenceBy);

  const values = columns.map((column) => convertedColumn(query, column));
  const givenAt = query.columns.findIndex(({ name }) => name === GIVEN);
  const parts = upsertParts(columns);
  const converted = partValues(parts, (index) => values[index] ?? "NULL");
  const given = givenAt < 0 ? flagsOfQuery(parts, query.columns, converted) : `fragment.c${givenAt}`;
  const stored = await query.store([
    ...columns.map(({ name, type }, index) => ({ name, type: tableSqlType(type), sql: values[index] ?? nullOf(type) })),
    { name: GIVEN, type: scalarType("VARCHAR"), sql: given },
    ...(isOrdered ? [{ name: POSITION, type: scalarType("BIGINT"), sql: `fragment.c${givenAt + 1}` }] : []),
    { name: DELETES, type: scalarType("BOOLEAN"), sql: `fragment.c${query.columns.length - 1}` },
  ]);
  if (stored.estimatedRows === 0) return undefined;
  const all = tableNode(action, async () => stored);
  if (sequence !== undefined) await requireSequence(action, all, sequence);
  const { hasNull, repeated, inRange } = await summarizeKeys(action, all, keys);
  const keyNames = keys.map(({ name }) => name).join(", ");
  if (hasNull)
    throw new VolleyError(
      "INVALID_DATA",
      `upsert: a row has a null key (${keyNames}), which matches no row of the table`,
    );
  if (repeated === undefined) return { node: all, keys, sequence, hasSince: false, inRange };
  const repetition = (value: string, advice: string) =>
    new VolleyError(
      "INVALID_DATA",
      `upsert: the key (${keyNames}) is repeated: several rows have (${value.slice(0, 200)}). ${advice}`,
    );
  if (sequence === undefined && !isOrdered)
    throw repetition(repeated, "Keep one row for each key, or name a column that orders them with sequenceBy");
  const merged = await mergeVersions(action, all, { columns, keys, sequence, isOrdered });
  const tied = isOrdered ? undefined : (await summarizeKeys(action, merged.node, keys)).repeated;
  if (tied !== undefined) throw repetition(tied, "They differ, but have the same value for sequenceBy");
  return { ...merged, keys, sequence, inRange };
}

async function requireSequence(action: Action, given: QueryNode, sequence: TableField): Promise<void> {
  const order = quoteName(sequence.name);
  // NaN is greater than every number, so no later change of its key would count.
  const isNan = isFloat(tableSqlType(sequence.type)) ? `isnan(${order})` : "FALSE";
  const nulls = queryNode(action, { given }, () => `SELECT 1 FROM given WHERE ${order} IS NULL OR ${isNan} LIMIT 1`);
  if ((await collect(action, nulls)).rows.length > 0)
    throw new VolleyError(
      "INVALID_DATA",
      `upsert: a row has no value, or NaN, for "${sequence.name}", which sequenceBy names`,
    );
}
