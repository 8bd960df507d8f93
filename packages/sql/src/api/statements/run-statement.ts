/** Runs a statement through the code of the typed API. */

import { addDeltaColumns, type DeltaCall, dropDeltaConstraint } from "volley/formats";
import { addConstraint } from "../../delta/add-constraint.js";
import { insertRows } from "../../delta/insert.js";
import type { MergeResult } from "../../delta/merge.js";
import type { Action } from "../../sources/table.js";
import { DeltaTable, qualifiersOf } from "../delta-table.js";
import { DeltaMergeBuilder } from "../merge-builder.js";
import { RuntimeConfig } from "../runtime-config.js";
import { textExpression } from "../table-expressions.js";
import { cacheTable, uncacheTable } from "./run-caching.js";
import {
  callOf,
  createDatabase,
  createTable,
  createView,
  drop,
  type Execution,
  queryOf,
  useCatalog,
  useDatabase,
} from "./run-definitions.js";
import type { Name, Statement } from "./statement.js";

/**
 * What a statement has done. One that writes to a table has its `version`, and MERGE also has its numbers of rows.
 *
 * @experimental
 */
export interface StatementResult extends Partial<MergeResult> {
  /** The files that VACUUM has deleted, or would delete, relative to the table. */
  readonly files?: string[];
}

/** @internal */
export async function runStatement(execution: Execution, statement: Statement): Promise<StatementResult | undefined> {
  const { session, text, parameters, signal } = execution;
  const tableOf = ({ name, alias }: { name: Name; alias?: string | undefined }) =>
    DeltaTable.named(session, name, alias);
  const perform = (name: Name, body: (call: DeltaCall, action: Action) => Promise<StatementResult>) => {
    const call = callOf(execution, session.tableToChange(name).path);
    return session.perform(text, call, (action) => body(call, action));
  };
  switch (statement.kind) {
    case "createDatabase":
      return createDatabase(execution, statement);
    case "use":
      return useDatabase(execution, statement);
    case "useCatalog":
      return useCatalog(execution, statement);
    case "set":
      new RuntimeConfig(session).set(statement.key, statement.value);
      return undefined;
    case "cache":
      return cacheTable(execution, statement);
    case "uncache":
    case "refresh":
      return uncacheTable(execution, statement);
    case "createView":
      return createView(execution, statement);
    case "createTable":
      return createTable(execution, statement);
    case "drop":
      return drop(execution, statement);
    case "insert": {
      const partition = statement.partition.map(
        ([column, value]) => [column, optionalExpression(value, execution)] as const,
      );
      const rows = queryOf(execution, statement.query);
      const insert = {
        ...statement,
        partition,
        rows,
        isDynamic: session.overwritesDynamically,
        isModeStated: session.isOverwriteModeStated,
      };
      return perform(statement.name, (call, action) => insertRows(action, call, insert));
    }
    case "update":
      return tableOf(statement).update(
        { condition: statement.condition, set: Object.fromEntries(statement.set) },
        parameters,
        { signal },
      );
    case "delete":
      return tableOf(statement).delete(statement.condition ?? "true", parameters, { signal });
    case "merge":
      return mergeOf(execution, statement).execute({ signal });
    case "addColumns":
      return perform(statement.name, (call) => addDeltaColumns(call, statement.columns));
    case "addConstraint":
      return perform(statement.name, (call, action) =>
        addConstraint(action, call, statement.constraint, statement.condition),
      );
    case "dropConstraint":
      return perform(statement.name, (call) => dropDeltaConstraint(call, statement.constraint, statement.ifExists));
    case "setProperties":
      return tableOf(statement).setProperties(statement.properties, { signal });
    case "optimize":
      return tableOf(statement).optimize({ signal });
    case "vacuum":
      return {
        files: await tableOf(statement).vacuum({
          retainHours: statement.retainHours,
          dryRun: statement.dryRun,
          signal,
        }),
      };
  }
}

function mergeOf(execution: Execution, statement: Statement<"merge">): DeltaMergeBuilder {
  const { session, parameters } = execution;
  const { parts, path } = session.tableToChange(statement.name);
  const { name, alias } = statement.source;
  const clauses = statement.clauses.map(({ when, condition, effect }) => ({
    when,
    condition: optionalExpression(condition, execution),
    effect:
      typeof effect === "string"
        ? effect
        : effect.map(([column, value]) => [column, textExpression(value, parameters)] as const),
  }));
  return new DeltaMergeBuilder({
    session,
    path,
    parameters,
    source: queryOf(execution, statement.query),
    sourceQualifiers: qualifiersOf(name.length > 1 ? session.tables.resolve(name).parts : name, alias),
    targetQualifiers: qualifiersOf(parts, statement.alias),
    on: textExpression(statement.on, parameters),
    clauses,
    evolvesSchema: statement.evolvesSchema,
  });
}

function optionalExpression(text: string | undefined, { parameters }: Execution) {
  return text === undefined ? undefined : textExpression(text, parameters);
}
