import type { PlannedStage } from "@volley/engine/plan/planned-job.js";
import type { TaskSpec } from "@volley/engine/runtime/task/task-spec.js";
import type { TaskDescription } from "../core/events.js";

/** Combines the core's task description with the planner's inputs into the spec that is sent to an executor. */
export function taskSpecOf(order: TaskDescription, stage: PlannedStage, seed: number): TaskSpec {
  const { pipeline, roots, inputs } = stage.task(order.partition);
  return {
    taskId: order.taskId,
    jobId: order.jobId,
    stageId: order.stageId,
    stageKey: stage.spec.stageKey,
    partition: order.partition,
    attempt: order.attempt,
    pipeline,
    roots,
    inputs,
    seed,
    ...(order.spills === undefined ? {} : { spills: order.spills }),
  };
}
