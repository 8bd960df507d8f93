/**
 * The data model of the web UI. It is derived only from events, so a log file yields the same pages as the live
 * application. Its size is bounded however long the application runs.
 */

import { BoundedMap } from "@volley/engine/lib/bounded-map.js";
import { type CallNode, CallTree } from "@volley/engine/lib/call-tree.js";
import { EVENT_LOG_VERSION } from "../../observe/event-log-version.js";
import type { EventOf, VolleyEvent } from "../../observe/events.js";
import { evictFinished } from "../../observe/retention.js";
import { formatCount } from "../../observe/units.js";
import type {
  Advice,
  Closure,
  Computation,
  ComputationDetails,
  Executor,
  ExecutorDetails,
  Message,
  Overview,
  RunningTask,
  Stage,
  State,
  TaskDetails,
} from "../page-data.js";
import { ComputationsView } from "./computations-view.js";
import { ExecutorHistory } from "./executor-history.js";
import { JobsView } from "./jobs-view.js";
import { StorageView } from "./storage-view.js";
import { Lanes, mergeBars } from "./timeline.js";

/** The limit for messages, advice and closures. */
const RECENT_MAX = 200;
const BARS_TARGET = 800;
const ATTEMPT_STATES = {
  succeeded: "succeeded",
  failed: "failed",
  lost: "failed",
  killed: "killed",
  ignored: "killed",
} as const;

export class ApplicationView {
  /** The number of lines of the log file that could not be read. */
  #skippedLines = 0;
  /** The number of events that are not in the log file, usually because rotation has deleted them. */
  #missingEvents = 0;
  #nextSeq = Number.POSITIVE_INFINITY;
  /** Returns the current time. Undefined if the application is not running. */
  readonly #clock: (() => number) | undefined;
  #application: EventOf<"applicationStart"> | undefined;
  #hasEnded = false;
  #lastEventMs = 0;
  #options: Overview["options"] = [];
  readonly #jobs = new JobsView();
  readonly #lanes = new Lanes();
  readonly #storage = new StorageView();
  readonly #executors = new Map<string, Executor>();
  readonly #closures = new BoundedMap<string, Closure>(RECENT_MAX);
  readonly #histories = new WeakMap<Executor, ExecutorHistory>();
  #executorCount = 0;
  readonly #computations = new ComputationsView();
  readonly #profile = new CallTree();
  readonly #advice: Advice[] = [];
  readonly #messages: Message[] = [];

  constructor(clock?: () => number) {
    this.#clock = clock;
  }

  /** Records a line of the log file that is not a valid event. */
  skipLine(): void {
    this.#skippedLines++;
    this.#nextSeq++;
  }

  add(event: VolleyEvent): void {
    if (event.seq > this.#nextSeq) this.#skipEvents(event.seq - this.#nextSeq);
    this.#nextSeq = event.seq + 1;
    this.#lastEventMs = event.timeMs;
    switch (event.kind) {
      case "applicationStart":
        this.#application = event;
        return;
      case "applicationEnd":
        this.#hasEnded = true;
        return this.#computations.applicationEnded(event);
      case "configuration":
        this.#options = event.options;
        return;
      case "jobStart":
        return this.#jobs.jobStarted(event, this.#computations.jobStarted(event));
      case "jobEnd":
        return this.#jobs.jobEnded(event);
      case "stagePlanned":
        return void this.#jobs.stagePlanned(event);
      case "stageSubmitted":
        return this.#jobs.stageSubmitted(event);
      case "stageSkipped":
        return this.#jobs.stageSkipped(event);
      case "stageCompleted":
        return this.#jobs.stageCompleted(event);
      case "taskStart":
        return this.#taskStarted(event);
      case "taskProgress":
        return this.#jobs.taskProgressed(event);
      case "taskEnd":
        return this.#taskEnded(event);
      case "rddPersisted":
        return this.#storage.persisted(event);
      case "blockUpdated":
        return this.#storage.blockUpdated(event);
      case "closureCaptured":
        return setRecent(this.#closures, `${event.site} ${event.source}`, event);
      case "queryPlan":
        return this.#computations.planned(event);
      case "libraryProgress":
        return this.#computations.progressed(event);
      case "libraryStep":
        return this.#computations.stepChanged(event);
      case "computationStart":
        return this.#computations.started(event);
      case "computationEnd":
        return this.#computations.ended(event);
      case "stageProfile":
        this.#jobs.tasksOf(event.stageId)?.profile.merge(event.nodes);
        return void this.#profile.merge(event.nodes);
      case "advice":
        return pushRecent(this.#advice, event);
      case "log":
        return pushRecent(this.#messages, event);
      case "mapOutputLost":
        return this.#warn(event, `${event.mapPartitions.length} outputs of shuffle ${event.shuffleId} were lost`);
      case "executorAdded":
        return this.#executorAdded(event);
      default:
        return this.#executorChanged(event);
    }
  }

  overview(): Overview {
    const settle = <T extends { state?: State | undefined }>(item: T): T =>
      item.state === "running" ? { ...item, state: this.#runningState } : item;
    return {
      application: this.#application,
      nowMs: this.#nowMs,
      notices: this.#notices(),
      jobs: this.#jobs.jobs().map((job) => settle({ ...job, stages: job.stages.map(settle) })),
      stages: this.#jobs
        .stages()
        .map((stage) => settle(this.#withoutQueued(stage.state === "running" ? stage : this.#stopped(stage)))),
      executors: Array.from(this.#executors.values(), (executor) => this.#withoutQueued(this.#stopped(executor))),
      storage: this.#storage.list(),
      closures: [...this.#closures.values()],
      computations: this.#withIdleStreams(this.#computations.list().map(settle)),
      hasProfile: this.#profile.nodes.length > 0,
      advice: this.#advice,
      options: this.#options,
      messages: this.#messages,
    };
  }

  /** Returns the timeline of the tasks that ran during a job, or undefined if the job is unknown. */
  jobTasks(jobId: number, barsTarget = BARS_TARGET): TaskDetails | undefined {
    const job = this.#jobs.job(jobId);
    if (job === undefined) return undefined;
    const stageIds = job.stages.filter(({ state }) => state !== "skipped").map(({ stageId }) => stageId);
    const bars = this.#bars(stageIds, barsTarget);
    return { bars: bars.filter((bar) => bar.endMs >= job.startMs && bar.startMs <= (job.endMs ?? bar.startMs)) };
  }

  /** Returns the timeline and statistics of a stage, or undefined if the stage is unknown. */
  stageTasks(stageId: number, barsTarget = BARS_TARGET): TaskDetails | undefined {
    if (this.#jobs.stage(stageId) === undefined) return undefined;
    return {
      bars: this.#bars([stageId], barsTarget),
      running: this.#runningTasks(stageId),
      ...this.#jobs.tasksOf(stageId)?.statistics(),
    };
  }

  computation(computationId: number): ComputationDetails | undefined {
    return this.#computations.details(computationId);
  }

  executor(index: number): ExecutorDetails | undefined {
    const executor = [...this.#executors.values()].find((other) => other.index === index);
    return executor && this.#histories.get(executor)?.details();
  }

  /** Returns the merged profile of all tasks. */
  profile(): readonly CallNode[] {
    return this.#profile.nodes;
  }

  #withIdleStreams(computations: readonly Computation[]): Computation[] {
    const busy = this.#jobs.busyComputations();
    const isIdle = (one: Computation) => !busy.has(one.computationId) && this.#computations.isIdle(one, this.#nowMs);
    return computations.map((one) => (isIdle(one) ? { ...one, state: "idle" } : one));
  }

  /** After an uncaught failure, the process exits before its executors report the end of the tasks that it has killed. */
  #stopped<T extends Pick<Stage, "attempts">>(item: T): T {
    const { running, killed } = item.attempts;
    if (this.#clock !== undefined || running === 0) return item;
    return { ...item, attempts: { ...item.attempts, running: 0, killed: killed + running } };
  }

  /** An executor gets its next tasks before it has a free slot. They have started for the scheduler, but do not run yet. */
  #withoutQueued<T extends Stage | Executor>(item: T): T {
    if (item.attempts.running === 0) return item;
    const queued = this.#lanes.countQueued((task) =>
      "stageId" in item ? task.stageId === item.stageId : task.executorId === item.executorId,
    );
    return { ...item, attempts: { ...item.attempts, running: Math.max(0, item.attempts.running - queued) } };
  }

  get #nowMs(): number {
    return this.#clock?.() ?? this.#lastEventMs;
  }

  get #runningState(): State {
    return this.#clock === undefined ? "unfinished" : "running";
  }

  #runningTasks(stageId: number): RunningTask[] {
    if (this.#clock === undefined) return [];
    const tasks = this.#lanes.running().filter((task) => task.stageId === stageId);
    return tasks.map(({ taskId, partition, attempt, executorId, timeMs }) => {
      const progress = this.#jobs.progressOf(stageId, taskId);
      return { taskId, partition, attempt, executorId, runMs: this.#nowMs - timeMs, progress };
    });
  }

  #bars(stageIds: readonly number[], target: number) {
    const ended = stageIds.flatMap((stageId) => this.#jobs.tasksOf(stageId)?.bars ?? []);
    const running = this.#lanes.runningBars(this.#nowMs, this.#runningState);
    for (const bar of running) {
      if (this.#clock === undefined && this.#jobs.stage(bar.stageId)?.state !== "running") bar.state = "killed";
    }
    return [...mergeBars(ended, target), ...running.filter(({ stageId }) => stageIds.includes(stageId))];
  }

  #notices(): string[] {
    if (this.#clock !== undefined) return [];
    const notices: string[] = [];
    const version = this.#application?.version;
    if (version === undefined) notices.push("The start of this event log is missing or cannot be read.");
    else if (version !== EVENT_LOG_VERSION) {
      notices.push(
        `This event log has format version ${version}, but this release of Volley reads version ${EVENT_LOG_VERSION}. Some data may be missing or wrong. Open it with the newer release that wrote it.`,
      );
    }
    if (this.#skippedLines > 0) {
      const lines = this.#skippedLines === 1 ? "1 line was" : `${this.#skippedLines} lines were`;
      notices.push(`${lines} skipped as truncated, damaged or written by another version of Volley.`);
    }
    if (this.#missingEvents > 0) {
      notices.push(
        `${formatCount(this.#missingEvents)} events are missing from the middle of the event log, so jobs may be missing or incomplete. Rotation deletes old files; raise eventLogMaxFiles to keep more of them.`,
      );
    }
    if (!this.#hasEnded) {
      notices.push(
        "The event log ends before the application does. The application is still running, it exited without stopping its context, or the log is truncated.",
      );
    }
    return notices;
  }

  /** The running attempts have probably ended in the missing events, and would otherwise occupy their lanes forever. */
  #skipEvents(count: number): void {
    this.#missingEvents += count;
    this.#lanes.clear();
    for (const { attempts } of [...this.#executors.values(), ...this.#jobs.stages()]) attempts.running = 0;
  }

  #attemptCounters({ stageId, executorId }: EventOf<"taskStart" | "taskEnd">) {
    return [this.#jobs.stage(stageId)?.attempts, this.#executors.get(executorId)?.attempts];
  }

  #taskStarted(event: EventOf<"taskStart">): void {
    this.#lanes.taskStarted(event);
    for (const attempts of this.#attemptCounters(event)) {
      if (attempts !== undefined) attempts.running++;
    }
  }

  #taskEnded(event: EventOf<"taskEnd">): void {
    const state = ATTEMPT_STATES[event.outcome];
    for (const attempts of this.#attemptCounters(event)) {
      if (attempts === undefined) continue;
      attempts.running = Math.max(0, attempts.running - 1);
      attempts[state]++;
    }
    const executor = this.#executors.get(event.executorId);
    if (executor !== undefined) executor.taskMs += event.runMs;
    this.#jobs.taskEnded(event, this.#lanes.taskEnded(event, state));
    this.#storage.taskEnded(event);
  }

  #executorAdded({ executorId, host, slots, memoryBytes, timeMs }: EventOf<"executorAdded">): void {
    this.#lanes.addExecutor(executorId, slots);
    const executor: Executor = {
      index: this.#executorCount++,
      ...{ executorId, host, slots, memoryBytes, state: "active", memoryUsedBytes: 0, rssBytes: 0, taskMs: 0 },
      attempts: { running: 0, succeeded: 0, failed: 0, killed: 0 },
    };
    this.#executors.set(executorId, executor);
    this.#histories.set(executor, new ExecutorHistory(timeMs));
    evictFinished(this.#executors, ({ state }) => state === "removed");
  }

  #executorChanged(event: VolleyEvent): void {
    const executor = "executorId" in event ? this.#executors.get(event.executorId ?? "") : undefined;
    if (executor === undefined) return;
    if (event.kind === "executorStatus") {
      executor.memoryUsedBytes = event.memoryUsedBytes;
      executor.rssBytes = event.rssBytes;
      this.#histories.get(executor)?.addStatus(event);
    } else if (event.kind === "taskOutput") this.#histories.get(executor)?.addOutput(event.text);
    else if (event.kind === "executorExcluded") executor.state = "excluded";
    else if (event.kind === "executorDecommissioning") executor.state = "decommissioning";
    else if (event.kind === "executorRemoved") {
      executor.state = "removed";
      executor.reason = `${event.reason}: ${event.detail}`;
      this.#lanes.removeExecutor(event.executorId);
      // After a normal stop, the storage page keeps showing what was cached at the end.
      if (event.reason === "stopped") return;
      this.#storage.executorLost(event.executorId);
      this.#warn(event, `executor ${event.executorId} was removed: ${executor.reason}`);
    }
  }

  #warn({ timeMs }: VolleyEvent, message: string): void {
    pushRecent(this.#messages, { timeMs, level: "warn", message });
  }
}

function pushRecent<T>(items: T[], item: T): void {
  if (items.push(item) > RECENT_MAX) items.shift();
}

function setRecent<T>(items: BoundedMap<string, T>, key: string, item: T): void {
  items.delete(key);
  items.set(key, item);
}
