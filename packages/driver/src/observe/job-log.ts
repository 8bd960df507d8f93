/**
 * Turns events into the log lines of a job that nobody watches: stages, progress, lost executors and failed attempts.
 * It prints only fields of events, which have already been redacted.
 */

import type { Warn, WarningCode } from "@volley/engine/lib/warning-codes.js";
import { DEFAULT_LIMITS } from "../core/limits.js";
import { Runtimes } from "../core/speculation.js";
import type { EventOf, VolleyEvent } from "./events.js";
import { formatRows } from "./row-progress.js";
import { RowTimes } from "./row-times.js";
import { StageProgress } from "./stage-progress.js";
import { formatDuration } from "./units.js";

const PROGRESS_INTERVAL_MS = 60_000;
const TICK_MS = 1_000;
/** An iterative job has thousands of stages. After this many, only those that take a while are logged. */
const STAGES_ALWAYS_LOGGED = 100;
const SHORT_STAGE_MS = 1_000;
/** The limit on the lines about failed attempts, and on those about slow tasks, in one run of a stage. */
const LINES_PER_STAGE_MAX = 5;
const SLOW_TASK_MS = 300_000;
const SLOW_TASK_MEDIANS = 10;
const SLOW_ROW_MS = 60_000;
const SLOW_ROW_MEANS = 100;
/** The lines of a warning that show the row and the stack of its task. */
const POSITION_LINES_MAX = 11;
const MESSAGE_LENGTH_MAX = 400;
/** The reasons for which Volley or the cluster removes an executor on purpose. */
const PLANNED_REMOVALS = ["stopped", "decommissioned"];

export interface JobLogOptions {
  /** With a local master, a failed attempt is no warning unless its functions run again, so that a bug prints only its error. */
  readonly isLocal: boolean;
  readonly maxTaskAttempts: number | undefined;
  readonly eventLogDir?: string | undefined;
}

type WriteLine = (kind: "info" | WarningCode, message: string) => void;

interface LoggedStage {
  readonly progress: StageProgress;
  readonly runtimes: Runtimes;
  readonly partitionToFailures: Map<number, number>;
  /** The partitions whose next attempt repeats calls of the user's functions, and what has happened to the last one. */
  readonly partitionToInterruption: Map<number, string>;
  readonly retriedPartitions: Set<number>;
  readonly callsFunctions: boolean;
  isAnnounced: boolean;
  reportedMs: number;
  failures: number;
  slowTasks: number;
  readonly rowTimes: RowTimes;
  /** A retry meets the same row again. */
  readonly partitionsWithSlowRow: Set<number>;
}

interface LoggedExecutor {
  readonly host: string;
  readonly slots: number;
  /** In the order of their launch, so the first `slots` are running and the others are queued. */
  readonly tasks: Map<number, { readonly start: EventOf<"taskStart">; runningSinceMs?: number; isReported?: true }>;
}

export class JobLog {
  /** Returns the row and the stack of a running task. The driver sets it. */
  describeTask: ((taskId: number) => Promise<string | undefined>) | undefined;
  readonly #options: JobLogOptions;
  readonly #write: WriteLine;
  readonly #warn: Warn;
  readonly #stages = new Map<number, LoggedStage>();
  readonly #executors = new Map<string, LoggedExecutor>();
  /** The ids of the executors that are being decommissioned. */
  readonly #leaving = new Set<string>();
  /** The loss of an executor is followed, in the same turn, by events about what it held. */
  #loss: { tasks: number; outputs: number } | undefined;
  #stageCount = 0;
  #timer: NodeJS.Timeout | undefined;
  #isStopping = false;

  /** `write` only prints a line, while `warn` also adds an event to the log. */
  constructor(options: JobLogOptions, write: WriteLine, warn: Warn) {
    this.#warn = warn;
    this.#options = options;
    this.#write = write;
  }

  /** The event log subscriber. */
  add(event: VolleyEvent): void {
    switch (event.kind) {
      case "applicationStart":
        return this.#onStart(event);
      case "executorAdded":
        return this.#onExecutorAdded(event);
      case "executorDecommissioning":
        this.#leaving.add(event.executorId);
        return;
      case "executorRemoved":
        return this.#onExecutorRemoved(event);
      case "mapOutputLost":
        if (this.#loss !== undefined && event.isNeeded !== false) this.#loss.outputs += event.mapPartitions.length;
        return;
      case "stageSubmitted":
        return this.#onStageStart(event);
      case "stageCompleted":
        return this.#onStageEnd(event);
      case "taskStart":
      case "taskEnd":
        return this.#onTask(event);
      case "taskProgress":
        this.#stages.get(event.stageId)?.rowTimes.add(event);
        return this.#stages.get(event.stageId)?.progress.add(event);
    }
  }

  onStopping(reason: string): void {
    this.#isStopping = true;
    clearInterval(this.#timer);
    this.#write("info", `the application is stopping: ${reason}`);
  }

  #onStart({ applicationId, appName, master }: EventOf<"applicationStart">): void {
    const { eventLogDir } = this.#options;
    const eventLog = eventLogDir === undefined ? "no event log" : `its event log in ${eventLogDir}`;
    this.#write("info", `application ${applicationId} (${appName}) started on ${master}, with ${eventLog}`);
    this.#timer = setInterval(() => this.#tick(Date.now()), TICK_MS).unref();
  }

  #onExecutorAdded({ executorId, host, slots }: EventOf<"executorAdded">): void {
    this.#executors.set(executorId, { host, slots, tasks: new Map() });
    this.#write("info", `executor ${executorId} on ${host} has joined, with ${counted(slots, "slot")}`);
  }

  #onExecutorRemoved({ executorId, reason, detail }: EventOf<"executorRemoved">): void {
    const executor = this.#executors.get(executorId);
    const name = `executor ${executorId} on ${executor?.host}`;
    this.#executors.delete(executorId);
    this.#leaving.delete(executorId);
    if (this.#isStopping) return;
    for (const { start } of [...(executor?.tasks.values() ?? [])].slice(0, executor?.slots))
      this.#noteInterruption(start, `${name} was lost`);
    const loss = { tasks: 0, outputs: 0 };
    this.#loss = loss;
    queueMicrotask(() => {
      this.#loss = undefined;
      const isPlanned = PLANNED_REMOVALS.includes(reason);
      const what = `${name} was ${isPlanned ? "removed" : "lost"} (${firstLine(detail) || reason})`;
      const repeated = `${counted(loss.tasks, "task")} and ${counted(loss.outputs, "map output")} run again`;
      this.#write(isPlanned ? "info" : "CLUSTER_PROBLEM", `${what}: ${repeated}`);
    });
  }

  #onStageStart(event: EventOf<"stageSubmitted">): void {
    const stage: LoggedStage = {
      progress: new StageProgress(event),
      runtimes: new Runtimes(),
      partitionToFailures: new Map(),
      partitionToInterruption: new Map(),
      retriedPartitions: new Set(),
      callsFunctions: event.callsFunctions === true,
      isAnnounced: false,
      reportedMs: event.timeMs,
      failures: 0,
      slowTasks: 0,
      rowTimes: new RowTimes(),
      partitionsWithSlowRow: new Set(),
    };
    this.#stages.set(event.stageId, stage);
    this.#stageCount++;
    if (this.#stageCount <= STAGES_ALWAYS_LOGGED) this.#announce(stage);
  }

  #announce(stage: LoggedStage): void {
    stage.isAnnounced = true;
    this.#write("info", `${nameOf(stage)} started: ${counted(stage.progress.tasks, "task")}`);
  }

  #onStageEnd({ stageId, outcome, message = "", timeMs }: EventOf<"stageCompleted">): void {
    const stage = this.#stages.get(stageId);
    this.#stages.delete(stageId);
    if (stage === undefined) return;
    const { startedMs, done, tasks } = stage.progress;
    const unlogged = stage.failures - LINES_PER_STAGE_MAX;
    if (unlogged > 0) this.#write(this.#failureKind, `stage ${stageId}: ${counted(unlogged, "more attempt")} failed`);
    const duration = formatDuration(timeMs - startedMs);
    if (outcome === "failed") this.#write("info", `${nameOf(stage)} failed after ${duration}: ${firstLine(message)}`);
    else if (done < tasks) this.#write("info", `${nameOf(stage)} was interrupted after ${done} of ${tasks} tasks`);
    else if (stage.isAnnounced || timeMs - startedMs >= SHORT_STAGE_MS)
      this.#write("info", `${nameOf(stage)} finished in ${duration}`);
  }

  #onTask(event: EventOf<"taskStart" | "taskEnd">): void {
    const stage = this.#stages.get(event.stageId);
    stage?.progress.add(event);
    const tasks = this.#executors.get(event.executorId)?.tasks;
    if (event.kind === "taskStart") {
      tasks?.set(event.taskId, { start: event });
      if (stage !== undefined) this.#warnOfRetry(stage, event.partition);
      return;
    }
    tasks?.delete(event.taskId);
    stage?.rowTimes.add(event);
    if (event.outcome === "lost") this.#onLostTask(event);
    if (event.outcome === "succeeded") stage?.runtimes.add(event.runMs);
    if (event.outcome === "failed" && stage !== undefined) this.#onFailure(stage, event);
  }

  #onLostTask(event: EventOf<"taskEnd">): void {
    if (this.#loss !== undefined) this.#loss.tasks++;
    // A launch can fail after its task has begun. An executor that is leaving returns only tasks that have not.
    else if (this.#executors.has(event.executorId) && !this.#leaving.has(event.executorId))
      this.#noteInterruption(event, `executor ${event.executorId} was lost or did not answer`);
  }

  #onFailure(stage: LoggedStage, event: EventOf<"taskEnd">): void {
    const { stageId, partition, executorId, code, place, message = "" } = event;
    stage.failures++;
    let what = "could not read its input";
    // Such a failure does not use up one of the task's attempts.
    if (code !== "FETCH_FAILED") {
      const failures = (stage.partitionToFailures.get(partition) ?? 0) + 1;
      stage.partitionToFailures.set(partition, failures);
      // The faults of a host's own disk do not use up attempts either, while another host remains.
      const { maxTaskAttempts = DEFAULT_LIMITS.taskFailuresMax } = this.#options;
      const limit = failures > maxTaskAttempts ? "" : ` of ${maxTaskAttempts}`;
      what = `attempt ${failures}${limit} failed${place === undefined ? "" : ` at ${place}`}`;
    }
    const where = `executor ${executorId} on ${this.#executors.get(executorId)?.host}`;
    const cause = `${where}, ${what}: ${firstLine(message)}`;
    const warnsAtRetry = hasBegunFunctions(event) && this.#noteInterruption(event, cause);
    if (stage.failures > LINES_PER_STAGE_MAX) return;
    this.#write(warnsAtRetry ? "info" : this.#failureKind, `stage ${stageId}, partition ${partition}, ${cause}`);
  }

  /** Returns whether a retry of the task will cause a warning. */
  #noteInterruption({ stageId, partition }: EventOf<"taskStart" | "taskEnd">, cause: string): boolean {
    const stage = this.#stages.get(stageId);
    if (stage === undefined || !stage.callsFunctions || stage.retriedPartitions.has(partition)) return false;
    stage.partitionToInterruption.set(partition, cause);
    return true;
  }

  #warnOfRetry(stage: LoggedStage, partition: number): void {
    const cause = stage.partitionToInterruption.get(partition);
    if (cause === undefined) return;
    stage.partitionToInterruption.delete(partition);
    stage.retriedPartitions.add(partition);
    if (stage.retriedPartitions.size > LINES_PER_STAGE_MAX) return;
    const retry = `${nameOf(stage)}, partition ${partition} starts again, which repeats any side effects of its functions`;
    this.#warn("RETRYING", `${retry}: ${cause}`);
  }

  get #failureKind(): "info" | "RETRYING" {
    return this.#options.isLocal ? "info" : "RETRYING";
  }

  #tick(now: number): void {
    for (const stage of this.#stages.values()) {
      const { startedMs, done, tasks, rows } = stage.progress;
      if (!stage.isAnnounced && now - startedMs >= SHORT_STAGE_MS) this.#announce(stage);
      if (now - stage.reportedMs < PROGRESS_INTERVAL_MS) continue;
      stage.reportedMs = now;
      const calls = rows.summary();
      const estimate = calls === undefined ? stage.progress.estimate(now)?.left : formatRows(calls);
      const figures = [`${done} of ${tasks} tasks`, counted(this.#executors.size, "executor"), estimate ?? []];
      this.#write("info", `${nameOf(stage)}: ${figures.flat().join(", ")}`);
    }
    for (const executor of this.#executors.values()) this.#findSlowTasks(executor, now);
  }

  /** Returns whether it has warned. */
  #reportSlowRow(stage: LoggedStage, { taskId, partition }: EventOf<"taskStart">): boolean {
    const { rowTimes, partitionsWithSlowRow: reported } = stage;
    const rowMs = rowTimes.currentRowMs(taskId);
    if (rowMs < SLOW_ROW_MS || reported.has(partition) || reported.size >= LINES_PER_STAGE_MAX) return false;
    const meanMs = rowTimes.meanMs();
    // Without a mean, all tasks are in their first rows, and one warning is enough.
    const isSlow =
      meanMs === undefined ? stage.callsFunctions && reported.size === 0 : rowMs >= SLOW_ROW_MEANS * meanMs;
    if (!isSlow) return false;
    reported.add(partition);
    const message = `${nameOf(stage)}, partition ${partition} has spent ${formatDuration(rowMs)} on one row, ${comparedWith(meanMs)}`;
    void this.#warnAbout(taskId, "WAITING", message);
    return true;
  }

  async #warnAbout(taskId: number, code: WarningCode, message: string): Promise<void> {
    const position = this.describeTask && (await this.describeTask(taskId));
    this.#warn(code, [message, ...(position?.split("\n", POSITION_LINES_MAX) ?? [])].join("\n  "));
  }

  #findSlowTasks({ tasks, slots }: LoggedExecutor, now: number): void {
    for (const task of [...tasks.values()].slice(0, slots)) {
      task.runningSinceMs ??= now;
      const { stageId, partition, executorId } = task.start;
      const stage = this.#stages.get(stageId);
      if (stage !== undefined && this.#reportSlowRow(stage, task.start)) task.isReported = true;
      if (stage === undefined || task.isReported || stage.runtimes.count === 0) continue;
      const runMs = now - task.runningSinceMs;
      const medianMs = stage.runtimes.medianMs();
      if (runMs < Math.max(SLOW_TASK_MS, SLOW_TASK_MEDIANS * medianMs)) continue;
      task.isReported = true;
      stage.slowTasks++;
      if (stage.slowTasks > LINES_PER_STAGE_MAX) continue;
      void this.#warnAbout(
        task.start.taskId,
        "WAITING",
        `stage ${stageId}, partition ${partition} has run for ${formatDuration(runMs)} on executor ${executorId}, but the median is about ${formatDuration(medianMs)}`,
      );
    }
  }
}

/** A task that has reported its counts, and has read nothing, has not called a function with any row. */
function hasBegunFunctions({ code, place, metrics }: EventOf<"taskEnd">): boolean {
  if (code !== "FETCH_FAILED" && code !== "FILE_UNREADABLE") return true;
  const { rowsRead = 1, shuffleRowsRead = 0, rowsDone = 0 } = metrics;
  return place !== undefined || rowsRead + shuffleRowsRead + rowsDone > 0;
}

function comparedWith(meanMs: number | undefined): string {
  if (meanMs === undefined) return "and no row of the stage has finished";
  return `but the mean is ${meanMs < 1 ? "below 1 ms" : formatDuration(meanMs)}`;
}

function nameOf({ progress: { stageId, name } }: LoggedStage): string {
  return `stage ${stageId} (${firstLine(name)})`;
}

function counted(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? "" : "s"}`;
}

function firstLine(text: string): string {
  return text.split(/[\r\n]/, 1)[0]!.slice(0, MESSAGE_LENGTH_MAX);
}
