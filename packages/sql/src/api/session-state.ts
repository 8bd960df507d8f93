/** The state that a session shares with its DataFrames, and the frame in which each of their actions runs. */

import { type ActionOptions, type VolleyContext, VolleyError } from "volley";
import { type CallSite, requireActionOptions, runComputation, withCallSite } from "volley/extend";
import { Analyzer } from "../analysis/analyzer.js";
import { BoundQuery } from "../execution/bound-query.js";
import type { QueryNode } from "../execution/query-builder.js";
import type { FunctionDefinition } from "../execution/user-function.js";
import type { SessionSettings } from "../sources/table.js";

/** Without a limit, the description of nested queries could grow exponentially. */
const SUBQUERY_LENGTH_MAX = 200;

export class SessionState {
  readonly context: VolleyContext;
  readonly settings: SessionSettings;
  /** By name in lower case. */
  readonly views = new Map<string, QueryNode>();
  /** By name in lower case. */
  readonly functions = new Map<string, FunctionDefinition>();

  constructor(context: VolleyContext, settings: SessionSettings) {
    this.context = context;
    this.settings = settings;
  }

  /** Binds a query and passes it to `use`. Errors name the user's call of the action, which is `site`. */
  async run<R>(
    node: QueryNode,
    { site, signal, isDryRun = false }: { site: CallSite; isDryRun?: boolean } & ActionOptions,
    use: (query: BoundQuery) => Promise<R>,
  ): Promise<R> {
    const { context, settings } = this;
    const throwIfCancelled = () => {
      if (signal?.aborted)
        throw new VolleyError("CANCELLED", `${site.operator} was cancelled`, { cause: signal.reason });
    };
    try {
      requireActionOptions({ signal }, site.operator);
      throwIfCancelled();
      const body = () =>
        Analyzer.using(settings.timeZone, async (analyzer) => {
          const query = await BoundQuery.of(node, { context, settings, analyzer, site, signal, isDryRun });
          throwIfCancelled();
          return await use(query);
        });
      const computation = { library: "sql", name: site.operator, site, text: describeQuery(node) };
      return await (isDryRun ? body() : runComputation(context, computation, body));
    } catch (error) {
      throw withCallSite(error, site);
    }
  }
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
