import type { CallSite } from "../lib/call-sites/call-site.js";
import type { RddNode } from "../lineage/node.js";
import { keptCalls } from "../operators/narrow/kept-calls.js";
import type { RddServices } from "./rdd-context.js";

export interface RowsOfAction {
  readonly services: RddServices;
  readonly node: RddNode;
}

/** Runs an action whose `first` job finds what its later jobs over the same rows need. Costly rows are computed once. */
export async function readTwice<Found, Result>(
  { services, node }: RowsOfAction,
  site: CallSite,
  first: (rows: RowsOfAction) => Promise<Found>,
  then: (rows: RowsOfAction, found: Found) => Promise<Result>,
): Promise<Result> {
  const rows = { services, node: keptCalls(services.lineage.nodeFactoryAt(site), node) };
  const keeping = services.lineage.keepInputOf(rows.node);
  try {
    return await then(rows, await keeping.fill(() => first(rows)));
  } finally {
    keeping.release();
  }
}
