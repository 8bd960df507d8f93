/**
 * Runs CACHE, UNCACHE and REFRESH TABLE. Spark renews a cache when a table changes. So a table, and a view that reads one,
 * are not stored at all: every action sees their latest rows.
 */

import type { QueryNode } from "../../execution/query-builder.js";
import { DataFrame, nodeToCached } from "../data-frame.js";
import { joinName } from "../table-names.js";
import { createView, type Execution } from "./run-definitions.js";
import type { Name, Statement } from "./statement.js";

export async function cacheTable(
  execution: Execution,
  { name, isLazy, query }: Statement<"cache">,
): Promise<undefined> {
  const { session, site, signal } = execution;
  if (query !== undefined)
    await createView(execution, {
      kind: "createView",
      name: name.join("."),
      ifTaken: "fail",
      columns: undefined,
      query,
    });
  const view = await viewNamed(execution, name);
  if (view === undefined || view.cached !== undefined) return;
  const tables = await session.run(view, { site, signal, isDryRun: true }, async (rows) => [...rows.tables.values()]);
  if (tables.some(({ delta }) => delta !== undefined)) return;
  const cached = new DataFrame(session, view).cache();
  if (!isLazy) await cached.isEmpty({ signal });
}

export async function uncacheTable(
  execution: Execution,
  statement: Statement<"uncache" | "refresh">,
): Promise<undefined> {
  const { session } = execution;
  const { name } = statement;
  if (statement.kind === "uncache" && statement.ifExists && !session.views.has(name.join(".").toLowerCase())) return;
  const view = await viewNamed(execution, name);
  const cached = view && nodeToCached.get(view);
  await cached?.unpersist();
  if (statement.kind === "refresh") cached?.cache();
}

/** Returns undefined for a table, and throws if there is neither. */
async function viewNamed({ session, signal }: Execution, name: Name): Promise<QueryNode | undefined> {
  const view = session.views.get(name.join(".").toLowerCase());
  if (view === undefined) await session.owner.table(joinName(name)).columns({ signal });
  return view;
}
