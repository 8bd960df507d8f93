/** What changes while the driver's inspector is open. See docs/guide/debugging.md. */

import { url } from "node:inspector";
import type { CoreLimits } from "../core/limits.js";

/** Whether a debugger can attach to this process. Volley itself never opens an inspector's port. */
export function isDebugged(): boolean {
  return url() !== undefined;
}

/** A debugger may hold any thread for any time, and must not make the scheduler fail or repeat its work. */
export const DEBUGGING_LIMITS: Partial<CoreLimits> = {
  heartbeatTimeoutMs: Number.POSITIVE_INFINITY,
  missingTaskMs: Number.POSITIVE_INFINITY,
  noExecutorsMs: Number.POSITIVE_INFINITY,
  startTimeoutMs: Number.POSITIVE_INFINITY,
};
