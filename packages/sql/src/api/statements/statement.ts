/** The closed list of statements that `session.execute` runs. Queries, conditions and values stay text in Spark's SQL. */

import type { TableDeclaration, TableField } from "volley/formats";
import type { MergeClause } from "../../delta/merge-clauses.js";

/** The parts of a qualified name. */
export type Name = readonly string[];
export type Assignment = readonly [column: string, value: string];
/** What CREATE does if the name is taken. */
export type IfTaken = "fail" | "ignore" | "replace";

export interface Target {
  readonly name: Name;
  readonly alias: string | undefined;
}

export interface WhenClause {
  readonly when: MergeClause["when"];
  readonly condition: string | undefined;
  readonly effect: "delete" | "all" | readonly Assignment[];
}

interface Statements {
  createDatabase: { name: Name; ifTaken: IfTaken; location: string | undefined };
  use: { name: Name };
  useCatalog: { name: string };
  set: { key: string; value: string };
  createView: { name: string; ifTaken: IfTaken; columns: readonly string[] | undefined; query: string };
  createTable: TableDeclaration & {
    name: Name;
    ifTaken: IfTaken;
    columns: readonly TableField[];
    query: string | undefined;
    partitionBy: readonly string[];
    location: string | undefined;
  };
  drop: { name: Name; isView: boolean; ifExists: boolean };
  insert: {
    name: Name;
    overwrite: boolean;
    partition: readonly (readonly [column: string, value: string | undefined])[];
    columns: readonly string[] | "byName" | undefined;
    query: string;
  };
  update: Target & { set: readonly Assignment[]; condition: string | undefined };
  delete: Target & { condition: string | undefined };
  merge: Target & { source: Target; query: string; on: string; clauses: readonly WhenClause[]; evolvesSchema: boolean };
  addColumns: { name: Name; columns: readonly TableField[] };
  addConstraint: { name: Name; constraint: string; condition: string };
  dropConstraint: { name: Name; constraint: string; ifExists: boolean };
  setProperties: { name: Name; properties: Readonly<Record<string, string>> };
  cache: { name: Name; isLazy: boolean; query: string | undefined };
  uncache: { name: Name; ifExists: boolean };
  refresh: { name: Name };
  optimize: { name: Name };
  vacuum: { name: Name; retainHours: number | undefined; dryRun: boolean };
}

export type Statement<Kind extends keyof Statements = keyof Statements> = {
  [K in Kind]: Readonly<{ kind: K } & Statements[K]>;
}[Kind];
