/** The scheduler's state for one stage of the active jobs. Jobs that write the same shuffle share a stage. */

import type { StageShape } from "./events.js";
import type { Job } from "./job.js";
import type { Shuffle } from "./map-outputs.js";
import type { TaskSet } from "./task-set.js";
import type { StageState } from "./transitions.js";

export interface StageMember {
  readonly job: Job;
  readonly shape: StageShape;
}

export interface Stage {
  /** The id assigned by the first job that submitted the stage. Used in diagnostics and for the scheduling order. */
  readonly stageId: number;
  /**
   * Each job's view of the stage, oldest job first. Every plan assigns its own stage ids, even for a shuffle that
   * another plan also writes.
   */
  readonly members: Map<number, StageMember>;
  /** The shuffle it writes; undefined for result stages. */
  readonly shuffle: Shuffle | undefined;
  /** The distinct shuffles that the stage reads. */
  readonly parents: readonly Shuffle[];
  readonly size: number;
  readonly isBarrier: boolean;
  state: StageState;
  /** Whether the stage's output is needed and incomplete. If so, its parents' outputs are needed too. */
  isActive: boolean;
  /** The number of active stages that read its output, plus the number of jobs whose final stage it is. */
  demand: number;
  /** The number of parents whose output is incomplete. */
  missingParents: number;
  /** Set while the stage is active. A result stage keeps its task set until its job ends. */
  tasks: TaskSet | undefined;
  /** For result stages, the next attempt number of each partition. Map stages track this in Shuffle. */
  nextAttempt: Uint32Array | undefined;
  /** Incremented on each start and whenever an accepted partition is invalidated. */
  run: number;
  /** Whether the current run has started (`stageStarted` was emitted) and not yet ended. */
  isStarted: boolean;
  /** The most tasks that were done at once since the stage last finished. Only exceeding it counts as progress. */
  mostDone: number;
  /** A description of each run that ended in a fetch failure since the stage last made progress. */
  readonly fetchFailures: string[];
  /** Fetch failures from runs up to this one have already been counted. */
  fetchFailedUpTo: number;
  /** Whether the stage is in the scheduling queue. */
  isQueued: boolean;
  /** Whether the stage is in the graph's worklist. */
  isTouched: boolean;
  /** For barrier stages, the time since which the cluster has had too few slots, or -1 if it has enough. */
  starvedSince: number;
}

/** Returns the job that owns the stage, which is its oldest member. */
export function ownerOf(stage: Stage): StageMember {
  return stage.members.values().next().value as StageMember;
}

export function isComplete(stage: Stage): boolean {
  if (stage.shuffle !== undefined) return stage.shuffle.isComplete;
  return stage.size === 0 || stage.tasks?.doneCount === stage.size;
}
