/**
 * Executes the scheduler core's instructions by resolving their ids to executors and stages and dispatching to them.
 */

import { withOriginalPlace } from "@volley/capture/warnings/watched-variables.js";
import { unreachable } from "@volley/engine/lib/assert.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import type { Warn } from "@volley/engine/lib/warning-codes.js";
import { blockName } from "@volley/engine/wire/block-id.js";
import type { Instruction } from "../core/events.js";
import { callbackFailed } from "../errors/job-errors.js";
import type { EventLog } from "../observe/event-log.js";
import type { CoreLoop } from "./core-loop.js";
import type { ExecutorLink } from "./executors/executor-link.js";
import type { ExecutorRegistry } from "./executors/executor-registry.js";
import type { TaskInspector } from "./executors/task-inspector.js";
import type { JobTable } from "./job-table.js";
import { eventOfNotification, type NotificationContext } from "./notification-events.js";

export interface InstructionExecutorDependencies {
  readonly loop: CoreLoop;
  readonly jobs: JobTable;
  readonly registry: ExecutorRegistry;
  readonly inspector: TaskInspector;
  readonly events: EventLog;
  readonly warn: Warn;
  readonly now: () => number;
}

type Removal = Parameters<ExecutorLink["remove"]>[0];
type InstructionOf<T extends Instruction["type"]> = Extract<Instruction, { type: T }>;

export class InstructionExecutor {
  readonly #dependencies: InstructionExecutorDependencies;
  readonly #notificationContext: NotificationContext;

  constructor(dependencies: InstructionExecutorDependencies) {
    this.#dependencies = dependencies;
    this.#notificationContext = {
      measured: (taskId) => dependencies.loop.end(taskId),
      stage: (stageId, jobIds) => dependencies.jobs.stage(stageId, jobIds),
      job: (jobId) => dependencies.jobs.get(jobId)?.label(),
      errorOf: (jobId, failure) => dependencies.jobs.errorOf(jobId, failure),
      executor: (executorId) => dependencies.registry.get(executorId)?.identity,
    };
  }

  /** Executes one instruction synchronously. */
  perform(instruction: Instruction): void {
    switch (instruction.type) {
      case "launch":
        return this.#launch(instruction);
      case "kill":
        return this.#kill(instruction);
      case "inspectTask":
        return void this.#inspect(instruction);
      case "accept":
        return this.#accept(instruction);
      case "discard":
        return this.#discard(instruction);
      case "removeOutput":
        return this.#removeFrom([instruction.executorId], {
          blocks: [blockName({ kind: "shuffle", ...instruction.shuffle })],
        });
      case "invalidateResults":
        return this.#dependencies.jobs.get(instruction.jobId)?.invalidateResults();
      case "jobFinished":
        return this.#dependencies.jobs.end(this.#dependencies.jobs.get(instruction.jobId));
      case "jobFailed":
        return this.#dependencies.jobs.failed(instruction.jobId, instruction.failure);
      case "stageFinished":
        return;
      case "removeShuffle":
        return this.#removeFrom(instruction.executorIds, { shuffleIds: [instruction.shuffleId] });
      case "removeRdd":
        return this.#removeFrom(instruction.executorIds, { rddIds: [instruction.rddId] });
      case "fence":
        return this.#dependencies.registry.fence(instruction.executorId, instruction.incarnation);
      case "endExecutor":
        return this.#dependencies.registry.end(instruction.executorId, instruction.incarnation);
      case "releaseExecutor":
        return void this.#dependencies.registry.decommission([instruction.executorId]);
      case "withdrawExecutors":
        return this.#dependencies.registry.withdrawExecutors(instruction.count);
      case "startExecutors":
        return this.#dependencies.registry.startExecutors(instruction.count);
      case "notification": {
        const event = eventOfNotification(instruction.notification, this.#notificationContext);
        if (event?.kind === "log" && event.level === "warn") this.#dependencies.warn(event.code, event.message);
        else if (event !== undefined) this.#dependencies.events.append(event);
        return;
      }
      default:
        unreachable(instruction);
    }
  }

  #launch({ executorId, incarnation, tasks }: InstructionOf<"launch">): void {
    const link = this.#dependencies.registry.get(executorId, incarnation);
    const lost: number[] = [];
    for (const task of tasks) {
      const stage = this.#dependencies.jobs.stage(task.stageId, [task.jobId]);
      if (link === undefined || stage === undefined) lost.push(task.taskId);
      else link.launch(task, stage);
    }
    if (lost.length > 0)
      this.#dependencies.loop.post({
        type: "launchFailed",
        executorId,
        incarnation,
        taskIds: lost,
        now: this.#dependencies.now(),
      });
  }

  async #inspect({ executorId, incarnation, taskId }: InstructionOf<"inspectTask">): Promise<void> {
    const position = await this.#dependencies.inspector.positionOf(taskId);
    this.#dependencies.loop.post({ type: "taskInspected", executorId, incarnation, taskId, position });
  }

  #kill({ executorId, incarnation, taskIds, reason }: InstructionOf<"kill">): void {
    const unsent = this.#dependencies.registry.get(executorId, incarnation)?.kill(taskIds, reason) ?? [];
    for (const taskId of taskIds) void this.#dependencies.inspector.saveProfile(taskId);
    const now = this.#dependencies.now();
    this.#dependencies.loop.postAll(
      unsent.map((taskId) => ({ event: { type: "taskKilled", executorId, incarnation, taskId, now } })),
    );
  }

  #accept({ jobIds, stageId, partition, taskId }: InstructionOf<"accept">): void {
    const end = this.#dependencies.loop.end(taskId);
    if (end === undefined) throw new VolleyError("INTERNAL", `task ${taskId} was accepted without having ended`);
    this.#dependencies.loop.forgetEnd(taskId);
    const jobs = jobIds.map((jobId) => this.#dependencies.jobs.get(jobId)).filter((job) => job !== undefined);
    for (const [index, job] of jobs.entries()) {
      try {
        // A warning may be an error, which fails each job that shares the task before it gets the result.
        for (const [message, code] of end.warnings ?? []) job.options.onWarning?.(code, withOriginalPlace(message));
        for (const finding of end.findings ?? []) job.options.onFinding?.(finding);
        if (end.keyTypes !== undefined) job.options.onKeyTypes?.(stageId, end.keyTypes);
        const isResult = job.resultStage.stageId === stageId;
        const { accumulators } = end;
        // Accumulators belong to the context, so updates are merged once even if several jobs share the task.
        if (
          index === 0 &&
          accumulators !== undefined &&
          (!isResult || job.isFirstAccumulatorUpdate(partition, accumulators))
        )
          job.options.onAccumulators(accumulators, partition, isResult ? undefined : stageId);
        if (isResult && job.cancellationError === undefined)
          job.acceptResult(partition, end.result ?? new Uint8Array(0));
      } catch (error) {
        this.#dependencies.jobs.cancel(job, callbackFailed("a result could not be processed", error));
      }
    }
  }

  #discard({ taskId, executorId, shuffle }: InstructionOf<"discard">): void {
    this.#dependencies.loop.forgetEnd(taskId);
    const blocks = [blockName({ kind: "result", taskId })];
    if (shuffle !== undefined) blocks.push(blockName({ kind: "shuffle", ...shuffle }));
    this.#removeFrom([executorId], { blocks });
  }

  #removeFrom(executorIds: Iterable<string>, removal: Removal): void {
    for (const executorId of executorIds) {
      const removed = this.#dependencies.registry.get(executorId)?.remove(removal);
      if (removed !== undefined) this.#dependencies.loop.sending(removed);
    }
  }
}
