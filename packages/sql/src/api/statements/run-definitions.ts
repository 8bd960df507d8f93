/** Runs the statements that create, choose and drop databases, views and tables. */

import { type DeltaCommit, VolleyError } from "volley";
import { type CallSite, fileSystem } from "volley/extend";
import { commitDelta, currentVersion, type DeltaCall, dropDelta, openDelta, planTable } from "volley/formats";
import { withoutSecrets } from "volley/internal";
import { repeatOnConflict } from "../../delta/changes.js";
import { saveToDelta } from "../../delta/save.js";
import type { QueryNode } from "../../execution/query-builder.js";
import { databasesIn, hasDatabase, hasTable, requireDatabase } from "../catalog.js";
import { DataFrame } from "../data-frame.js";
import { recordCall } from "../recorded-calls.js";
import type { SessionState } from "../session-state.js";
import { DEFAULT_DATABASE, joinName } from "../table-names.js";
import { fromSparkText, missingTable, textNode } from "../text-query.js";
import type { Statement } from "./statement.js";

const SAVE_MODES = { fail: "errorIfExists", ignore: "ignore", replace: "overwrite" } as const;
/** Cloud stores have no empty directories, so this file stands for a database without tables. */
const DATABASE_MARKER = ".keep";

/** One call of `execute`. */
export interface Execution {
  readonly session: SessionState;
  readonly text: string;
  readonly parameters: Readonly<Record<string, unknown>>;
  readonly site: CallSite;
  readonly signal: AbortSignal | undefined;
}

export function queryOf({ session, parameters, site }: Execution, query: string, followsViews = false): QueryNode {
  const node = textNode(session, { ...fromSparkText(session, [query], [], parameters), followsViews }, site);
  return recordCall(node, "sparkSql", [query, parameters]);
}

export function callOf({ session, site, signal }: Execution, path: string): DeltaCall {
  return { context: session.context, path, site, signal };
}

export async function createDatabase(
  { session }: Execution,
  { name, ifTaken, location }: Statement<"createDatabase">,
): Promise<undefined> {
  const database = session.tables.databaseNamed(name);
  if (location !== undefined) requireLocation(session, location, database, session.tables.directoryOf(database));
  if (await hasDatabase(session, database)) {
    if (ifTaken === "fail")
      throw new VolleyError("OUTPUT_EXISTS", `the database ${database} already exists. Add IF NOT EXISTS`);
    return;
  }
  await fileSystem(session.context)
    .directory(session.tables.directoryOf(database))
    .create(DATABASE_MARKER, new Uint8Array());
}

export async function useDatabase({ session }: Execution, { name }: Statement<"use">): Promise<undefined> {
  const database = session.tables.databaseNamed(name);
  await requireDatabase(session, database);
  session.tables.database = database;
}

export async function useCatalog({ session }: Execution, { name }: Statement<"useCatalog">): Promise<undefined> {
  const catalog = joinName([name]);
  // This throws for an unknown catalog.
  await databasesIn(session, catalog);
  // As in Spark, choosing the current catalog again keeps the current database.
  if (catalog !== session.tables.catalog) session.tables.database = joinName([catalog, DEFAULT_DATABASE]);
}

export async function createView(
  execution: Execution,
  { name, ifTaken, columns, query }: Statement<"createView">,
): Promise<undefined> {
  const { session, signal } = execution;
  const key = name.toLowerCase();
  const old = session.views.get(key);
  if (old !== undefined && ifTaken === "ignore") return;
  if (old !== undefined && ifTaken === "fail")
    throw new VolleyError("SQL_ANALYSIS", `the view ${name} already exists. Use CREATE OR REPLACE`);
  const rows = new DataFrame(session, queryOf(execution, query, true));
  const view = columns === undefined ? rows : rows.toDF(...columns);
  // The view is checked under its name, because it may refer to itself.
  session.views.set(key, view.node);
  try {
    await view.schema({ signal });
  } catch (error) {
    if (old === undefined) session.views.delete(key);
    else session.views.set(key, old);
    throw error;
  }
}

export async function createTable(execution: Execution, statement: Statement<"createTable">): Promise<DeltaCommit> {
  const { session, text } = execution;
  const { ifTaken, columns, query, partitionBy, location, comment, properties } = statement;
  const { name, path } = session.tables.resolve(statement.name);
  if (location !== undefined) requireLocation(session, location, name, path);
  const call = callOf(execution, path);
  const existingVersion = async () =>
    currentVersion(await openDelta(call, { name: "WRITE", options: { mode: "ignore" } }));
  if (query === undefined && columns.length === 0) {
    // In Spark, this form registers an existing table, which here has its name already.
    const onlyNames =
      location !== undefined && ifTaken !== "replace" && partitionBy.length + Object.keys(properties).length === 0;
    if (onlyNames && (await hasTable(session, path))) return existingVersion();
    throw new VolleyError(
      "SQL_ANALYSIS",
      "CREATE TABLE needs columns, a query, or only the LOCATION of an existing table",
    );
  }
  const options = { mode: SAVE_MODES[ifTaken], overwriteSchema: ifTaken === "replace", partitionBy };
  const open = () => openDelta(call, { name: "WRITE", options, declaration: { comment, properties } });
  try {
    if (query !== undefined)
      return await session.run(queryOf(execution, query), call, async (rows) =>
        saveToDelta(rows.withBigintSums(), await open()),
      );
    return await session.perform(text, call, async () => {
      const target = await open();
      return target.isDone ? currentVersion(target) : commitDelta(planTable(target, columns));
    });
  } catch (error) {
    if (!VolleyError.is(error, "OUTPUT_EXISTS") || !(await hasTable(session, path))) throw error;
    if (ifTaken === "ignore") return existingVersion();
    throw new VolleyError("OUTPUT_EXISTS", `the table ${name} already exists. Add IF NOT EXISTS or OR REPLACE`, {
      details: { path },
    });
  }
}

export async function drop(
  execution: Execution,
  { name: parts, isView, ifExists }: Statement<"drop">,
): Promise<undefined> {
  const { session, text } = execution;
  const { views, tables } = session;
  const written = parts.join(".").toLowerCase();
  // As in Spark, DROP TABLE drops a view that hides the table.
  if (parts.length === 1 && views.has(written)) {
    views.delete(written);
    return;
  }
  if (isView) {
    const isTable =
      (parts.length > 1 || tables.hasPath(written)) && (await hasTable(session, tables.resolve(parts).path));
    if (isTable) throw new VolleyError("SQL_ANALYSIS", `${written} is a table. Use DROP TABLE`);
    if (ifExists) return;
    throw new VolleyError("SQL_ANALYSIS", `there is no view ${written}`);
  }
  const table = tables.resolve(parts);
  if (!(await hasTable(session, table.path))) {
    if (ifExists) return;
    throw missingTable(table);
  }
  if ([...tables.external.values()].includes(table.path))
    throw new VolleyError(
      "SQL_UNSUPPORTED",
      `${table.name} cannot be dropped, because the option tables has its path, and Spark would keep its files. Use CREATE OR REPLACE TABLE or TRUNCATE TABLE`,
    );
  const call = callOf(execution, table.path);
  await session.perform(text, call, () =>
    repeatOnConflict(
      () => dropDelta(call),
      () => true,
    ),
  );
}

/** A LOCATION is only compared, and never used. */
function requireLocation({ context }: SessionState, location: string, name: string, path: string): void {
  let cause: unknown;
  try {
    if (fileSystem(context).directory(location.replace(/^s3[an]:/, "s3:")).path === path) return;
  } catch (error) {
    cause = error;
  }
  throw new VolleyError(
    "PATH_NOT_ALLOWED",
    `the LOCATION ${withoutSecrets(location)} is not the path of ${name}, which is ${path}. To keep a table elsewhere, list it in the session's option tables`,
    { cause },
  );
}
