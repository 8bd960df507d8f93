/**
 * Deletes and compacts by copy on write, as merge.ts merges. One query finds the files that have a match, skipping others by their
 * statistics, and a second one rewrites those. Values stay in DuckDB, so they keep all digits.
 */

import { type DeltaCommit, type RDD, VolleyError } from "volley";
import {
  commitDelta,
  type DataFile,
  type DeltaPlan,
  type DeltaSnapshot,
  type ReplacedFiles,
  type TableField,
  unpackFiles,
} from "volley/formats";
import type { InputListing } from "volley/internal";
import { quoteName } from "../base/sql-text.js";
import { BoundQuery } from "../execution/bound-query.js";
import type { QueryBuilder, QueryNode } from "../execution/query-builder.js";
import { withPlainNames } from "../frame/merge.js";
import { snapshotTable } from "../sources/delta-table.js";
import type { NarrowedSnapshot } from "../sources/snapshot-table.js";
import type { Action, Table } from "../sources/table.js";
import { FILTER_RESULT } from "../spark/text/clauses.js";
import { tableSqlType } from "../types/delta-types.js";
import { writeFiles } from "./save.js";

/** The index of a row's file in `NumberedFiles.files`. */
export const FILE = "_volley_file";
/** Whether a row of an upsert deletes its key, or whether a row of the table is deleted. */
export const DELETES = FILTER_RESULT;
/** The name by which conditions read their rows. */
export const ROWS = "_volley_rows";

/** `optimize` merges files up to this size. */
const COMPACTED_BYTES = 128 * 2 ** 20;
/** An upsert, a delete or a refresh searches at most this many times, so that it does not compete with another writer for ever. */
const ATTEMPTS_MAX = 10;

/** One change in progress. */
export interface Change {
  readonly action: Action;
  readonly plan: DeltaPlan;
  readonly snapshot: DeltaSnapshot & NarrowedSnapshot;
}

/** A condition of the user's, translated from Spark's SQL. */
export interface RowFilter {
  readonly sql: string;
  /** Returns the definition of a query that contains `sql`. It can read the session's views, and `rows` under the given name. */
  queryOf(text: string, name: string, rows: QueryNode): QueryNode;
}

/** Makes further attempts after TABLE_CONFLICT, while `mayRepeat` allows them. */
export async function repeatOnConflict<R>(
  attempt: (lastConflict: VolleyError | undefined) => Promise<R>,
  mayRepeat: () => boolean,
): Promise<R> {
  let conflict: VolleyError | undefined;
  for (let count = 1; ; count++) {
    try {
      return await attempt(conflict);
    } catch (error) {
      if (!VolleyError.is(error, "TABLE_CONFLICT") || error === conflict || count === ATTEMPTS_MAX || !mayRepeat())
        throw error;
      conflict = error;
    }
  }
}

/** It calls `onVarying` if the condition may have another result when it is evaluated again. */
export async function deleteRows(
  change: Change,
  filter: RowFilter,
  alias: string,
  onVarying: () => void,
): Promise<DeltaCommit> {
  const { action, plan } = change;
  const { sql, queryOf } = filter;
  const numbered = numberedFiles(change);
  // As an operand of AND, the condition is refused if it is a number.
  const matching = (select: string, rest = "") =>
    queryOf(
      `SELECT ${select} FROM ${ROWS} AS ${quoteName(alias)} WHERE (${sql}) AND TRUE ${rest}`,
      ROWS,
      numbered.node,
    );
  const { matches, listings } = await findFiles(action, numbered, matching(`${FILE}, count(*)`, "GROUP BY 1"));
  if (matches.size > 0 && (await (await BoundQuery.of(matching(FILE), action)).mayVary())) {
    onVarying();
    return deleteMarkedRows(change, filter, alias, { matches, listings });
  }
  const replaced = { files: [...matches.keys()], listings };
  // A file whose rows all match, as in a deleted partition, is only removed.
  const files = [...matches].flatMap(([file, count]) => (count === file.rowCount ? [] : file));
  if (files.length === 0) return commitDelta(plan, replaced);
  const kept = keptRows(plan, "*", `${ROWS} AS ${quoteName(alias)}`, sql);
  // Once a commit has change files, readers take all changes from those.
  const read = plan.layout.changeType === undefined ? files : replaced.files;
  return rewrite(change, replaced, queryOf(kept, ROWS, filesNode(change, read)));
}

/** Returns the query of the rows that a delete writes. Under a change feed, those include the deleted ones, marked as such. */
function keptRows({ layout: { changeType } }: DeltaPlan, items: string, from: string, deletes: string): string {
  if (changeType === undefined)
    return `SELECT ${items} FROM ${from} WHERE CASE WHEN (${deletes}) THEN FALSE ELSE TRUE END`;
  return `SELECT ${items}, CASE WHEN (${deletes}) THEN 'delete' END AS ${quoteName(changeType.name)} FROM ${from}`;
}

/**
 * Deletes by a condition whose result may vary, such as one that keeps any one row of each key. Mixing two of its results
 * could delete all rows of a key, so the rows are stored with one result, which decides both the files and the rows.
 */
async function deleteMarkedRows(change: Change, { sql, queryOf }: RowFilter, alias: string, search: FoundFiles) {
  const { action, plan, snapshot } = change;
  const mark = async (files: DeltaSnapshot["files"]) => {
    const numbered = numberedFiles({ ...change, snapshot: { ...snapshot, files } });
    const text = `SELECT *, CASE WHEN (${sql}) THEN TRUE ELSE FALSE END AS ${DELETES} FROM ${ROWS} AS ${quoteName(alias)}`;
    const query = await BoundQuery.of(queryOf(text, ROWS, numbered.node), action);
    const table = await query.store(query.columns.map((column, index) => ({ ...column, sql: `fragment.c${index}` })));
    const marked = tableNode(action, async () => table);
    const counts = queryNode(
      action,
      { marked },
      () => `SELECT ${FILE}, count(*) FROM marked WHERE ${DELETES} GROUP BY 1`,
    );
    return { files: numbered.files, marked, ...(await findFiles(action, numbered, counts)) };
  };
  // Most such conditions do not really vary, and then only the files that the search has found need to be stored.
  const first = await mark([...search.matches.keys()]);
  const isSame = [...search.matches].every(([file, count]) => first.matches.get(file) === count);
  const { files, marked, matches, listings } = isSame
    ? { ...first, listings: search.listings }
    : await mark(snapshot.files);
  const replaced = { files: [...matches.keys()], listings };
  if (matches.size === 0) return commitDelta(plan, replaced);
  const numbers = files.flatMap((file, index) => (matches.has(file) ? index : []));
  const inFiles = `(SELECT * FROM marked WHERE ${FILE} IN (${numbers.join(", ")}))`;
  const kept = keptRows(plan, `* EXCLUDE (${FILE}, ${DELETES})`, inFiles, DELETES);
  return rewrite(
    change,
    replaced,
    queryNode(action, { marked }, () => kept),
  );
}

export async function compactFiles(change: Change, isChosen = (_: DataFile) => true): Promise<DeltaCommit> {
  const { action, plan, snapshot } = change;
  const partitionToGroups = new Map<string, { files: DataFile[]; bytes: number }[]>();
  for (const file of unpackFiles(snapshot.files, isChosen)) {
    if (file.size >= COMPACTED_BYTES && file.deletionVector === undefined) continue;
    const key = JSON.stringify(file.partitionValues);
    const groups = partitionToGroups.get(key) ?? [];
    partitionToGroups.set(key, groups);
    const group = groups.find(({ bytes }) => bytes + file.size <= COMPACTED_BYTES) ?? { files: [], bytes: 0 };
    if (group.files.push(file) === 1) groups.push(group);
    group.bytes += file.size;
  }
  const groups = [...partitionToGroups.values()]
    .flat()
    .flatMap(({ files }) => (files.length > 1 || files[0]!.deletionVector !== undefined ? [files] : []));
  if (groups.length === 0) return commitDelta(plan);
  const files = groups.flat();
  const opened = await snapshot.open(files);
  const fileToOpened = new Map(files.map((file, index) => [file, opened[index]!]));
  const openGroups = groups.map((group) => group.map((file) => fileToOpened.get(file)!));
  const node = tableNode(action, () =>
    snapshotTable({ ...snapshot, files: opened, open: async (some) => some }, action, openGroups),
  );
  return rewrite(change, { files, listings: [] }, node, "each task merges one group of files");
}

interface NumberedFiles {
  /** The table with the further column FILE. */
  readonly node: QueryNode;
  /** The files that its scans have not skipped so far. */
  readonly files: readonly DataFile[];
}

export function numberedFiles({ action, snapshot }: Change): NumberedFiles {
  const column: TableField = { name: FILE, physicalName: FILE, type: { kind: "primitive", name: "integer" } };
  const numbered: DataFile[] = [];
  const pathToIndex = new Map<string, number>();
  const numberOf = (file: DataFile) => {
    if (!pathToIndex.has(file.path)) pathToIndex.set(file.path, numbered.push(file) - 1);
    return String(pathToIndex.get(file.path));
  };
  const open: DeltaSnapshot["open"] = async (files) =>
    (await snapshot.open(files)).map((file, at) => ({
      ...file,
      partitionValues: [...(file.partitionValues ?? []), [FILE, numberOf(files[at]!)] as const],
    }));
  const columns = [...snapshot.columns, column];
  const node = tableNode(action, () =>
    snapshotTable({ ...snapshot, open, columns, partitionColumns: [...snapshot.partitionColumns, FILE] }, action),
  );
  return { node, files: numbered };
}

interface FoundFiles {
  /** The number of matching rows of each file that has any. */
  readonly matches: ReadonlyMap<DataFile, number>;
  readonly listings: readonly InputListing[];
}

/** Runs a query for FILE and the number of its matching rows. */
export async function findFiles(action: Action, { files }: NumberedFiles, search: QueryNode): Promise<FoundFiles> {
  const { rows, listings } = await collect(action, search);
  const counts = (rows as [number, number][]).sort(([a], [b]) => a - b);
  return { matches: new Map(counts.map(([index, count]) => [files[index]!, count])), listings };
}

/** Writes a query that has the table's columns in order, followed by the plan's `changeType` if it has one, and commits. */
export async function rewrite(
  { action, plan, snapshot }: Change,
  replaced: ReplacedFiles,
  rows: QueryNode | BoundQuery,
  reason?: string,
) {
  const columns = [...snapshot.columns, plan.layout.changeType ?? []].flat();
  const valueOf = ({ name, type }: TableField) =>
    `CAST(fragment.c${columns.findIndex((column) => column.name === name)} AS ${tableSqlType(type).sql})`;
  return writeFiles(
    rows instanceof BoundQuery ? rows : await BoundQuery.of(rows, action),
    plan,
    valueOf,
    reason,
    replaced,
  );
}

export async function collect(
  action: Action,
  node: QueryNode,
): Promise<{ rows: unknown[][]; listings: InputListing[] }> {
  const query = await BoundQuery.of(node, action);
  const rows = await query.rows(false, (rdd: RDD<Record<string, unknown>>) => rdd.collect({ signal: action.signal }));
  return { rows: rows.map((row) => query.columns.map(({ name }) => row[name])), listings: query.listings() };
}

export async function countRows(action: Action, counted: QueryNode): Promise<number> {
  const { rows } = await collect(
    action,
    queryNode(action, { counted }, () => "SELECT count(*) FROM counted"),
  );
  return Number(rows[0]?.[0]);
}

/** Returns the rows in some of the table's files. */
export function filesNode({ action, snapshot }: Change, files: DeltaSnapshot["files"]): QueryNode {
  return tableNode(action, () => snapshotTable({ ...snapshot, files }, action));
}

export function tableNode({ site }: Action, table: () => Promise<Table>): QueryNode {
  return { site, build: async (builder) => builder.table(await table()) };
}

export function queryNode(
  { site }: Action,
  inputs: Record<string, QueryNode>,
  text: (builder: QueryBuilder) => string | Promise<string>,
): QueryNode {
  return {
    site,
    async build(builder) {
      const tables = [];
      for (const [name, node] of Object.entries(inputs))
        tables.push({ name, frame: withPlainNames(await builder.resolve(node)) });
      return builder.text(tables, await text(builder));
    },
  };
}
