/** The scheduler's state for one job. */

import type { Stage } from "./stage.js";
import type { JobState } from "./transitions.js";

export interface Job {
  readonly jobId: number;
  readonly pool: string;
  /** Whether results are irrevocable once they have been delivered. */
  readonly isFinal: boolean;
  readonly isInStream: boolean;
  state: JobState;
  /** Parents first. */
  stages: readonly Stage[];
  /** The job finishes when this stage is done. */
  final: Stage | undefined;
  readonly submittedAt: number;
  /** The number of this job's running attempts, excluding those being killed. */
  runningCount: number;
}
