/** Maps the names of tables to paths. SQL text reaches storage only through this file, so a name must never act as a path. */

import { type VolleyContext, VolleyError } from "volley";
import { fileSystem } from "volley/extend";
import { showValue, withoutSecrets } from "volley/internal";
import { isRecord } from "volley/schema";
import { invalidArgument, requireNames, tablePath } from "./arguments.js";

export const DEFAULT_DATABASE = "default";
/** A directory with one of the excluded names would make its parent look like a table. */
const NAME_PART = /^(?!_delta_log$|_temporary$|_spark_metadata$)\w+$/i;

export interface NamedTable {
  /** In lower case, and with its database. */
  readonly name: string;
  readonly path: string;
}

export function isNamePart(text: string): boolean {
  return NAME_PART.test(text);
}

/** Splits a name such as "shop.orders", whose parts may be in backticks. */
export function nameParts(name: string, method: string): string[] {
  requireNames([name], method);
  return name.split(".").map((part) => part.replace(/^`(.*)`$/, "$1"));
}

/** Joins the parts of a name, without Spark's default catalog. Throws INVALID_ARGUMENT for an invalid part. */
export function joinName(parts: readonly string[]): string {
  if (parts.every(isNamePart))
    return parts
      .join(".")
      .toLowerCase()
      .replace(/^spark_catalog\./, "");
  throw new VolleyError(
    "INVALID_ARGUMENT",
    `${showValue(withoutSecrets(parts.join(".")))} cannot name a table or a database. Use only letters, digits and _. ` +
      "To give a name to a path, use the session's option tables",
  );
}

export class TableNames {
  /** The database of unqualified names, which USE sets. */
  database = DEFAULT_DATABASE;
  readonly warehouse: string | undefined;
  /** The paths of the option `tables`, by full name. */
  readonly external = new Map<string, string>();

  constructor(
    context: VolleyContext,
    warehouse: string | URL | undefined,
    tables: Readonly<Record<string, string | URL>> = {},
  ) {
    const method = "SqlSession.create";
    const resolve = (path: string | URL, option: string) =>
      fileSystem(context).directory(tablePath(path, `${method}: ${option}`)).path;
    if (!isRecord(tables) || tables instanceof Map)
      throw invalidArgument(method, "an object of paths by name as tables", tables);
    this.warehouse = warehouse === undefined ? undefined : resolve(warehouse, "warehouse");
    for (const [written, path] of Object.entries(tables)) {
      const name = fullName(nameParts(written, method), DEFAULT_DATABASE);
      if (this.external.has(name)) throw new VolleyError("INVALID_ARGUMENT", `${method}: tables has ${name} twice`);
      this.external.set(name, resolve(path, "tables"));
    }
  }

  /** Whether an unqualified name has a path, at which there may be a table. */
  hasPath(name: string, database = this.database): boolean {
    return isNamePart(name) && (this.warehouse !== undefined || this.external.has(fullName([name], database)));
  }

  /** @throws SQL_ANALYSIS if the session's options give the name no path */
  resolve(parts: readonly string[], database = this.database): NamedTable {
    const name = fullName(parts, database);
    const dot = name.lastIndexOf(".");
    return {
      name,
      path: this.external.get(name) ?? `${this.directoryOf(name.slice(0, dot), name)}/${name.slice(dot + 1)}`,
    };
  }

  isInWarehouse(database: string): boolean {
    return this.warehouse !== undefined && isNamePart(database);
  }

  /** Returns the directory of a database. `subject` is the name for the error if it has none. */
  directoryOf(database: string, subject = database): string {
    if (this.warehouse === undefined)
      throw new VolleyError(
        "SQL_ANALYSIS",
        `${subject} has no path. Pass the option warehouse or tables to SqlSession.create`,
      );
    if (!isNamePart(database))
      throw new VolleyError(
        "SQL_ANALYSIS",
        `${subject} has no path, because a warehouse has no catalogs. Leave out the catalog, or use the session's option tables`,
      );
    return database === DEFAULT_DATABASE ? this.warehouse : `${this.warehouse}/${database}.db`;
  }
}

function fullName(parts: readonly string[], database: string): string {
  const name = joinName(parts);
  return name.includes(".") ? name : `${database}.${name}`;
}
