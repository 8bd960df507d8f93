/** Warnings for callbacks that suit `Array.prototype.reduce`, but cannot merge two partial results. */

import { countsItsCalls } from "../analysis/merge-functions.js";
import type { CallSite } from "../lib/call-sites/call-site.js";
import { showValue } from "../lib/text/show-value.js";
import { CHECKED_RESULTS_MAX, isUnchanged } from "../lib/zero-check.js";
import type { RddServices } from "./rdd-context.js";

function warn({ events }: RddServices, message: string): void {
  events.postEvent({ kind: "warning", code: "MERGE_DEPENDS_ON_PARTITIONS", message });
}

/** Warns of a function such as `(n) => n + 1`. Returns whether it did. */
export function warnIfCounting(services: RddServices, f: Function, site: CallSite): boolean {
  if (!countsItsCalls(f)) return false;
  const instead = site.operator.includes("ByKey") ? "aggregateByKey" : "aggregate";
  warn(
    services,
    `the function given to ${site} ignores its second argument, which can be the total of many rows, so the result depends on the partitions. To count, use ${instead}(0, (n) => n + 1, (a, b) => a + b)`,
  );
  return true;
}

/** Warns if `merge(zero, result)` differs from the result of a partition. It modifies none of its arguments. */
export function warnIfZeroChangesResults(
  services: RddServices,
  zero: unknown,
  merge: (a: unknown, b: unknown) => unknown,
  results: readonly unknown[],
  site: CallSite,
): void {
  for (const result of results.slice(0, CHECKED_RESULTS_MAX)) {
    const merged = merge(services.cloneValue(zero), services.cloneValue(result));
    if (isUnchanged(result, merged)) continue;
    warn(
      services,
      `${site} also merges the results of partitions with its function, and merging ${showValue(result)} into the initial value gave ${showValue(merged)}. The answer therefore depends on the partitions. Use aggregate(zero, addRow, mergeResults), with a zero that changes nothing`,
    );
    return;
  }
}
