/** What `DeltaTable.refresh` must know of its query: its inputs, its definition, and the keys of the inputs' rows. */

import { VolleyError } from "volley";
import type { DeltaSnapshot, RefreshRecord } from "volley/formats";
import { FUNCTION_PREFIX } from "../analysis/pin-function-filters.js";
import { varies } from "../analysis/varying-expressions.js";
import { quoteName, withoutQuotedParts } from "../base/sql-text.js";
import type { BoundQuery } from "../execution/bound-query.js";
import { hasTrait } from "../expression/footprint.js";
import { wholeFootprint } from "../frame/node.js";
import type { ScanNode } from "../logical/nodes.js";
import { findAll, isExpression } from "../logical/syntax-tree.js";
import { type Key, type KeySource, substitute, traceKey } from "../logical/trace-key.js";
import { unabridged } from "../sources/snapshot-table.js";
import type { Action } from "../sources/table.js";
import { tableSqlType } from "../types/delta-types.js";
import { ROWS } from "./changes.js";
import { rowColumn } from "./files-with-keys.js";

/** The types whose equal values can be told apart, like 0 and -0, or a month and 30 days. */
const INEXACT_TYPES = /\b(FLOAT|DOUBLE|INTERVAL|VARIANT|TIME WITH TIME ZONE)\b/;

export interface RefreshAnalysis extends RefreshRecord {
  /** Why the rows can change without a commit to an input. */
  readonly unversioned: string | undefined;
  readonly callsFunction: boolean;
}

/** A changed row of a dimension changes the keys of those rows of `factTables` that have its value. See `rowColumn`. */
export interface DimensionJoin {
  readonly value: string;
  readonly factTables: readonly { readonly snapshot: DeltaSnapshot; readonly value: string; readonly key: string }[];
}

/** How the key reaches one input. */
export interface InputTrace {
  /** The keys of a row, one for each way in which the query reads it, in the stored type. See `rowColumn`. */
  readonly keys: Set<string>;
  /** The ways in which the query reads it as a dimension. */
  readonly joins: DimensionJoin[];
  /** The names of the columns that the query reads. */
  readonly columns: Set<string>;
  /** The operator that keeps the key from one of the scans. */
  obstacle: string | undefined;
}

export async function describeQuery(
  { analyzer, settings }: Action,
  query: BoundQuery,
  { partitionBy, revision }: { readonly partitionBy: readonly string[]; readonly revision: string | undefined },
): Promise<RefreshAnalysis> {
  const { tables } = query;
  const deltas = [...tables.values()].flatMap(({ delta }) => delta ?? []);
  const inputs = [...new Map(deltas.map((input) => [input.snapshot, input])).values()];
  const tree = await query.syntaxTree();
  const expressions = findAll(tree, isExpression);
  const callsFunction = expressions.some(({ function_name: name }) => name?.startsWith(FUNCTION_PREFIX));
  const varying = expressions.find((node) => varies(node, analyzer.functions.volatile));
  const other = [...tables.values()].find(({ delta }) => delta === undefined);
  let unversioned: string | undefined;
  if (other !== undefined) unversioned = `it reads ${other.label ?? "data"}, which has no versions like a Delta table`;
  else if (varying !== undefined) unversioned = `it uses ${varying.function_name ?? varying.column_names?.[0]}`;
  else if (findAll(tree, (node): node is object => "sample" in node && node.sample !== null).length > 0)
    unversioned = "it takes a random sample";
  else if (callsFunction && revision === undefined)
    unversioned = "it calls a JavaScript function. Pass a revision, and change it whenever the function changes";
  if (unversioned !== undefined) return { inputs, definition: undefined, unversioned, callsFunction };

  const calls = await query.stableDescription(({ delta }) =>
    inputs.findIndex(({ snapshot }) => snapshot === delta?.snapshot),
  );
  const sources = inputs.map(({ snapshot: { log, columns, partitionColumns }, options }) => [
    log.definition.metadata.id,
    JSON.stringify([columns, partitionColumns]),
    options.partitions,
  ]);
  const types = query.columns.map(({ name, type }) => [name, type.sql]);
  const definition = unabridged([calls, types, settings.timeZone, partitionBy, revision, sources]);
  return { inputs, definition, unversioned, callsFunction };
}

/** An expression over the rows of an input. */
interface RowExpression {
  readonly sql: string;
  readonly type: string;
}

/**
 * Traces the column at `index`, which the table stores as `type`. Without `by`, it finds only the columns that are read. An
 * input that the plan does not scan has no entry.
 */
export async function traceInputs(action: Action, query: BoundQuery, by: { index: number; type: string } | undefined) {
  const { tables } = query;
  // Plans do not show the collation of a column, under which different strings are equal.
  const hasCollation = hasTrait(wholeFootprint(query.frame), "collation");
  const snapshotOf = (scan: ScanNode) => tables.get(scan.table)?.delta?.snapshot as DeltaSnapshot;
  const bind = (scan: ScanNode, key: Key) => bindToRows(action, snapshotOf(scan), scan, key);
  const stored = (key: RowExpression) => (key.type === by?.type ? key.sql : `CAST(${key.sql} AS ${by?.type})`);
  /** Returns the obstacle, if there is one. */
  const addPath = async (trace: InputTrace, scan: ScanNode, found: Key, origins: readonly KeySource[] | undefined) => {
    const own = await bind(scan, found);
    if (typeof own === "string") return own;
    if (origins === undefined) {
      trace.keys.add(stored(own));
      return undefined;
    }
    const factTables = [];
    for (const origin of origins) {
      const key = await bind(origin.scan, origin.key);
      const value = await bind(origin.scan, origin.value);
      if (typeof key === "string") return key;
      if (typeof value === "string") return value;
      if (value.type !== own.type) return "a join of values of different types";
      factTables.push({ snapshot: snapshotOf(origin.scan), key: stored(key), value: value.sql });
    }
    trace.joins.push({ value: own.sql, factTables });
    return undefined;
  };
  const snapshotToTrace = new Map<DeltaSnapshot, InputTrace>();
  for (const [scan, found, origins] of traceKey(await query.optimizedPlan(), by?.index ?? 0)) {
    const snapshot = snapshotOf(scan);
    const trace = snapshotToTrace.get(snapshot) ?? {
      keys: new Set(),
      joins: [],
      columns: new Set(),
      obstacle: undefined,
    };
    snapshotToTrace.set(snapshot, trace);
    for (const { index } of scan.bindings) trace.columns.add(snapshot.columns[index]!.name);
    if (by === undefined) trace.obstacle = "a refresh without by";
    else if (typeof found === "string") trace.obstacle ??= found;
    else trace.obstacle ??= hasCollation ? "a collation" : await addPath(trace, scan, found, origins);
  }
  return snapshotToTrace;
}

/** Returns the key in terms of the table's columns, or why it cannot be used. */
async function bindToRows(
  action: Action,
  snapshot: DeltaSnapshot,
  scan: ScanNode,
  found: Key,
): Promise<RowExpression | string> {
  const aliasToName = new Map(scan.bindings.map(({ name, index }) => [name, snapshot.columns[index]!.name]));
  const key = substitute(found, (alias) => rowColumn(aliasToName.get(alias) ?? alias));
  const [type, ...compared] = (await typesOf(action, snapshot, key)) ?? [];
  if (type === undefined) return "an expression that cannot be evaluated on its own";
  if (compared.some((each) => INEXACT_TYPES.test(withoutQuotedParts(each))))
    return "a comparison of floating-point numbers, intervals or variants";
  return { sql: key.sql, type };
}

/** Returns the type of the key and of each compared value, or undefined if they do not bind. */
async function typesOf({ analyzer }: Action, { columns }: DeltaSnapshot, { sql, compared }: Key) {
  const nulls = columns.map(({ name, type }) => `CAST(NULL AS ${tableSqlType(type).sql}) AS ${quoteName(name)}`);
  try {
    const text = `SELECT ${[`TRY(${sql})`, ...compared].join(", ")} FROM (SELECT ${nulls.join(", ")}) AS ${ROWS}`;
    return (await analyzer.columnsOf(text)).map(({ type }) => type.sql);
  } catch (error) {
    if (VolleyError.is(error, "SQL_ANALYSIS") || VolleyError.is(error, "SQL_PARSE")) return undefined;
    throw error;
  }
}
