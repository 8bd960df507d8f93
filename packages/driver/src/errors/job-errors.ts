/** Errors that an action rejects with when no task is at fault. */

import type { CallSite } from "@volley/engine/lib/call-sites/call-site.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import type { PlannedJob } from "@volley/engine/plan/planned-job.js";

/** For an action that was called before `stop()` but had not started yet, usually because it was not awaited. */
export function stoppedError(): VolleyError {
  return new VolleyError(
    "CONTEXT_STOPPED",
    "the context was stopped before this action had started; `await` it, then stop the context",
  );
}

export function cancelledError(plan: PlannedJob, reason: string): VolleyError {
  return new VolleyError("CANCELLED", `${plan.description} was cancelled: ${reason}`);
}

export function cancelledBySignal(plan: PlannedJob, signal: AbortSignal): VolleyError {
  return new VolleyError("CANCELLED", `${plan.description} was cancelled by its signal`, { cause: signal.reason });
}

/** A cancelled action stops waiting for an unavailable store, and the storage's error is then only a consequence. */
export function asCancellation(error: unknown, site: CallSite): unknown {
  if (!VolleyError.is(error, "FILE_UNREADABLE") && !VolleyError.is(error, "OUTPUT_FAILED")) return error;
  return new VolleyError("CANCELLED", `${site} was cancelled`, { cause: error });
}

export function resultTooLarge(plan: PlannedJob, bytes: number, bytesMax: number): VolleyError {
  const sizes = `${mebibytes(bytes)} MiB so far of ${mebibytes(bytesMax)} MiB`;
  return new VolleyError(
    "RESULT_TOO_LARGE",
    `the results of ${plan.description} exceed maxResultSizeMiB: ${sizes}; use take, toLocalIterator or saveAsTextFile, or raise maxResultSizeMiB`,
  );
}

function mebibytes(bytes: number): string {
  return (bytes / (1 << 20)).toFixed(bytes < 10 << 20 ? 1 : 0);
}

/** Converts an exception from a driver-side callback to its job's error. */
export function callbackFailed(what: string, error: unknown): VolleyError {
  if (VolleyError.is(error)) return error;
  return new VolleyError("INTERNAL", `${what}: ${error instanceof Error ? error.message : String(error)}`, {
    cause: error,
  });
}
