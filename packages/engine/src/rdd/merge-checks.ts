/** Applies the checks of reducer-check.ts on the driver. */

import type { CallSite } from "../lib/call-sites/call-site.js";
import { VolleyError } from "../lib/errors.js";
import { showValue } from "../lib/text/show-value.js";
import { onDriver } from "../lineage/on-driver.js";
import { countingFault, MERGE_REMEDY, ReducerCheck, ZeroCheck } from "../runtime/aggregate/reducer-check.js";
import type { RddBase } from "./rdd-base.js";
import type { RddServices } from "./rdd-context.js";

function refuse({ events }: RddServices, message: string): void {
  events.postEvent({ kind: "warning", code: "MERGE_DEPENDS_ON_PARTITIONS", message: `${message}. ${MERGE_REMEDY}` });
}

/** Merges the results of a reducer's tasks on the driver. Each may be marked, so each must pass through one of these functions. */
export function mergeOfReduced(services: RddServices, f: (a: never, b: never) => unknown, site: CallSite) {
  const merge = onDriver(f, site);
  const check = new ReducerCheck(merge, (message) => refuse(services, `${site}: ${message}`));
  const first = (sent: unknown) => check.unmarked(sent);
  const next = (total: unknown, sent: unknown) => merge(total, check.unmarked(sent, [total]));
  return { first, next, all: ([head, ...others]: readonly unknown[]) => others.reduce(next, first(head)) };
}

/**
 * Refuses a function such as `(n) => n + 1`, unless `node` may have a single partition, which needs no merge. Returns the message
 * for any function that counts its calls, with which the caller must refuse a merge if it comes to one.
 */
export function checkCounting({ services, node }: RddBase, f: Function, site: CallSite): string | undefined {
  const fault = countingFault(f, site.operator);
  if (fault === undefined) return undefined;
  const message = `the function given to ${site} ${fault.problem}`;
  if (!fault.isInField && (services.lineage.knownPartitions(node) ?? 1) > 1) refuse(services, message);
  return message;
}

/** Refuses a function such as `(a, b) => ({ n: a.n + 1 })` for a stream, which always merges the totals of its batches. */
export function refuseCountInField(f: Function, method: string): void {
  const fault = countingFault(f, method);
  if (fault?.isInField)
    throw new VolleyError("MERGE_DEPENDS_ON_PARTITIONS", `the function given to ${method} ${fault.problem}`);
}

/** Call it with the result of `checkCounting`, once the results of the partitions are known. */
export function refuseMerge(services: RddServices, message: string | undefined, results: readonly unknown[]): void {
  if (message !== undefined && results.length > 1) refuse(services, message);
}

/** Refuses a fold if `merge(zero, result)` differs from the result of a partition. It modifies none of its arguments. */
export function checkZero(
  services: RddServices,
  zero: unknown,
  merge: (a: unknown, b: unknown) => unknown,
  results: readonly unknown[],
  site: CallSite,
): void {
  const check = new ZeroCheck((result) => merge(services.cloneValue(zero), services.cloneValue(result)));
  for (const result of results) {
    const change = check.changeOf(result);
    if (change === undefined) continue;
    refuse(
      services,
      `${site} also merges the results of partitions with its function, and merging ${showValue(result)} into the initial value gave ${showValue(change.merged)}. The answer therefore depends on the partitions. Use aggregate(zero, addRow, mergeResults), with a zero that changes nothing`,
    );
    return;
  }
}
