/**
 * Merges a query into a Delta table. The source is stored once. One join then counts the rows of each file to which each clause
 * applies, and another rewrites the files that have any. See MERGE in Delta Lake for Spark.
 */

import { type DeltaCommit, VolleyError } from "volley";
import {
  type DataFile,
  type DeltaCall,
  type DeltaPlan,
  type DeltaTarget,
  existingState,
  openDelta,
  plannedSnapshot,
  planTable,
  readsOfTable,
} from "volley/formats";
import type { InputListing } from "volley/internal";
import type { Action } from "../../sources/table.js";
import { deltaFieldsOf } from "../../types/delta-types.js";
import { scalarType } from "../../types/sql-type.js";
import { BoundQuery } from "../bound-query.js";
import type { QueryBuilder, QueryNode } from "../query-builder.js";
import { isSameName } from "../saved-columns.js";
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
import { applyClauses, assignedName, chosenClause, MATCHED, type MergeClause } from "./merge-clauses.js";
import { mergeKeys } from "./merge-keys.js";
import {
  conditionSql,
  type Qualifiers,
  type RowExpression,
  type Scope,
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

/** One attempt, on one version of the table. */
interface Attempt extends Change {
  readonly merge: Merge;
  /** The stored source, with MATCHED and the names of `sideColumn`. */
  readonly given: QueryNode;
  /** It includes the columns that the merge adds. */
  readonly target: Side;
  scopeOf(builder: QueryBuilder): Scope;
}

interface Search {
  readonly matchedFiles: readonly DataFile[];
  readonly changedFiles: readonly DataFile[];
  readonly updated: number;
  readonly deleted: number;
  readonly listings: readonly InputListing[];
}

const inserts = ({ when }: MergeClause) => when === "notMatched";

/** @internal */
export async function mergeRows(action: Action, call: DeltaCall, merge: Merge): Promise<MergeResult> {
  const { clauses, targetQualifiers } = merge;
  checkClauses(clauses);
  let writtenRows = 0;
  const onCommit = (_: unknown, rowCount: number) => {
    writtenRows = rowCount;
  };
  const options = { mergeSchema: merge.evolvesSchema };
  const open = () =>
    openDelta({ ...call, onCommit }, { name: "MERGE", parameters: {}, options, onlyInserts: clauses.every(inserts) });
  const opened = await open();
  const query = (await BoundQuery.of(merge.source, action)).withBigintSums();
  const source = sourceSide(query, merge);
  const first = planMerge(opened, merge, source);
  const given = await storeSource(action, query, source);
  // Rows that were computed from the table would undo the commit that they conflict with.
  let mayRepeat = (await readsOfTable(opened.table.path, query.listings())).length === 0;
  const nowMs = Date.now();

  const run = async (conflict: VolleyError | undefined) => {
    const plan = conflict === undefined ? first : planMerge(await open(), merge, source);
    const sides = [targetSide(existingState(plan.target).columns, targetQualifiers), source];
    const target = targetSide(plan.definition.columns, targetQualifiers);
    const scopeOf = (builder: QueryBuilder) => ({ builder, sides, nowMs, evolvesSchema: merge.evolvesSchema });
    const attempt = { action, plan, snapshot: plannedSnapshot(plan), merge, given, target, scopeOf };
    const found = await search(attempt);
    const { changedFiles: files, updated, deleted } = found;
    const keptRows = (await rowsInFiles(attempt, files)) - deleted;
    const rows = await BoundQuery.of(mergedRows(attempt, found), action);
    mayRepeat &&= !rows.callsFunctions;
    const { version } = await rewrite(attempt, { files, listings: [...found.listings, ...query.listings()] }, rows);
    return { version, inserted: writtenRows - keptRows, updated, deleted };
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
  throw new VolleyError(
    "SQL_ANALYSIS",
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
async function examineKeys({ action, snapshot, merge, given, target, scopeOf }: Attempt) {
  const keysFor = (builder: QueryBuilder) => mergeKeys(merge.on, target, scopeOf(builder));
  const found = await keysFor(BoundQuery.builderFor(action));
  const keys = snapshot.columns.filter((column) => found.some(({ name }) => name === column.name));
  if (keys.length === 0) return { snapshot, inRange: undefined, isUnique: false };
  const values = queryNode(
    action,
    { given },
    async (builder) => `SELECT ${(await keysFor(builder)).map(({ item }) => item).join(", ")} FROM given`,
  );
  const { repeated, hasNull, inRange } = await summarizeKeys(action, values, keys);
  return {
    snapshot: { ...snapshot, narrow: keyFilter(action, snapshot, values, keys) },
    inRange: hasNull && found.some(({ matchesNull }) => matchesNull) ? undefined : inRange,
    isUnique: repeated === undefined,
  };
}

async function search(attempt: Attempt): Promise<Search> {
  const { action, merge, given, target, scopeOf } = attempt;
  const clauses = merge.clauses.filter((clause) => !inserts(clause));
  const readsAll = clauses.some(({ when }) => when === "notMatchedBySource");
  const { snapshot, inRange, isUnique } = await examineKeys(attempt);
  const { node: existing, files } = numberedFiles(readsAll ? attempt : { ...attempt, snapshot });
  const counts = queryNode(action, { existing, given }, async (builder) => {
    const filter = readsAll || inRange === undefined ? "TRUE" : inRange(builder);
    const candidates = `(SELECT ${sideItems(target)}, ${FILE} FROM existing WHERE ${filter})`;
    const join = `JOIN given ON ${await conditionSql(merge.on, scopeOf(builder))}`;
    if (clauses.length === 0) return `SELECT ${FILE}, TRUE, -1, count(*) FROM ${candidates} SEMI ${join} GROUP BY 1`;
    const chosen = `SELECT ${FILE}, ${MATCHED}, ${await chosenClause(clauses, scopeOf(builder))} AS clause
      FROM ${candidates} ${readsAll ? "LEFT" : "INNER"} ${join}`;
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
  const matchedFiles = files.filter((_, index) => matched.has(index));
  if (!isUnique && pairs > 1 && clauses.length > 0) deleted -= await repeatedMatches(attempt, matchedFiles, pairs);
  return { matchedFiles, changedFiles: files.filter((_, index) => changed.has(index)), updated, deleted, listings };
}

/** Returns how many of the matching pairs repeat a row of the table. Only an unconditional delete allows any. */
async function repeatedMatches(attempt: Attempt, files: readonly DataFile[], pairs: number): Promise<number> {
  const { action, merge, given, target, scopeOf } = attempt;
  const matching = queryNode(action, { existing: filesNode(attempt, files), given }, async (builder) => {
    const on = await conditionSql(merge.on, scopeOf(builder));
    return `SELECT 1 FROM (SELECT ${sideItems(target)} FROM existing) SEMI JOIN given ON ${on}`;
  });
  const repeated = pairs - (await countRows(action, matching));
  const first = merge.clauses.find(({ when }) => when === "matched");
  if (repeated === 0 || (first?.effect === "delete" && first.condition === undefined)) return repeated;
  throw new VolleyError(
    "INVALID_DATA",
    "merge: several rows of the source match the same row of the table. Keep one for each key, as with dropDuplicates or row_number",
  );
}

async function rowsInFiles(change: Change, files: readonly DataFile[]): Promise<number> {
  const logged = files.reduce((sum, { rowCount = Number.NaN }) => sum + rowCount, 0);
  return Number.isNaN(logged) ? countRows(change.action, filesNode(change, files)) : logged;
}

/** Unlike a full join, the left join can broadcast the source, so that the other rows stay together in their files. */
function mergedRows(attempt: Attempt, { changedFiles, matchedFiles }: Search): QueryNode {
  const { action, merge, given, target, scopeOf } = attempt;
  const inputs = { given, changed: filesNode(attempt, changedFiles), matched: filesNode(attempt, matchedFiles) };
  return queryNode(action, inputs, async (builder) => {
    const scope = scopeOf(builder);
    const on = await conditionSql(merge.on, scope);
    const changing = merge.clauses.filter((clause) => !inserts(clause));
    const inserting = merge.clauses.filter(inserts);
    const joined = `SELECT * FROM (SELECT ${sideItems(target)} FROM changed) LEFT JOIN given ON ${on}`;
    const unmatched = `SELECT * REPLACE (FALSE AS ${MATCHED}) FROM given ANTI JOIN (SELECT ${sideItems(target)} FROM matched) ON ${on}`;
    const parts: string[] = [];
    if (changing.length > 0) parts.push(await applyClauses(changing, joined, target, scope));
    if (inserting.length > 0) parts.push(await applyClauses(inserting, unmatched, target, scope));
    return parts.join(" UNION ALL ");
  });
}
