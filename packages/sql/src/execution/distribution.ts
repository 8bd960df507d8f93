/** Chooses between running a query as one DuckDB query and distributing it. */

import { availableParallelism } from "node:os";
import type { Action } from "../sources/table.js";

/** The masters that have one executor on the driver's machine, with its number of slots. */
const ONE_LOCAL_EXECUTOR = /^local(?:\[\s*(\d+|\*)\s*\]|-cluster\[\s*1\s*,\s*(\d+)\s*,.*\])?$/;

/** The number of slots that one DuckDB query may use, or the reason for which the query is distributed. */
export type Distribution = { readonly slots: number } | { readonly reason: string };

/** `reason` is why this query in particular has to be distributed. */
export function chooseDistribution({ context, settings }: Action, reason: string | undefined): Distribution {
  if (settings.distribute === "always") return { reason: 'distribute is "always"' };
  const match = ONE_LOCAL_EXECUTOR.exec(context.master.trim());
  if (match === null) return { reason: "the master is not a single local executor" };
  if (reason !== undefined) return { reason };
  const slots = match[1] ?? match[2] ?? "1";
  return { slots: slots === "*" ? Math.min(availableParallelism(), context.defaultParallelism) : Number(slots) };
}

/** Returns the first line of `explain()`. */
export function describeDistribution(distribution: Distribution): string {
  if ("reason" in distribution) return `Distributed, because ${distribution.reason}`;
  return `One DuckDB query on the local executor, with up to ${distribution.slots} ${distribution.slots === 1 ? "thread" : "threads"}`;
}
