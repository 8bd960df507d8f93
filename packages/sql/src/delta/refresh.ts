/** Implements `DeltaTable.refresh`: decides between doing nothing, replacing the rows of some keys, and a rebuild. */

import { VolleyError } from "volley";
import { postEvent } from "volley/extend";
import {
  changeOfInput,
  commitDelta,
  type DataFile,
  type DeltaPlan,
  type DeltaSnapshot,
  type DeltaTarget,
  hasCurrentFormat,
  hasDefinition,
  type InputChange,
  isModified,
  plannedSnapshot,
  planRefresh,
  readsOfTable,
  unpackFiles,
  wasRefreshed,
} from "volley/formats";
import { BoundQuery } from "../execution/bound-query.js";
import type { QueryNode } from "../execution/query-builder.js";
import { isSameName } from "../execution/saved-columns.js";
import { totalBytes } from "../sources/split-size.js";
import type { Action } from "../sources/table.js";
import { deltaFieldsOf, tableSqlType } from "../types/delta-types.js";
import { tableNode } from "./changes.js";
import { rowColumn } from "./files-with-keys.js";
import { describeQuery, type InputTrace, type RefreshAnalysis, traceInputs } from "./refresh-analysis.js";
import {
  type ChangedInput,
  filesToRead,
  hasChangedRows,
  replaceKeys,
  rowsWithKeys,
  storeChangedKeys,
} from "./refresh-keys.js";
import { writeQuery } from "./save.js";

/**
 * Why `DeltaTable.refresh` has computed the whole table. See docs/guide/delta-pipelines.md.
 *
 * @experimental
 */
export type RefreshReason =
  "requested" | "created" | "unversioned" | "upgraded" | "definition" | "modified" | "expired" | "untraced";

/**
 * What `DeltaTable.refresh` has done.
 *
 * @experimental
 */
export interface RefreshResult {
  /** The table's version afterwards. */
  readonly version: number;
  /** Whether it has computed no rows, those of some keys, or all. */
  readonly mode: "unchanged" | "incremental" | "full";
  /** In the mode "incremental", the number of values of `by` whose rows were computed. */
  readonly keys?: number;
  /** The cause of the mode "full". There is none if the changes were so widespread that a rebuild was cheaper. */
  readonly reason?: RefreshReason;
}

export interface RefreshSettings {
  readonly by: string | undefined;
  readonly partitionBy: readonly string[];
  readonly revision: string | undefined;
  readonly full: boolean;
}

/** One attempt at a refresh. */
interface Refresh {
  readonly action: Action;
  readonly target: DeltaTarget;
  readonly node: QueryNode;
  readonly query: BoundQuery;
  readonly analysis: RefreshAnalysis;
  /** The position of `by` among the columns. */
  readonly index: number | undefined;
}

/** The decision to compute all rows. With a `problem`, it causes a warning. */
interface Rebuild {
  readonly reason: RefreshReason | undefined;
  readonly problem?: string;
}

/** Below this size, a table is cheap to refresh in either way. */
const REBUILT_BYTES_MIN = 8 * 2 ** 20;

export async function refreshTable(
  action: Action,
  target: DeltaTarget,
  node: QueryNode,
  settings: RefreshSettings,
): Promise<RefreshResult> {
  const { path } = target.table;
  const { by, full } = settings;
  const query = await BoundQuery.of(node, action);
  const names = query.columns.map(({ name }) => name);
  const index = by === undefined ? undefined : names.findIndex((name) => isSameName(name, by));
  if (index === -1)
    throw new VolleyError("INVALID_ARGUMENT", `refresh: by "${by}" is not a column. The query has ${names.join(", ")}`);
  if ((await readsOfTable(path, query.listings())).length > 0)
    throw new VolleyError("INVALID_ARGUMENT", `refresh: the query reads ${path} itself. Refresh another table from it`);
  const refresh = { action, target, node, query, index, analysis: await describeQuery(action, query, settings) };
  const outcome = full ? ({ reason: "requested" } as const) : await refreshChanges(refresh);
  if ("mode" in outcome) return outcome;

  if (by !== undefined && "problem" in outcome) {
    const message = `refresh computes all rows of ${path} (${outcome.reason}), because ${outcome.problem}`;
    postEvent(action.context, { kind: "warning", code: "RESULTS_NOT_REUSED", message });
  }
  const saved = query.withBigintSums();
  const summary = { mode: "full", ...(outcome.reason && { reason: outcome.reason }) } as const;
  const plan = await planRefresh(target, { fields: deltaFieldsOf(saved.columns) }, refresh.analysis, summary);
  if (by === undefined || index === undefined) return { ...(await writeQuery(saved, plan)), ...summary };
  const isPartitioned = settings.partitionBy.some((name) => isSameName(name, by));
  return { ...(await writeQuery(isPartitioned ? saved : saved.orderedBy(index), withSmallFiles(plan))), ...summary };
}

/** A later refresh rewrites every file that has a changed key. */
function withSmallFiles(plan: DeltaPlan): DeltaPlan {
  return { ...plan, layout: { ...plan.layout, hasOneRowGroupPerFile: true } };
}

async function refreshChanges(refresh: Refresh): Promise<RefreshResult | Rebuild> {
  const { target, analysis } = refresh;
  const { state, table } = target;
  if (state === undefined) return { reason: "created" };
  if (!wasRefreshed(state))
    throw new VolleyError(
      "OUTPUT_EXISTS",
      `the Delta table ${table.path} exists, and no refresh has written it. To replace its rows, pass full: true`,
      { details: { path: table.path } },
    );
  if (analysis.definition === undefined) return { reason: "unversioned", problem: analysis.unversioned as string };
  if (!hasCurrentFormat(state)) {
    if (!analysis.callsFunction) return { reason: "upgraded" };
    // A function may return other values now. A stream behind the table then fails, and skipping its batch would lose new rows.
    throw new VolleyError(
      "OUTPUT_EXISTS",
      `another version of Volley has refreshed ${table.path}, so all rows must be computed once more, which calls the query's ` +
        "functions again and may change old rows. Let the streams that read the table catch up, and then pass full: true once",
      { details: { path: table.path } },
    );
  }
  if (!hasDefinition(state, analysis.definition)) return { reason: "definition" };

  const found = await findChanges(refresh, state).catch((error: unknown): Rebuild => {
    // A vacuum has removed the files of the versions that would have to be compared.
    if (!VolleyError.is(error, "FILE_NOT_FOUND")) throw error;
    return { reason: "expired", problem: error.message };
  });
  return "traces" in found ? refreshKeys(refresh, found.changed, found.traces) : found;
}

type TableState = NonNullable<Refresh["target"]["state"]>;

interface TracedChanges {
  readonly changed: ChangedInput[];
  readonly traces: Map<DeltaSnapshot, InputTrace>;
}

/** Compares each input with the version that the last refresh has read. */
async function findChanges(refresh: Refresh, state: TableState): Promise<TracedChanges | RefreshResult | Rebuild> {
  if (await isModified(refresh.target, state))
    return { reason: "modified", problem: "another writer has changed its rows or its schema" };
  const snapshotToChange = new Map<DeltaSnapshot, InputChange>();
  for (const [at, input] of refresh.analysis.inputs.entries()) {
    const change = await changeOfInput(state, input, at);
    if (change === undefined)
      return { reason: "expired", problem: `${input.snapshot.path} does not continue the version that was last read` };
    if (change.hadOtherSchema) return { reason: "definition" };
    if (change.hasNewVersion) snapshotToChange.set(input.snapshot, change);
  }
  if (snapshotToChange.size === 0) return { version: state.version, mode: "unchanged" };
  const withFiles = [...snapshotToChange].filter(([, change]) => change.hasChangedFiles);
  return withFiles.length === 0 ? { changed: [], traces: new Map() } : traceChanges(refresh, state, withFiles);
}

/** Finds out how the changed rows of each input lead to keys of the table, unless a rebuild is cheaper or the only way. */
async function traceChanges(
  { action, query, analysis, index }: Refresh,
  state: TableState,
  inputs: readonly [DeltaSnapshot, InputChange][],
): Promise<TracedChanges | Rebuild> {
  const by = state.columns[index ?? -1];
  const traced = index === undefined || by === undefined ? undefined : { index, type: tableSqlType(by.type).sql };
  const traces = await traceInputs(action, query, traced);
  const changed: ChangedInput[] = [];
  for (const [snapshot, change] of inputs) {
    const trace = traces.get(snapshot);
    if (trace === undefined) continue;
    const changes = await change.open();
    if (changes.length === 0) continue;
    const removed = changes.flatMap((each) => (each.sign < 0 ? unpackFiles(each.snapshot.files) : []));
    // A dimension is often overwritten as a whole, and is still cheap to compare beside its fact table.
    const isCostly = !analysis.callsFunction && isMostOf([...traces.keys()], removed);
    if (trace.obstacle === undefined) {
      if (isCostly) return { reason: undefined };
      changed.push({ trace, changes });
    } else if (isCostly || (await hasChangedRows(action, { trace, changes }))) {
      const problem = `${snapshot.path} has changed, and "${by?.name}" cannot be traced to it through ${trace.obstacle}`;
      return { reason: "untraced", problem };
    }
  }
  return { changed, traces };
}

async function refreshKeys(
  { action, target, node, analysis, index }: Refresh,
  changed: readonly ChangedInput[],
  traces: ReadonlyMap<DeltaSnapshot, InputTrace>,
): Promise<RefreshResult | Rebuild> {
  const by = target.state?.columns[index ?? -1];
  const stored = by && changed.length > 0 ? await storeChangedKeys(action, changed, tableSqlType(by.type)) : undefined;
  if (by === undefined || stored === undefined) {
    const summary = { mode: "unchanged" } as const;
    return { ...(await commitDelta(await planRefresh(target, "keep", analysis, summary))), ...summary };
  }
  const summary = { mode: "incremental", keys: stored.estimatedRows } as const;
  const plan = withSmallFiles(
    await planRefresh(target, "rewrite", analysis, { ...summary, keys: String(summary.keys) }),
  );
  const snapshot = plannedSnapshot(plan);
  const keys = tableNode(action, async () => stored);
  const candidates = await filesToRead(action, snapshot, keys, [rowColumn(by.name)]);
  const restricted = new Map<DeltaSnapshot, QueryNode>();
  let readsMost = true;
  for (const [input, trace] of traces) {
    if (trace.obstacle !== undefined || trace.joins.length > 0) continue;
    const files = await filesToRead(action, input, keys, trace.keys);
    readsMost &&= 2 * files.length >= input.files.length;
    restricted.set(input, await rowsWithKeys(action, { ...input, files }, keys, [...trace.keys]));
  }
  // JavaScript functions may cost much more than reading and writing.
  if (!analysis.callsFunction && readsMost && isMostOf([snapshot], candidates)) return { reason: undefined };
  const commit = await replaceKeys({ action, plan, snapshot }, { by, keys, candidates }, node, restricted);
  return { ...commit, ...summary };
}

/** Whether comparing or rewriting these files would cost more than a rebuild. */
function isMostOf(tables: readonly DeltaSnapshot[], some: readonly DataFile[]): boolean {
  const bytes = tables.reduce((sum, { files }) => sum + ("blocks" in files ? files.bytes : totalBytes(files)), 0);
  return totalBytes(some) > Math.max(REBUILT_BYTES_MIN, bytes / 2);
}
