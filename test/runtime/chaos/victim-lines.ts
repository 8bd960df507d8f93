/** The victim's start-up options and its messages on stdout. */

import { createHash } from "node:crypto";
import type { WorkloadName } from "./workloads.js";

export interface VictimOptions {
  readonly workload: WorkloadName;
  readonly master: string;
  readonly directory: string;
  readonly executorLossTimeoutMs: number;
  readonly heartbeatIntervalMs: number;
  readonly decommissionTimeoutMs: number;
}

export type VictimLine =
  | { readonly kind: "executors"; readonly pids: readonly number[] }
  /** A task started or ended. */
  | { readonly kind: "tick" }
  | { readonly kind: "lost"; readonly executorId: string; readonly reason: string }
  /** Map outputs that have to be computed again. */
  | { readonly kind: "outputsLost"; readonly count: number }
  | { readonly kind: "answer"; readonly digest: string }
  /** `code` is undefined if the error was not a VolleyError. */
  | { readonly kind: "error"; readonly code: string | undefined; readonly message: string };

/** Answers are reported as digests, because some are megabytes long. */
export const digestOf = (answer: unknown): string => createHash("sha256").update(JSON.stringify(answer)).digest("hex");
