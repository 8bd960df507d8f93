/** Wraps user functions that merge task results on the driver, so that their errors look like task errors. */

import type { CallSite } from "../lib/call-sites/call-site.js";
import { VolleyError } from "../lib/errors.js";
import { threeWayComparator } from "../lib/keys/three-way-comparator.js";
import { describeThrown } from "./describe-thrown.js";

type Merge = (a: never, b: never) => unknown;

function formatLocation({ place }: CallSite): string {
  return place.file === "" ? "" : `\n  at ${place.file}:${place.line}:${place.column}`;
}

/**
 * Wraps `f` so that its errors become USER_FUNCTION_FAILED at the action's call site, and returning a promise throws
 * PROMISE_IN_SYNC_FUNCTION.
 */
export function onDriver(f: Merge, site: CallSite): (a: unknown, b: unknown) => unknown {
  const details = () => ({ operator: site.operator, place: site.place });
  return (a, b) => {
    let merged: unknown;
    try {
      merged = f(a as never, b as never);
    } catch (cause) {
      if (VolleyError.is(cause)) throw cause;
      const thrown = cause instanceof Error ? `${cause.name}: ${cause.message}` : describeThrown(cause);
      const message = `the function given to ${site.operator} threw ${thrown}\n  on the driver, during ${site.toString()}${formatLocation(site)}`;
      throw new VolleyError("USER_FUNCTION_FAILED", message, { cause, details: details() });
    }
    if (typeof merged === "object" && merged !== null && typeof (merged as { then?: unknown }).then === "function") {
      throw new VolleyError(
        "PROMISE_IN_SYNC_FUNCTION",
        `the function given to ${site.operator} returned a promise; it must be synchronous${formatLocation(site)}`,
        { details: details() },
      );
    }
    return merged;
  };
}

/**
 * Like `onDriver`, for a comparator. Also rejects a non-numeric result, such as that of `a > b`, which would silently
 * leave the rows unsorted.
 */
export function comparatorOnDriver(compare: Merge, site: CallSite): (a: unknown, b: unknown) => number {
  const order = onDriver(compare, site);
  return threeWayComparator((a, b) => {
    const sign = order(a, b);
    if (typeof sign === "number") return sign;
    const message = `the comparator passed to ${site.operator} must return a number, negative if a comes before b, but returned ${String(sign)}${typeof sign === "bigint" ? "n; use Number(a - b)" : ""}`;
    throw new VolleyError("INVALID_ARGUMENT", `${message}${formatLocation(site)}`, {
      details: { operator: site.operator, place: site.place },
    });
  });
}
