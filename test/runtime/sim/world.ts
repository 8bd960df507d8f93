/**
 * A whole cluster in one thread: the driver core under test, a runtime that performs its instructions, executors, a
 * network and a clock.
 */

import { DriverCore } from "@volley/driver/core/driver-core.js";
import type { CoreEvent, CoreNotification, Instruction, TaskDescription } from "@volley/driver/internal/core/events.js";
import type { TransitionProbe } from "@volley/driver/internal/core/transitions.js";
import { assert, unreachable } from "@volley/engine/lib/assert.js";
import type { Failure } from "@volley/engine/lib/errors.js";
import { mixSeed, Prng } from "@volley/engine/lib/math/prng.js";
import { Clock } from "./clock.js";
import { drawCrashReport } from "./crash-reports.js";
import { describeEvent } from "./describe-event.js";
import { type FaultKind, Faults, type SimOptions } from "./faults.js";
import { DRIVER, Network } from "./network.js";
import { Oracle } from "./oracle.js";
import { type End, type Launch, outputKey, type ProcessWorld, type Report, VirtualProcess } from "./process.js";
import { createWorkload, type JobWork, type ShuffleWork, type Value } from "./workload.js";

/** A run of a few hundred tasks takes a few thousand steps. More than this indicates a livelock. */
const STEPS_MAX = 500_000;
/**
 * The minimum ticks without a message before an executor may be removed as silent. Half the timeout leaves room for
 * clock jumps.
 */
const SILENT_TICKS_MIN = 75;
/** How long an executor that dynamic allocation releases has to migrate its outputs. */
const RELEASE_TICKS = 20;
const HOUR_MS = 3_600_000;

export class World implements ProcessWorld {
  readonly options: SimOptions;
  readonly clock = new Clock();
  readonly faults: Faults;
  readonly network: Network;
  readonly random: Prng;
  readonly core: DriverCore;
  readonly oracle: Oracle;
  readonly #jobs: readonly JobWork[];
  readonly #processes = new Map<number, VirtualProcess>();
  /** The executors that have been requested and have not started, oldest first. */
  readonly #requests: { isWithdrawn: boolean }[] = [];
  readonly #byExecutorId = new Map<string, VirtualProcess>();
  /** Incarnations, which are unique here. */
  readonly #fenced = new Set<string>();
  #fencedLast = "";
  /** Incarnations that the core knows are decommissioning. Their loss does not count against any task. */
  readonly #decommissioning = new Set<string>();
  /** The descriptions of tasks that have not been accepted or discarded. */
  readonly #tasks = new Map<number, TaskDescription>();
  /** By incarnation, the launched tasks whose end has not been reported. */
  readonly #inFlight = new Map<string, Map<number, TaskDescription>>();
  readonly #values = new Map<number, Value>();
  readonly #lastSequence = new Map<string, number>();
  readonly #releasable = new Map<number, ShuffleWork>();
  readonly #poisoned: number;
  /** Each executor is on a host of its own, which has its id as the name. */
  readonly #hostToFailure = new Map<string, Failure>();
  #nextNode = 1;
  #nextIncarnation = 1;
  stepCount = 0;
  /** The event log, if requested. */
  readonly log: string[] | undefined;

  constructor(options: SimOptions, probe?: TransitionProbe, log?: string[]) {
    this.options = options;
    this.log = log;
    this.faults = new Faults(options);
    this.network = new Network(this.clock, this.faults);
    this.random = new Prng(mixSeed(options.seed, 3));
    this.#jobs = createWorkload(options);
    this.oracle = new Oracle(this.#jobs);
    this.#poisoned = options.faults.has("poison") ? this.random.nextInt(this.#jobs.length * 2) : -1;
    this.#breakHosts();
    const localExecutors = options.isLocal ? options.executors : 0;
    const pools = { other: { mode: "FAIR", weight: 2, minShare: 1 } } as const;
    this.core = new DriverCore(
      { localExecutors, allocation: options.allocation, schedulingMode: options.isFair ? "FAIR" : "FIFO", pools },
      probe,
    );
    for (let index = 0; index < options.executors; index++) this.#startProcess(`e${index}`);
    for (const job of this.#jobs) this.clock.after(job.submitTick, () => this.#submit(job));
  }

  get isDone(): boolean {
    return this.oracle.outcomes.size === this.#jobs.length;
  }

  /** Advances the simulation by one tick. */
  advance(): void {
    this.clock.advance();
    this.dispatch({ type: "tick", now: this.clock.now });
    if (!this.faults.isHealed) this.#injectFaults();
  }

  /** Stops injecting faults and repairs everything that is broken. */
  heal(): void {
    this.faults.heal();
    this.network.heal();
    for (const process of this.#processes.values()) process.resume();
    if (this.options.isLocal) return;
    for (const [executorId, process] of this.#byExecutorId) if (!process.isUp) this.#startProcess(executorId);
  }

  /** Releases all shuffles and RDDs. */
  release(): void {
    for (const shuffleId of this.#releasable.keys()) this.dispatch({ type: "shuffleReleased", shuffleId });
    for (let rddId = 0; rddId < 3; rddId++) this.dispatch({ type: "rddReleased", rddId });
  }

  dispatch(event: CoreEvent): void {
    this.stepCount++;
    assert(this.stepCount < STEPS_MAX, "the run must terminate");
    if (this.log !== undefined && event.type !== "tick") this.log.push(`${this.clock.tick} > ${describeEvent(event)}`);
    const instructions = this.core.step(event);
    if (this.stepCount % this.options.validateEvery === 0) this.core.validate();
    for (const instruction of instructions) this.#perform(instruction);
  }

  // --- runtime ---------------------------------------------------------------------------------------------------------------------

  #perform(instruction: Instruction): void {
    if (this.log !== undefined && instruction.type !== "notification")
      this.log.push(`${this.clock.tick} <   ${JSON.stringify(instruction)}`);
    switch (instruction.type) {
      case "launch":
        return this.#launch(instruction);
      case "kill": {
        const process = this.#find(instruction.executorId, instruction.incarnation);
        if (process !== undefined)
          this.network.send(DRIVER, process.node, () => process.deliver(() => process.kill(instruction.taskIds)));
        return;
      }
      case "accept": {
        const order = this.#tasks.get(instruction.taskId);
        const value = this.#values.get(instruction.taskId);
        assert(order !== undefined && value !== undefined, "an accepted task has succeeded");
        this.oracle.accepted(order, instruction.jobIds, instruction.run ?? 0, value);
        return;
      }
      case "discard":
        return this.#discard(instruction);
      case "invalidateResults":
        return this.oracle.resultsRetracted(instruction.jobId);
      case "jobFinished":
        return this.oracle.finished(instruction.jobId);
      case "jobFailed":
        if (this.options.faults.size === 1 && this.options.faults.has("brokenHost"))
          this.oracle.requireBarrier(instruction.jobId, instruction.failure);
        return this.oracle.failed(instruction.jobId, instruction.failure, this.core.executors().length);
      case "fence":
        return this.#fence(instruction.incarnation);
      case "endExecutor": {
        const process = this.#find(instruction.executorId, instruction.incarnation);
        if (this.options.isLocal && process !== undefined) this.#crash(process, true);
        return;
      }
      case "releaseExecutor": {
        const process = this.#find(instruction.executorId, instruction.incarnation);
        this.#decommissioning.add(instruction.incarnation);
        assert(
          !this.#inFlight.get(instruction.incarnation)?.size || this.options.faults.size > 0,
          "only idle executors are released",
        );
        if (process !== undefined)
          this.network.send(DRIVER, process.node, () => process.deliver(() => process.decommission(RELEASE_TICKS)));
        return;
      }
      case "inspectTask":
        throw new Error("the simulation sets no task timeout");
      case "startExecutors":
        for (let index = 0; index < instruction.count; index++) this.#startAnother();
        return;
      case "withdrawExecutors":
        for (const request of this.#requests.splice(-instruction.count)) request.isWithdrawn = true;
        return;
      case "removeOutput": {
        const process = this.#byExecutorId.get(instruction.executorId);
        const { shuffleId, mapPartition, attempt } = instruction.shuffle;
        const key = outputKey(shuffleId, mapPartition, attempt);
        if (process !== undefined)
          this.network.send(DRIVER, process.node, () => process.deliver(() => process.outputs.delete(key)));
        return;
      }
      case "notification":
        return this.#onNotification(instruction.notification);
      case "stageFinished":
      case "removeShuffle":
      case "removeRdd":
        return;
      default:
        unreachable(instruction);
    }
  }

  /** Even if its clock jumps, the driver must not remove an executor as silent just after hearing from it. */
  #onNotification(notification: CoreNotification): void {
    if (notification.kind === "taskEnded" && notification.failure?.fetch !== undefined)
      this.oracle.fetchFailed(notification.task);
    if (notification.kind !== "executorRemoved" || notification.reason !== "silent") return;
    const process = this.#byExecutorId.get(notification.executorId);
    // The notification concerns the incarnation that was just fenced, not the process of another incarnation.
    if (process === undefined || process.incarnation !== this.#fencedLast) return;
    const silentTicks = this.clock.tick - process.lastSeenTick;
    assert(silentTicks >= SILENT_TICKS_MIN, "an executor that is removed as silent was silent");
  }

  /** The loss may count against the executor's tasks whose end has not been reported. */
  #fence(incarnation: string): void {
    this.#fenced.add(incarnation);
    this.#fencedLast = incarnation;
    if (!this.#decommissioning.has(incarnation))
      for (const order of this.#inFlight.get(incarnation)?.values() ?? []) this.oracle.charge(order);
    this.#inFlight.delete(incarnation);
  }

  #launch({ executorId, incarnation, tasks }: Instruction & { type: "launch" }): void {
    const inFlight = this.#inFlight.get(incarnation) ?? new Map<number, TaskDescription>();
    this.#inFlight.set(incarnation, inFlight);
    const launches: Launch[] = tasks.map((order) => {
      this.#tasks.set(order.taskId, order);
      this.oracle.launched(order);
      inFlight.set(order.taskId, order);
      const stage = this.oracle.stage(order.stageId);
      return { order, stage, versions: stage.parents.map((parent) => this.core.shuffleVersion(parent.shuffleId)) };
    });
    const process = this.#find(executorId, incarnation);
    // The process is dead, but the driver does not know yet.
    if (process === undefined) return;
    const taskIds = tasks.map((order) => order.taskId);
    const reportLaunchFailure = () =>
      this.dispatch({ type: "launchFailed", executorId, incarnation, taskIds, now: this.clock.now });
    const isUndelivered = this.faults.occurs("undelivered", 0.2);
    // A request whose response is lost may still have arrived.
    if (isUndelivered && this.faults.draw("undelivered", 0, 1) === 0)
      this.network.send(DRIVER, process.node, () => process.deliver(() => process.launch(launches)));
    if (isUndelivered) this.clock.after(this.faults.draw("undelivered", 1, 30), reportLaunchFailure);
    else if (process.isDecommissioning) this.clock.after(1, reportLaunchFailure);
    else this.network.send(DRIVER, process.node, () => process.deliver(() => process.launch(launches)));
  }

  #discard({ taskId, executorId, shuffle }: Instruction & { type: "discard" }): void {
    const process = this.#byExecutorId.get(executorId);
    if (shuffle === undefined || process === undefined) return;
    assert(this.#tasks.has(taskId), "a discarded task was launched");
    const key = outputKey(shuffle.shuffleId, shuffle.mapPartition, shuffle.attempt);
    this.network.send(DRIVER, process.node, () => process.deliver(() => process.outputs.delete(key)));
  }

  // --- executor messages - --------------------------------------------------------------------------------------------------------

  register(process: VirtualProcess): void {
    this.network.send(process.node, DRIVER, () => {
      const { executorId, incarnation, slots } = process;
      if (this.#rejectIfFenced(process)) return;
      process.lastSeenTick = this.clock.tick;
      this.dispatch({
        type: "executorRegistered",
        executorId,
        incarnation,
        slots,
        host: executorId,
        now: this.clock.now,
      });
      this.network.send(DRIVER, process.node, () => process.deliver(() => process.acknowledgeRegistration()));
    });
  }

  receiveReport(process: VirtualProcess, report: Report): void {
    const { executorId, incarnation } = process;
    // A real runtime would not forward messages from a fenced incarnation, but the core must ignore them anyway.
    const isRejected = this.#rejectIfFenced(process);
    const last = this.#lastSequence.get(incarnation) ?? -1;
    // A newer report repeats everything in an older one.
    if (report.sequence < last) return;
    this.#lastSequence.set(incarnation, report.sequence);
    process.lastSeenTick = this.clock.tick;
    const now = this.clock.now;
    const inFlight = this.#inFlight.get(incarnation);
    for (const end of report.ends) inFlight?.delete(end.taskId);
    const events: CoreEvent[] = [];
    if (report.graceMs !== undefined) {
      events.push({ type: "executorDecommissioning", executorId, incarnation, graceMs: report.graceMs, now });
      this.#decommissioning.add(incarnation);
    }
    for (const end of report.ends) events.push(this.#eventOf(process, end));
    for (const { block, where } of report.blocks)
      events.push({ type: "blockChanged", executorId, incarnation, block, where, bytes: 1 });
    for (const moved of report.moved) events.push({ type: "mapOutputMoved", executorId, incarnation, ...moved });
    events.push({ type: "heartbeat", executorId, incarnation, runningTaskIds: report.runningTaskIds, now });
    if (report.hasLeft)
      events.push({ type: "executorLost", executorId, incarnation, reason: "decommissioned", detail: "", now });
    if (this.options.isBatched) this.dispatch({ type: "batch", events });
    else for (const event of events) this.dispatch(event);
    if (isRejected) return;
    const taskIds = report.ends.map((end) => end.taskId);
    const blocks = report.blocks.map(({ block }) => block);
    this.network.send(DRIVER, process.node, () =>
      process.deliver(() => process.acknowledge(taskIds, blocks, report.moved)),
    );
  }

  notifyFailure(_process: VirtualProcess, order: TaskDescription, failure: Failure): void {
    this.oracle.failureReported(order, failure);
  }

  locations(shuffleId: number) {
    return { version: this.core.shuffleVersion(shuffleId), outputs: this.core.mapOutputs(shuffleId) };
  }

  processOf(executorId: string): VirtualProcess | undefined {
    return this.#byExecutorId.get(executorId);
  }

  peersOf(process: VirtualProcess): VirtualProcess[] {
    return [...this.#byExecutorId.values()].filter((other) => other !== process && other.isUp && other.isRegistered);
  }

  left(process: VirtualProcess): void {
    this.#crash(process, this.options.isLocal);
  }

  hostFailure({ executorId }: VirtualProcess): Failure | undefined {
    return this.#hostToFailure.get(executorId);
  }

  /** Breaks some of the first hosts, but not all. They stay broken when the other faults have ended. */
  #breakHosts(): void {
    const { faults, options } = this;
    if (options.executors < 2 || !faults.occurs("brokenHost", 2)) return;
    // Only one host fails without saying that it is at fault, because more could use up a task's attempts.
    const isSilent = faults.draw("brokenHost", 0, 1) === 0;
    const count = isSilent ? 1 : faults.draw("brokenHost", 1, options.executors - 1);
    const failure: Failure = isSilent
      ? {
          code: faults.draw("brokenHost", 0, 1) === 0 ? "FILE_NOT_FOUND" : "FILE_UNREADABLE",
          message: "no mount",
          details: {},
        }
      : { code: "OUTPUT_FAILED", message: "no space", details: { isHostFault: true } };
    for (let index = 0; index < count; index++) this.#hostToFailure.set(`e${index}`, failure);
  }

  isPoisoned(order: TaskDescription): boolean {
    return order.stageId === this.#poisoned && order.partition === 0;
  }

  #eventOf(process: VirtualProcess, end: End): CoreEvent {
    const { executorId, incarnation } = process;
    const { taskId } = end;
    const now = this.clock.now;
    switch (end.outcome) {
      case "succeeded": {
        this.#values.set(taskId, end.value);
        const { content } = end.value;
        const isMap = this.oracle.stage((this.#tasks.get(taskId) as TaskDescription).stageId).shuffle !== undefined;
        const mapOutput = isMap ? { offsets: [0, 1], checksums: [content] } : undefined;
        return { type: "taskSucceeded", executorId, incarnation, taskId, mapOutput, runMs: end.runMs, now };
      }
      case "failed":
        return { type: "taskFailed", executorId, incarnation, taskId, failure: end.failure, now };
      default:
        return { type: "taskKilled", executorId, incarnation, taskId, now };
    }
  }

  /** A fenced incarnation gets a 410 response, which makes its process exit. */
  #rejectIfFenced(process: VirtualProcess): boolean {
    if (!this.#fenced.has(process.incarnation)) return false;
    this.network.send(DRIVER, process.node, () => process.deliver(() => this.#crash(process, false)));
    return true;
  }

  // --- jobs ----------------------------------------------------------------------------------------------------------------------

  #submit(job: JobWork): void {
    for (const { shuffle } of job.stages) if (shuffle !== undefined) this.#releasable.set(shuffle.shuffleId, shuffle);
    this.dispatch({ type: "jobSubmitted", job: job.shape });
    if (!this.faults.occurs("cancel", 0.5)) return;
    this.clock.after(this.faults.draw("cancel", 1, 100), () => {
      if (this.oracle.outcomes.has(job.jobId)) return;
      this.oracle.cancelled(job.jobId);
      this.dispatch({ type: "jobCancelled", jobId: job.jobId, reason: "the user wished it" });
    });
  }

  // --- machines ------------------------------------------------------------------------------------------------------------------

  #startProcess(executorId: string): void {
    const node = this.#nextNode++;
    const slots = 1 + this.random.nextInt(3);
    const process = new VirtualProcess(this, node, executorId, `i${this.#nextIncarnation++}`, slots);
    if (this.faults.occurs("slow", 0.3)) process.slowness = this.faults.draw("slow", 2, 20);
    this.#processes.set(node, process);
    this.#byExecutorId.set(executorId, process);
  }

  #startAnother(): void {
    const delay = 1 + this.random.nextInt(10);
    const fails = this.faults.occurs("startFailure", 0.5);
    const request = { isWithdrawn: false };
    this.#requests.push(request);
    this.clock.after(delay, () => {
      if (request.isWithdrawn) return;
      this.#requests.splice(this.#requests.indexOf(request), 1);
      if (fails) this.dispatch({ type: "executorStartFailed", detail: "no memory", now: this.clock.now });
      else this.#startProcess(`e${this.#nextNode}`);
    });
  }

  /** `isSeen` means that the driver notices immediately, because it is the parent process or has asked the machine. */
  #crash(process: VirtualProcess, isSeen: boolean, why: LostMemory = { reason: "exited" }): void {
    if (!process.isUp) return;
    process.crash();
    this.#processes.delete(process.node);
    const { executorId, incarnation } = process;
    if (isSeen) {
      this.clock.after(1, () => {
        this.dispatch({
          type: "executorLost",
          executorId,
          incarnation,
          detail: "killed",
          ...why,
          now: this.clock.now,
        });
      });
    }
    if (this.options.isLocal) return;
    this.clock.after(10 + this.random.nextInt(200), () => {
      if (this.#byExecutorId.get(executorId) === process) this.#startProcess(executorId);
    });
  }

  /** The process runs out of memory and dies. Its crash report names one of its tasks, or has no useful information. */
  #runOutOfMemory(process: VirtualProcess): void {
    const crashReport = drawCrashReport(process.taskIds, this.faults);
    this.#crash(process, true, { reason: "outOfMemory", crashReport: crashReport });
  }

  #injectFaults(): void {
    const { faults } = this;
    if (faults.occurs("clockJump", 0.02)) this.clock.jump(faults.draw("clockJump", -1, 1) * HOUR_MS);
    this.#injectFault("crash", 0.01, (process) => this.#crash(process, faults.draw("crash", 0, 1) === 0));
    this.#injectFault("memory", 0.008, (process) => this.#runOutOfMemory(process));
    this.#injectFault("pause", 0.01, (process) => process.pause(faults.draw("pause", 5, 300)));
    this.#injectFault("restart", 0.006, (process) => this.#restart(process));
    this.#injectFault("decommission", 0.01, (process) => process.decommission(faults.draw("decommission", 5, 200)));
    this.#injectFault("blockLoss", 0.02, (process) => process.loseOutput(faults.draw("blockLoss", 0, 1000)));
    this.#injectFault("partition", 0.01, (process) => this.#partitionNetwork(process));
  }

  #injectFault(kind: FaultKind, most: number, action: (process: VirtualProcess) => void): void {
    const victim = this.faults.victim(kind, most, this.#processes.size);
    if (victim >= 0) action([...this.#processes.values()][victim]!);
  }

  /** The machine's service manager restarts the executor under the same id before the driver notices its loss. */
  #restart(process: VirtualProcess): void {
    process.crash();
    this.#processes.delete(process.node);
    this.#startProcess(process.executorId);
  }

  #partitionNetwork(process: VirtualProcess): void {
    const others = [DRIVER, ...this.#processes.keys()];
    const other = others[this.faults.draw("partition", 0, others.length - 1)]!;
    if (other !== process.node) this.network.cut(process.node, other, this.faults.draw("partition", 5, 300));
  }

  #find(executorId: string, incarnation: string): VirtualProcess | undefined {
    const process = this.#byExecutorId.get(executorId);
    return process?.incarnation === incarnation ? process : undefined;
  }
}

type LostMemory = Pick<Extract<CoreEvent, { type: "executorLost" }>, "reason" | "crashReport">;
