/** Stores a finished task's output on this executor and builds the task's report for the driver. */

import type { Failure } from "@volley/engine/lib/errors.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import type { TaskMetrics } from "@volley/engine/runtime/task/task-metrics.js";
import type { TaskSpec } from "@volley/engine/runtime/task/task-spec.js";
import type { ExecutorConfig } from "@volley/engine/wire/executor-config.js";
import { INLINE_RESULT_BYTES_MAX } from "@volley/engine/wire/limits.js";
import type { TaskEnd } from "@volley/engine/wire/messages.js";
import { encodeSegmentIndex } from "@volley/engine/wire/segment-index.js";
import type { BlockManager } from "../blocks/block-manager.js";
import { localDiskError, withLocalDiskFault } from "../io/local-disk-error.js";
import type { TaskReport } from "../net/reporter.js";
import { failureOf } from "../shared/failure.js";
import type { TaskSuccess } from "../shared/slot-messages.js";
import type { TaskEnding } from "./pool-state.js";

export async function reportOf(
  task: TaskSpec,
  ending: TaskEnding,
  blocks: BlockManager,
  { executorId, localDir }: Pick<ExecutorConfig, "executorId" | "localDir">,
): Promise<TaskReport> {
  const { taskId } = task;
  if (ending.outcome === "killed") return { end: { outcome: "killed", taskId }, frames: [] };
  if (ending.outcome === "succeeded") {
    try {
      return await successReport(task, ending, blocks);
    } catch (cause) {
      const error = VolleyError.is(cause) ? cause : localDiskError("store a task's output", localDir, cause);
      return failureReport(task, failureOf(error), ending.metrics, ending.runMs, executorId);
    }
  }
  return failureReport(task, withLocalDiskFault(ending.failure, localDir), ending.metrics, ending.runMs, executorId);
}

async function successReport(
  task: TaskSpec,
  ending: TaskEnding & { outcome: "succeeded" },
  blocks: BlockManager,
): Promise<TaskReport> {
  const { success, metrics, runMs } = ending;
  const frames: Uint8Array[] = [];
  const end: TaskEnd = {
    outcome: "succeeded",
    taskId: task.taskId,
    result: await storeResult(task, success, blocks, frames),
    metrics: { ...metrics, resultBytes: success.result?.byteLength ?? 0 },
    runMs,
    ...(success.mapOutput === undefined
      ? {}
      : { mapOutput: await storeMapOutput(task, success.mapOutput, blocks, frames) }),
    ...(success.mapOutput?.frequentKey === undefined ? {} : { frequentKey: success.mapOutput.frequentKey }),
    ...(success.warnings === undefined ? {} : { warnings: success.warnings }),
    ...(success.findings === undefined ? {} : { findings: success.findings }),
    ...(success.keyTypes === undefined ? {} : { keyTypes: success.keyTypes }),
    ...(success.accumulators === undefined ? {} : { accumulators: frames.push(success.accumulators) - 1 }),
  };
  return { end, frames };
}

async function storeResult(
  task: TaskSpec,
  success: TaskSuccess,
  blocks: BlockManager,
  frames: Uint8Array[],
): Promise<(TaskEnd & { outcome: "succeeded" })["result"]> {
  const { result } = success;
  if (result === undefined) return { at: "none" };
  if (result.byteLength <= INLINE_RESULT_BYTES_MAX) return { at: "frame", frame: frames.push(result) - 1 };
  await blocks.putResult({ kind: "result", taskId: task.taskId }, result);
  return { at: "executor", bytes: result.byteLength };
}

async function storeMapOutput(
  task: TaskSpec,
  output: NonNullable<TaskSuccess["mapOutput"]>,
  blocks: BlockManager,
  frames: Uint8Array[],
) {
  const { keys, spills, shuffleId } = output;
  const id = { kind: "shuffle", shuffleId, mapPartition: task.partition, attempt: task.attempt } as const;
  await blocks.putMapOutput(id, output);
  return {
    index: frames.push(encodeSegmentIndex(output)) - 1,
    ...(keys === undefined ? {} : { keys }),
    ...(spills === undefined ? {} : { spills: [...spills] }),
  };
}

function failureReport(
  task: TaskSpec,
  failure: Failure,
  metrics: TaskMetrics | undefined,
  runMs: number,
  executorId: string,
): TaskReport {
  const { stageId, partition, attempt } = task;
  const details = { stageId, partition, attempt, executorId, ...failure.details };
  return {
    end: { outcome: "failed", taskId: task.taskId, failure: { ...failure, details }, metrics: { ...metrics }, runMs },
    frames: [],
  };
}
