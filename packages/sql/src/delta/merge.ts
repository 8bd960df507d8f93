/**
 * Merges a query into a Delta table, also for an upsert. The source is stored once. One join then counts the rows of each
 * file to which each clause applies, and another rewrites the files that have any. See MERGE in Delta Lake for Spark.
 */

import { type DeltaCommit, VolleyError } from "volley";
import {
  currentVersion,
  type DataFile,
  type DeltaCall,
  type DeltaPlan,
  type DeltaTarget,
  existingState,
  openDelta,
  plannedSnapshot,
  planTable,
  readsOfTable,
  similarColumn,
  type TableField,
} from "volley/formats";
import type { InputListing } from "volley/internal";
import { BoundQuery } from "../execution/bound-query.js";
import type { QueryBuilder, QueryNode } from "../execution/query-builder.js";
import { isSameName } from "../execution/saved-columns.js";
import type { Action } from "../sources/table.js";
import { deltaFieldsOf } from "../types/delta-types.js";
import { scalarType } from "../types/sql-type.js";
import {
  type Change,
  collect,
  countRows,
  FILE,
  filesNode,
  numberedFiles,
  queryNode,
  repeatOnConflict,
  rewrite,
  tableNode,
} from "./changes.js";
import { keyFilter, summarizeKeys } from "./given-keys.js";
import {
  applyClauses,
  assignedName,
  type Clause,
  changeFeedOf,
  chosenClause,
  MATCHED,
  type MergeClause,
  testSql,
} from "./merge-clauses.js";
import { mergeKeys } from "./merge-keys.js";
import {
  type ChangeContext,
  type Qualifiers,
  type RowExpression,
  type Side,
  sideItems,
  targetSide,
} from "./row-expressions.js";

/**
 * The version after a merge, and its numbers of rows.
 *
 * @experimental
 */
export interface MergeResult extends DeltaCommit {
  /** The number of new rows. */
  readonly inserted: number;
  /** The number of rows to which an update applied, even if their values stayed the same. */
  readonly updated: number;
  /** The number of removed rows. */
  readonly deleted: number;
}

/** @internal */
export interface Merge {
  readonly source: QueryNode;
  /** Without them, the qualifiers are those that `DataFrame.alias` has given to the columns. */
  readonly sourceQualifiers?: Qualifiers;
  readonly targetQualifiers: Qualifiers;
  readonly on: RowExpression;
  readonly clauses: readonly MergeClause[];
  readonly evolvesSchema: boolean;
}

/**
 * How a stored source changes one version of the table.
 *
 * @internal
 */
export interface MergeJoin {
  /** The source, with MATCHED and the names of `sideColumn`. */
  readonly given: QueryNode;
  /** It includes the columns that the merge adds. */
  readonly target: Side;
  readonly scope: Omit<ChangeContext, "builder">;
  readonly on: RowExpression | string;
  readonly clauses: readonly Clause[];
  /** The columns that equal those of `values` in every match, by which files are skipped. See `summarizeKeys`. */
  readonly keys: { columns: readonly TableField[]; values: QueryNode; inRange?(builder: QueryBuilder): string };
  /** A file is rewritten only for the rows that also pass this condition. */
  readonly differs?: string;
  /** It is called before anything is written. */
  onFound?(found: Search): Promise<void>;
}

type Attempt = Change & MergeJoin;

interface Search {
  readonly matchedFiles: readonly DataFile[];
  readonly changedFiles: readonly DataFile[];
  /** The number of pairs of rows that match. */
  readonly pairs: number;
  readonly updated: number;
  readonly deleted: number;
  readonly listings: readonly InputListing[];
}

const inserts = ({ when }: Clause) => when === "notMatched";

/** @internal */
export async function mergeRows(action: Action, call: DeltaCall, merge: Merge): Promise<MergeResult> {
  const { on, clauses, targetQualifiers } = merge;
  checkClauses(clauses);
  let writtenRows = 0;
  const onCommit = (_: unknown, rowCount: number) => {
    writtenRows = rowCount;
  };
  const options = { mergeSchema: merge.evolvesSchema };
  const operation = { name: "MERGE", parameters: {}, options, onlyInserts: clauses.every(inserts) } as const;
  const opened = await openDelta({ ...call, onCommit }, operation);
  const query = (await BoundQuery.of(merge.source, action)).withBigintSums();
  const source = sourceSide(query, merge);
  const first = planMerge(opened, merge, source);
  const given = await storeSource(action, query, source);
  const nowMs = Date.now();
  let counts = { kept: 0, updated: 0, deleted: 0 };

  const joinFor = async (change: Change): Promise<MergeJoin> => {
    const { plan } = change;
    const sides = [targetSide(existingState(plan.target).columns, targetQualifiers), source];
    const scope = { sides, nowMs, evolvesSchema: merge.evolvesSchema };
    const join = { given, target: targetSide(plan.definition.columns, targetQualifiers), scope, on, clauses };
    const { keys, isUnique } = await examineKeys({ ...change, ...join }, on);
    const onFound = async (found: Search) => {
      const mayRepeatRows = !isUnique && found.pairs > 1 && !operation.onlyInserts;
      const deleted = found.deleted - (mayRepeatRows ? await repeatedMatches({ ...change, ...join, keys }, found) : 0);
      counts = { kept: (await rowsInFiles(change, found.changedFiles)) - deleted, updated: found.updated, deleted };
    };
    return { ...join, keys, onFound };
  };
  const { version } = await commitMerge(action, query, first, (target) => planMerge(target, merge, source), joinFor);
  return { version, inserted: writtenRows - counts.kept, updated: counts.updated, deleted: counts.deleted };
}

/**
 * Searches, rewrites and commits. After a conflict, it does so again with the plan that `replan` makes for the newest
 * version. The rows of `source` are already stored.
 *
 * @internal
 */
export async function commitMerge(
  action: Action,
  source: BoundQuery,
  first: DeltaPlan,
  replan: (target: DeltaTarget, conflict: VolleyError) => DeltaPlan,
  joinFor: (change: Change) => MergeJoin | Promise<MergeJoin>,
): Promise<DeltaCommit> {
  const { call, table, operation } = first.target;
  // Rows that were computed from the table would undo the commit that they conflict with.
  let mayRepeat = (await readsOfTable(table.path, source.listings())).length === 0;
  const run = async (conflict: VolleyError | undefined) => {
    const target = conflict === undefined ? first.target : await openDelta(call, operation);
    if (target.isDone) return currentVersion(target);
    const plan = conflict === undefined ? first : replan(target, conflict);
    const change = { action, plan, snapshot: plannedSnapshot(plan) };
    const attempt = { ...change, ...(await joinFor(change)) };
    const found = await search(attempt);
    await attempt.onFound?.(found);
    const rows = await BoundQuery.of(mergedRows(attempt, found), action);
    mayRepeat &&= !rows.callsFunctions;
    return rewrite(change, { files: found.changedFiles, listings: [...found.listings, ...source.listings()] }, rows);
  };
  return repeatOnConflict(run, () => mayRepeat);
}

function checkClauses(clauses: readonly MergeClause[]): void {
  if (clauses.length === 0) throw new VolleyError("SQL_ANALYSIS", "a merge needs at least one WHEN clause");
  for (const [index, { when, condition }] of clauses.entries()) {
    if (condition === undefined && clauses.slice(index + 1).some((later) => later.when === when))
      throw new VolleyError(
        "SQL_ANALYSIS",
        `clause ${index + 1} of the merge needs a condition, because another clause of its kind follows`,
      );
  }
}

function sourceSide({ columns, frame }: BoundQuery, { sourceQualifiers }: Merge): Side {
  const aliases = new Set(frame.columns.flatMap(({ qualifier }) => qualifier?.toLowerCase() ?? []));
  return { role: "source", qualifiers: sourceQualifiers ?? Array.from(aliases, (alias) => [alias]), columns };
}

/** With schema evolution, the table gets those columns of the source that a clause assigns. */
function planMerge(opened: DeltaTarget, { clauses, evolvesSchema, targetQualifiers }: Merge, source: Side): DeltaPlan {
  const target = targetSide(existingState(opened).columns, targetQualifiers);
  const assignsAll = clauses.some(({ effect }) => effect === "all");
  if (evolvesSchema) {
    const names = clauses.flatMap(({ effect }) =>
      typeof effect === "string" ? [] : effect.map(([name]) => assignedName(name, target)),
    );
    const assigned = source.columns.filter(
      (column) => assignsAll || names.some((name) => isSameName(name, column.name)),
    );
    return planTable(opened, deltaFieldsOf(assigned));
  }
  const missing = target.columns.find((column) => !source.columns.some(({ name }) => isSameName(name, column.name)));
  if (!assignsAll || missing === undefined) return planTable(opened, []);
  const similar = source.columns.map(({ name }) => similarColumn(name, [missing])).find(Boolean);
  throw new VolleyError(
    "SQL_ANALYSIS",
    similar ??
      `the merge assigns all columns, but its source lacks "${missing.name}". List the columns, or use schema evolution`,
  );
}

async function storeSource(action: Action, query: BoundQuery, { columns }: Side): Promise<QueryNode> {
  const items = columns.map(({ name, type }, index) => ({ name: `source.${name}`, type, sql: `fragment.c${index}` }));
  const stored = await query.store([...items, { name: MATCHED, type: scalarType("BOOLEAN"), sql: "TRUE" }], {
    mayBeWhole: true,
  });
  return tableNode(action, async () => stored);
}

/** Returns how to skip the files without a match, and whether the keys show that no row has two. */
async function examineKeys({ action, snapshot, given, target, scope }: Omit<Attempt, "keys">, on: RowExpression) {
  const keysFor = (builder: QueryBuilder) => mergeKeys(on, target, { ...scope, builder });
  const found = await keysFor(BoundQuery.builderFor(action));
  const columns = snapshot.columns.filter((column) => found.some(({ name }) => name === column.name));
  if (columns.length === 0) return { keys: { columns, values: given }, isUnique: false };
  const values = queryNode(
    action,
    { given },
    async (builder) => `SELECT ${(await keysFor(builder)).map(({ item }) => item).join(", ")} FROM given`,
  );
  const { repeated, hasNull, inRange } = await summarizeKeys(action, values, columns);
  const matchesNulls = hasNull && found.some(({ matchesNull }) => matchesNull);
  return { keys: matchesNulls ? { columns, values } : { columns, values, inRange }, isUnique: repeated === undefined };
}

async function search(attempt: Attempt): Promise<Search> {
  const { action, snapshot, given, target, on, keys, differs } = attempt;
  const clauses = attempt.clauses.filter((clause) => !inserts(clause));
  const readsAll = clauses.some(({ when }) => when === "notMatchedBySource");
  const narrowed = { ...snapshot, narrow: keyFilter(action, snapshot, keys.values, keys.columns) };
  const skips = !readsAll && keys.columns.length > 0;
  const { node: existing, files } = numberedFiles(skips ? { ...attempt, snapshot: narrowed } : attempt);
  const counts = queryNode(action, { existing, given }, async (builder) => {
    const scope = { ...attempt.scope, builder };
    const filter = skips ? keys.inRange?.(builder) : undefined;
    const candidates = `(SELECT ${sideItems(target)}, ${FILE} FROM existing WHERE ${filter ?? "TRUE"})`;
    const join = `JOIN given ON ${await testSql(on, scope)}`;
    if (clauses.length === 0) return `SELECT ${FILE}, TRUE, -1, count(*) FROM ${candidates} SEMI ${join} GROUP BY 1`;
    const clause = `CASE WHEN ${differs ?? "TRUE"} THEN ${await chosenClause(clauses, scope)} ELSE -1 END`;
    const chosen = `SELECT ${FILE}, ${MATCHED}, ${clause} AS clause FROM ${candidates} ${readsAll ? "LEFT" : "INNER"} ${join}`;
    return `SELECT *, count(*) FROM (${chosen}) GROUP BY ALL`;
  });
  const { rows, listings } = await collect(action, counts);
  const matched = new Set<number>();
  const changed = new Set<number>();
  let pairs = 0;
  let updated = 0;
  let deleted = 0;
  for (const [file, isMatched, index, count] of rows as [number, boolean | null, number, number][]) {
    if (isMatched) {
      matched.add(file);
      pairs += count;
    }
    if (index < 0) continue;
    changed.add(file);
    if (clauses[index]?.effect === "delete") deleted += count;
    else updated += count;
  }
  const filesOf = (indexes: Set<number>) => files.filter((_, index) => indexes.has(index));
  return { matchedFiles: filesOf(matched), changedFiles: filesOf(changed), pairs, updated, deleted, listings };
}

/** Returns how many of the matching pairs repeat a row of the table. Only an unconditional delete allows any. */
async function repeatedMatches(attempt: Attempt, { matchedFiles, pairs }: Search): Promise<number> {
  const { action, given, target, scope, clauses } = attempt;
  const matching = queryNode(action, { existing: filesNode(attempt, matchedFiles), given }, async (builder) => {
    const on = await testSql(attempt.on, { ...scope, builder });
    return `SELECT 1 FROM (SELECT ${sideItems(target)} FROM existing) SEMI JOIN given ON ${on}`;
  });
  const repeated = pairs - (await countRows(action, matching));
  if (repeated === 0 || deletesEveryMatch(clauses)) return repeated;
  throw new VolleyError(
    "INVALID_DATA",
    "merge: several rows of the source match the same row of the table. Keep one for each key, as with dropDuplicates or row_number",
  );
}

function deletesEveryMatch(clauses: readonly Clause[]): boolean {
  const first = clauses.find(({ when }) => when === "matched");
  return first?.effect === "delete" && first.condition === undefined;
}

async function rowsInFiles(change: Change, files: readonly DataFile[]): Promise<number> {
  const logged = files.reduce((sum, { rowCount = Number.NaN }) => sum + rowCount, 0);
  return Number.isNaN(logged) ? countRows(change.action, filesNode(change, files)) : logged;
}

/** Unlike a full join, the left join can broadcast the source, so that the other rows stay together in their files. */
function mergedRows(attempt: Attempt, { changedFiles, matchedFiles }: Search): QueryNode {
  const { action, given, target, clauses } = attempt;
  // A clause of the user's stays in the query even if it changes no file, so that its errors do not depend on the rows.
  const isNeeded = ({ condition }: Clause) => changedFiles.length > 0 || typeof condition !== "string";
  const changing = clauses.filter((clause) => !inserts(clause) && isNeeded(clause));
  const inserting = clauses.filter(inserts);
  const inputs = { given, changed: filesNode(attempt, changedFiles), matched: filesNode(attempt, matchedFiles) };
  return queryNode(action, inputs, async (builder) => {
    const scope = { ...attempt.scope, builder };
    const on = await testSql(attempt.on, scope);
    const feed = changeFeedOf(attempt.plan, attempt.differs);
    const existing = `(SELECT ${sideItems(target)} FROM changed)`;
    // Such a delete allows several matches of a row, which the feed must have once. No clause then reads the source.
    const joined =
      feed !== undefined && deletesEveryMatch(clauses)
        ? `SELECT *, TRUE AS ${MATCHED} FROM ${existing} SEMI JOIN given ON ${on}
          UNION ALL SELECT *, FALSE FROM ${existing} ANTI JOIN given ON ${on}`
        : `SELECT * FROM ${existing} LEFT JOIN given ON ${on}`;
    const antiJoin = matchedFiles.length === 0 ? "" : `ANTI JOIN (SELECT ${sideItems(target)} FROM matched) ON ${on}`;
    const unmatched = `SELECT * REPLACE (FALSE AS ${MATCHED}) FROM given ${antiJoin}`;
    const parts: string[] = [];
    if (changing.length > 0) parts.push(await applyClauses(changing, joined, target, scope, feed));
    if (inserting.length > 0) parts.push(await applyClauses(inserting, unmatched, target, scope, feed));
    return parts.join(" UNION ALL ");
  });
}
