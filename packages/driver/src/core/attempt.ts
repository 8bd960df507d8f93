/** One attempt of a task. It exists from launch until its executor reports the outcome or is lost. */

import type { Failure } from "@volley/engine/lib/errors.js";
import type { TaskDescription } from "./events.js";
import type { Executor } from "./executors.js";
import type { Job } from "./job.js";
import type { Stage } from "./stage.js";
import type { AttemptState } from "./transitions.js";

export interface Attempt {
  readonly order: TaskDescription;
  /** Index of the partition in the stage's partition list. */
  readonly index: number;
  readonly stage: Stage;
  readonly executor: Executor;
  /** The job that the attempt was launched for. */
  readonly job: Job;
  /** The stage run that launched the attempt. */
  readonly run: number;
  /** The scheduler step that launched the attempt. The attempt does not know about later changes. */
  readonly launchedStep: number;
  readonly launchedAt: number;
  /** The driver's estimate of when the attempt got a slot, or -1 while it is queued on the executor. */
  startedAt: number;
  /** The last time the executor was known to have this attempt. */
  seenAt: number;
  /** When the last kill request was sent. */
  killRequestedAt: number;
  state: AttemptState;
  /** Whether the attempt runs in isolation, with no other task on its executor. */
  readonly isIsolated: boolean;
  /** Whether the attempt has run for too long, and its stack has been requested. */
  isOverdue: boolean;
  /** Set if the attempt was killed for running too long, which is reported as its failure. */
  timeout: Failure | undefined;
  /** During speculation, the other running attempt of the same partition. */
  otherAttempt: Attempt | undefined;
}
