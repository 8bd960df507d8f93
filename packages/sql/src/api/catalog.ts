import { CallSite, fileSystem } from "volley/extend";
import { isDeltaTable } from "volley/formats";
import { requireNames } from "./arguments.js";
import type { SessionState } from "./session-state.js";
import { DEFAULT_DATABASE, isNamePart, joinName, nameParts } from "./table-names.js";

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
   * @throws SQL_ANALYSIS if neither `warehouse` nor `tables` gives the name a path
   * @experimental
   */
  async tableExists(name: string): Promise<boolean> {
    const parts = nameParts(name, "tableExists");
    const { views, tables } = this.#session;
    return views.has(name.toLowerCase()) || hasTable(this.#session, tables.resolve(parts).path);
  }

  /**
   * Returns the sorted, unqualified names of the tables in a database, by default the current one. Views are not listed.
   *
   * @experimental
   */
  async listTables(database: string = this.#session.tables.database): Promise<string[]> {
    const { tables } = this.#session;
    const wanted = joinName(nameParts(database, "listTables"));
    const names = [...tables.external.keys()].flatMap((name) =>
      databaseOf(name) === wanted ? name.slice(wanted.length + 1) : [],
    );
    if (names.length === 0 || tables.isInWarehouse(wanted))
      names.push(...(await this.#list(tables.directoryOf(wanted))));
    const found: string[] = [];
    for (const name of new Set(names.filter(isNamePart))) {
      if (await hasTable(this.#session, tables.resolve([name], wanted).path)) found.push(name);
    }
    return found.sort();
  }

  /**
   * Returns the sorted names of the databases, which include "default".
   *
   * @experimental
   */
  async listDatabases(): Promise<string[]> {
    const { warehouse, external } = this.#session.tables;
    const entries = warehouse === undefined ? [] : await this.#list(warehouse);
    const stored = entries.flatMap((name) => /^(\w+)\.db$/.exec(name)?.[1] ?? []);
    return [...new Set([DEFAULT_DATABASE, ...stored, ...Array.from(external.keys(), databaseOf)])].sort();
  }

  /** No name leads to an entry with a capital letter. */
  async #list(path: string): Promise<string[]> {
    const names = await fileSystem(this.#session.context).directory(path).list();
    return names.filter((name) => name === name.toLowerCase());
  }
}

/** @internal */
export function hasTable({ context }: SessionState, path: string): Promise<boolean> {
  return isDeltaTable({ context, path, site: new CallSite("tableExists"), signal: undefined });
}

function databaseOf(table: string): string {
  return table.slice(0, table.lastIndexOf("."));
}
