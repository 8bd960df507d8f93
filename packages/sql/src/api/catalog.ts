import { VolleyError } from "volley";
import { CallSite, fileSystem } from "volley/extend";
import { isDeltaTable } from "volley/formats";
import { requireNames } from "./arguments.js";
import type { SessionState } from "./session-state.js";
import { DEFAULT_CATALOG, DEFAULT_DATABASE, isNamePart, nameParts, splitDatabase } from "./table-names.js";

/**
 * The views and the named tables of a session. There is no metastore: a table exists if its log does.
 *
 * @see docs/guide/warehouse.md, and Spark's Catalog
 */
export class Catalog {
  readonly #session: SessionState;

  /** @internal */
  constructor(session: SessionState) {
    this.#session = session;
  }

  /** Removes a view, and returns whether it existed. DataFrames that were created from it keep working. */
  dropTempView(name: string): boolean {
    requireNames([name], "dropTempView");
    return this.#session.views.delete(name.toLowerCase());
  }

  /**
   * Whether there is a view or a table of this name, such as "shop.orders".
   *
   * @throws SQL_ANALYSIS if no option of the session gives the name a path
   * @experimental
   */
  async tableExists(name: string): Promise<boolean> {
    const parts = nameParts(name, "tableExists");
    const { views, tables } = this.#session;
    return views.has(name.toLowerCase()) || hasTable(this.#session, tables.resolve(parts).path);
  }

  /**
   * Returns the sorted, unqualified names of the tables in a database such as "shop" or "main.shop", by default the current
   * one. Views are not listed.
   *
   * @experimental
   */
  async listTables(database: string = this.#session.tables.database): Promise<string[]> {
    const { tables } = this.#session;
    const wanted = tables.databaseNamed(nameParts(database, "listTables"));
    const names = await tablesIn(this.#session, wanted);
    // This throws for a database that has no path.
    if (names.length === 0 && externalNames(this.#session, wanted).length === 0) tables.directoryOf(wanted);
    return names;
  }

  /**
   * Returns the sorted names of the databases in the current catalog, which include "default".
   *
   * @experimental
   */
  async listDatabases(): Promise<string[]> {
    return databasesIn(this.#session, this.#session.tables.catalog);
  }
}

/** @internal Returns sorted, unqualified names. `database` is a full name. */
export async function tablesIn(session: SessionState, database: string): Promise<string[]> {
  const { tables } = session;
  const stored = tables.isInWarehouse(database) ? await entriesOf(session, tables.directoryOf(database)) : [];
  const found: string[] = [];
  for (const name of new Set([...externalNames(session, database), ...stored].filter(isNamePart))) {
    if (await hasTable(session, tables.resolve([name], database).path)) found.push(name);
  }
  return found.sort();
}

/** @internal Returns sorted, unqualified names. Throws SQL_ANALYSIS for an unknown catalog. */
export async function databasesIn(session: SessionState, catalog: string): Promise<string[]> {
  const warehouse = session.tables.warehouses.get(catalog);
  const external = Array.from(session.tables.external.keys(), (name) => splitDatabase(databaseOf(name)));
  const listed = external.flatMap(([parent, name]) => (parent === catalog ? name : []));
  if (warehouse === undefined && listed.length === 0 && catalog !== DEFAULT_CATALOG)
    throw new VolleyError("SQL_ANALYSIS", `there is no catalog ${catalog}. Add it to the session's option catalogs`);
  const entries = warehouse === undefined ? [] : await entriesOf(session, warehouse);
  const stored = entries.flatMap((name) => /^(\w+)\.db$/.exec(name)?.[1] ?? []);
  return [...new Set([DEFAULT_DATABASE, ...stored, ...listed])].sort();
}

/** @internal `database` is a full name. */
export async function hasDatabase(session: SessionState, database: string): Promise<boolean> {
  const [catalog, name] = splitDatabase(database);
  return (await databasesIn(session, catalog)).includes(name);
}

/** @internal */
export async function requireDatabase(session: SessionState, database: string): Promise<void> {
  if (await hasDatabase(session, database)) return;
  throw new VolleyError(
    "SQL_ANALYSIS",
    `there is no database ${database} at ${session.tables.directoryOf(database)}. Use CREATE DATABASE`,
  );
}

/** @internal */
export function hasTable({ context }: SessionState, path: string): Promise<boolean> {
  return isDeltaTable({ context, path, site: new CallSite("tableExists"), signal: undefined });
}

function databaseOf(table: string): string {
  return table.slice(0, table.lastIndexOf("."));
}

function externalNames({ tables }: SessionState, database: string): string[] {
  const names = [...tables.external.keys()].filter((name) => databaseOf(name) === database);
  return names.map((name) => name.slice(database.length + 1));
}

/** No name leads to an entry with a capital letter. */
async function entriesOf({ context }: SessionState, path: string): Promise<string[]> {
  const names = await fileSystem(context).directory(path).list();
  return names.filter((name) => name === name.toLowerCase());
}
