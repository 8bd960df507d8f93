/** The state that a session shares with its DataFrames, and the frame in which each of their actions runs. */

import { type ActionOptions, type VolleyContext, VolleyError } from "volley";
import { type CallSite, runComputation, withCallSite } from "volley/extend";
import { requireActionOptions } from "volley/internal";
import { Analyzer } from "../analysis/analyzer.js";
import { BoundQuery } from "../execution/bound-query.js";
import type { QueryNode } from "../execution/query-builder.js";
import type { FunctionDefinition } from "../execution/user-function.js";
import type { Action, SessionSettings } from "../sources/table.js";
import { invalidArgument } from "./arguments.js";
import type { SqlSession } from "./session.js";
import type { NamedTable, TableNames } from "./table-names.js";
import { Views } from "./views.js";

/** Without a limit, the description of nested queries could grow exponentially. */
const SUBQUERY_LENGTH_MAX = 200;

interface Call extends ActionOptions {
  readonly site: CallSite;
  readonly isDryRun?: boolean;
}

/** The state of each `SqlSession`, for the classes that the session itself imports. */
export const sessionToState = new WeakMap<object, SessionState>();

export function stateOf(session: object, method: string): SessionState {
  const state = sessionToState.get(session);
  if (state === undefined) throw invalidArgument(method, "a SqlSession", session);
  return state;
}

export class SessionState {
  readonly context: VolleyContext;
  readonly settings: SessionSettings;
  readonly tables: TableNames;
  /** The session sets it when it is created. */
  declare owner: SqlSession;
  readonly views = new Views();
  /** By name in lower case. */
  readonly functions = new Map<string, FunctionDefinition>();
  /** Whether `partitionOverwriteMode` is "dynamic". A write reads it when it is called. */
  overwritesDynamically = false;
  /** Whether the user has chosen that mode, and so needs no advice about it. */
  isOverwriteModeStated = false;
  /** The values that the user has given to Spark's tuning settings. */
  readonly tuning = new Map<string, string>();

  constructor(context: VolleyContext, settings: SessionSettings, tables: TableNames) {
    this.context = context;
    this.settings = settings;
    this.tables = tables;
  }

  /** Resolves the target of a change, which must be the table that a query of the same name reads. */
  tableToChange(parts: readonly string[]): NamedTable {
    const name = parts.join(".");
    if (parts.length > 1 || !this.views.has(name.toLowerCase())) return this.tables.resolve(parts);
    throw new VolleyError(
      "SQL_ANALYSIS",
      `${name} is a view, which cannot be changed. For a table of that name, add its database`,
    );
  }

  /** Binds a query and passes it to `use`. Errors name the user's call of the action, which is `site`. */
  run<R>(node: QueryNode, call: Call, use: (query: BoundQuery) => Promise<R>): Promise<R> {
    return this.perform(describeQuery(node), call, async (action) => {
      const query = await BoundQuery.of(node, action);
      throwIfCancelled(call);
      return use(query);
    });
  }

  /** Runs an action, which may have several queries. The web UI shows it as `text`. */
  async perform<R>(text: string, call: Call, use: (action: Action) => Promise<R>): Promise<R> {
    const { site, signal, isDryRun = false } = call;
    const { context, settings, functions } = this;
    const cleanups: (() => void)[] = [];
    const onEnd = (cleanup: () => void) => void cleanups.push(cleanup);
    try {
      requireActionOptions({ signal }, site.operator);
      throwIfCancelled(call);
      const body = () =>
        Analyzer.using(settings.timeZone, (analyzer) =>
          use({
            context,
            settings,
            functions,
            analyzer,
            site,
            signal,
            isDryRun,
            onEnd,
            scannedFiles: new Map(),
            textColumns: new Set(),
          }),
        );
      const computation = { library: "sql", name: site.operator, site, text };
      return await (isDryRun ? body() : runComputation(context, computation, body));
    } catch (error) {
      throw withCallSite(error, site);
    } finally {
      for (const cleanup of cleanups) cleanup();
    }
  }
}

export function throwIfCancelled({ site, signal }: Call): void {
  if (signal?.aborted) throw new VolleyError("CANCELLED", `${site.operator} was cancelled`, { cause: signal.reason });
}

/** Returns the SQL text or the source of a DataFrame, and one line for each method that has transformed it. */
function describeQuery(last: QueryNode): string {
  const methods: string[] = [];
  let node = last;
  for (; typeof node.origin === "object"; node = node.origin) methods.push(`\n  .${node.site.operator}(…)`);
  return (node.origin ?? `${node.site.operator}(…)`).trim() + methods.reverse().join("");
}

/** Returns SQL text, followed by one comment for each DataFrame that was interpolated into it. */
export function describeText(text: string, subqueries: ReadonlyMap<string, QueryNode>): string {
  const comments = Array.from(subqueries, ([name, node]) => {
    const line = describeQuery(node).replaceAll("\n  .", ".").replace(/\s+/g, " ");
    return `\n-- ${name}: ${line.length > SUBQUERY_LENGTH_MAX ? `${line.slice(0, SUBQUERY_LENGTH_MAX)}…` : line}`;
  });
  return text.trim() + comments.join("");
}
