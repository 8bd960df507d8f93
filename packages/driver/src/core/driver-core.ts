/**
 * The driver's scheduler, a pure state machine (architecture, D4). `step(event)` updates the state and returns
 * instructions, which the runtime executes and reports back on. Events may be late, duplicated or lost. An event that
 * does not match the current state is ignored.
 *
 * `stages.ts` decides which stages are needed and runnable, `task-ends.ts` handles task outcomes, and `placement.ts`
 * assigns tasks to executors. Fault handling is in `executor-loss.ts`, `roll-back.ts`, `health.ts`, `replacements.ts`
 * and `liveness.ts`. Every state change is checked against the tables in `transitions.ts`.
 *
 * After any change here, run the simulator (test/runtime/sim), which injects network and machine faults.
 */

import { assert, unreachable } from "@volley/engine/lib/assert.js";
import type { CrashReport } from "@volley/engine/wire/crash-report.js";
import type { MapStatus } from "@volley/engine/wire/messages.js";
import type { CachedBlock } from "./block-locations.js";
import { CoreState } from "./core-state.js";
import { decommission, moveOutput, overdue } from "./decommission.js";
import { DynamicAllocation } from "./dynamic-allocation.js";
import type { CoreEvent, Instruction, LossReason } from "./events.js";
import { loseExecutor } from "./executor-loss.js";
import type { Executor } from "./executors.js";
import { readmit } from "./health.js";
import { type CoreLimits, DEFAULT_LIMITS } from "./limits.js";
import { Liveness } from "./liveness.js";
import { discardShuffle } from "./map-output-loss.js";
import { failUnrunnableStages } from "./other-platform.js";
import { findSlowTasks, placeTasks } from "./placement.js";
import { Replacements } from "./replacements.js";
import { StageGraph } from "./stages.js";
import { TaskEnds } from "./task-ends.js";
import type { TransitionProbe } from "./transitions.js";
import { validate } from "./validate.js";

type EventOf<T extends CoreEvent["type"]> = Extract<CoreEvent, { type: T }>;

export interface ExecutorView {
  readonly executorId: string;
  readonly incarnation: string;
  readonly host: string;
  readonly slots: number;
  readonly runningCount: number;
  readonly isExcluded: boolean;
  readonly isDecommissioning: boolean;
}

/** Counts of the objects that the core tracks. All but `executors` are 0 when no jobs or shuffles remain. */
export interface CoreSnapshot {
  readonly jobs: number;
  readonly stages: number;
  readonly attempts: number;
  readonly pendingKills: number;
  readonly shuffles: number;
  readonly queuedStages: number;
  /** Running tasks as the pools count them (mode FAIR). */
  readonly pooledTasks: number;
  readonly executors: number;
}

export class DriverCore {
  readonly #state: CoreState;
  readonly #graph: StageGraph;
  readonly #ends: TaskEnds;
  readonly #liveness: Liveness;
  readonly #replacements: Replacements;
  readonly #allocation: DynamicAllocation | undefined;
  #nextSlowCheck = Number.NEGATIVE_INFINITY;

  /** `limits` overrides DEFAULT_LIMITS. `probe` is called on every state transition. */
  constructor(limits: Partial<CoreLimits> = {}, probe?: TransitionProbe) {
    this.#state = new CoreState({ ...DEFAULT_LIMITS, ...limits }, probe);
    this.#graph = new StageGraph(this.#state);
    this.#ends = new TaskEnds(this.#state, this.#graph);
    this.#liveness = new Liveness(this.#state);
    this.#replacements = new Replacements(this.#state);
    this.#allocation = limits.allocation && new DynamicAllocation(this.#state, limits.allocation);
  }

  step(event: CoreEvent): Instruction[] {
    this.#state.step++;
    this.#handle(event);
    placeTasks(this.#state);
    return this.#state.takeInstructions();
  }

  get hasPendingTasks(): boolean {
    return this.#state.pools.queuedCount > 0;
  }

  /** Whether every executor is decommissioning and no other is expected, so that blocks have nowhere to migrate. */
  get isDraining(): boolean {
    return this.#state.executors.activeCount === 0 && !this.#replacements.expectsExecutors;
  }

  /** Returns the shuffle's available map outputs in map partition order, or an empty array for an unknown shuffle. */
  mapOutputs(shuffleId: number): MapStatus[] {
    const shuffle = this.#state.outputs.byId.get(shuffleId);
    const outputs: MapStatus[] = [];
    for (let mapPartition = 0; shuffle !== undefined && mapPartition < shuffle.size; mapPartition++) {
      const holder = this.#state.executors.at(shuffle.holderOf(mapPartition));
      if (holder !== undefined) outputs.push(shuffle.statusOf(mapPartition, holder.executorId));
    }
    return outputs;
  }

  mapOutputsChangedStep(shuffleId: number): number | undefined {
    return this.#state.outputs.byId.get(shuffleId)?.lastChangedStep;
  }

  reduceBytes(shuffleId: number, reducePartition: number): number {
    return this.#state.outputs.byId.get(shuffleId)?.reduceBytesOf(reducePartition) ?? 0;
  }

  missingMapPartitions(shuffleId: number): number[] {
    const shuffle = this.#state.outputs.byId.get(shuffleId);
    const missing: number[] = [];
    for (let index = 0; shuffle !== undefined && index < shuffle.size; index++) {
      if (!shuffle.has(index)) missing.push(index);
    }
    return missing;
  }

  isShuffleComplete(shuffleId: number): boolean {
    return this.#state.outputs.byId.get(shuffleId)?.isComplete === true;
  }

  /**
   * Whether the shuffle was complete at some point and has not been released. If so, lost outputs are recomputed the
   * same way as the first time.
   */
  wasShuffleComplete(shuffleId: number): boolean {
    return this.#state.outputs.byId.get(shuffleId)?.wasComplete === true;
  }

  /**
   * Incremented whenever an output of the shuffle is lost. Locations cached under a lower version may be stale and must
   * not be used for tasks launched since.
   */
  shuffleVersion(shuffleId: number): number {
    return this.#state.outputs.byId.get(shuffleId)?.version ?? 0;
  }

  /** Incremented whenever recomputing part of the shuffle produces different rows. */
  rowsVersion(shuffleId: number): number {
    return this.#state.outputs.byId.get(shuffleId)?.rowsVersion ?? 0;
  }

  /** Returns the cached partitions of an RDD, sorted by index. */
  cachedBlocks(rddId: number): CachedBlock[] {
    return this.#state.blocks.ofRdd(rddId);
  }

  /** Returns the executors that hold the cached partition with this block name. */
  blockLocations(block: string): string[] {
    return this.#state.blocks.holdersOf(block).map((holder) => holder.executorId);
  }

  executors(): ExecutorView[] {
    return this.#state.executors.all.map(({ executorId, incarnation, host, slots, attempts, state }) => {
      return {
        executorId,
        incarnation,
        host,
        slots,
        runningCount: attempts.size,
        isExcluded: state === "excluded",
        isDecommissioning: state === "decommissioning",
      };
    });
  }

  activeJobs(): number[] {
    return [...this.#state.jobs.keys()];
  }

  /** Whether this executor incarnation is fenced. Its requests are answered with HTTP 410. */
  isFenced(executorId: string, incarnation: string): boolean {
    return this.#state.executors.isFenced(executorId, incarnation);
  }

  snapshot(): CoreSnapshot {
    const { jobs, attempts, outputs, pools, executors } = this.#state;
    let pendingKills = 0;
    for (const attempt of attempts.values()) {
      if (attempt.state === "killing") pendingKills++;
    }
    return {
      jobs: jobs.size,
      stages: this.#graph.stages.size,
      attempts: attempts.size,
      pendingKills,
      shuffles: outputs.byId.size,
      queuedStages: pools.queuedCount,
      pooledTasks: pools.runningCount,
      executors: executors.count,
    };
  }

  /** Checks all invariants and throws if one is violated. Tests call this after each step. */
  validate(): void {
    validate(this.#state, this.#graph);
  }

  #handle(event: CoreEvent): void {
    if ("now" in event) this.#state.now = Math.max(this.#state.now, event.now);
    switch (event.type) {
      case "batch":
        for (const one of event.events) this.#handle(one);
        return;
      case "jobSubmitted":
        this.#graph.submit(event.job);
        break;
      case "jobCancelled":
        this.#cancel(event.jobId, event.reason);
        break;
      case "executorRegistered":
        this.#register(event);
        break;
      case "executorLost":
        this.#executorLost(event);
        break;
      case "executorDecommissioning":
        this.#decommission(event);
        break;
      case "mapOutputMoved":
        this.#moveOutput(event);
        break;
      case "executorStartFailed":
        this.#replacements.startFailed(event.detail);
        break;
      case "executorPending":
        this.#replacements.pending(event.detail);
        break;
      case "executorsRequested":
        this.#replacements.request(event.change);
        break;
      case "heartbeat":
        this.#heartbeat(event);
        break;
      case "taskSucceeded":
        this.#recordContact(event);
        if (this.#ends.succeeded(event)) this.#replacements.progressed();
        break;
      case "taskFailed":
        this.#recordContact(event);
        this.#ends.failed(event);
        break;
      case "taskKilled":
        this.#recordContact(event);
        this.#ends.killed(event);
        break;
      case "taskInspected":
        this.#ends.timedOut(event);
        break;
      case "launchFailed":
        this.#launchFailed(event);
        break;
      case "blockChanged":
        this.#blockChanged(event);
        break;
      case "shuffleReleased":
        this.#releaseShuffle(event.shuffleId);
        break;
      case "shuffleDiscarded":
        discardShuffle(this.#state, event.shuffleId);
        break;
      case "rddReleased":
        this.#state.dropRdd(event.rddId);
        break;
      case "rddCut":
        for (const shuffle of this.#state.outputs.byId.values()) shuffle.cachedRddIds.delete(event.rddId);
        break;
      case "tick":
        this.#tick();
        break;
      default:
        unreachable(event);
    }
    this.#graph.settle();
  }

  #cancel(jobId: number, reason: string): void {
    const job = this.#state.jobs.get(jobId);
    if (job !== undefined) this.#state.failJob(job, { code: "CANCELLED", message: reason, details: {} });
  }

  #register({ executorId, incarnation, slots, host }: EventOf<"executorRegistered">): void {
    const { executors, transitions } = this.#state;
    const present = executors.get(executorId);
    if (present?.incarnation === incarnation) {
      this.#liveness.recordContact(present);
      return;
    }
    if (executors.isFenced(executorId, incarnation)) return;
    if (present !== undefined) this.#lose(present, "replaced", `incarnation ${incarnation} registered`);
    const executor = executors.add(executorId, incarnation, slots, host, this.#state.now);
    executor.state = transitions.move("executor", executor.index, executor.state, "alive", this.#state.step);
    this.#replacements.registered();
    this.#state.needsFullScan = true;
    this.#state.notify({ kind: "executorAdded", executorId });
  }

  #executorLost({ executorId, incarnation, reason, detail, crashReport }: EventOf<"executorLost">): void {
    const executor = this.#state.executors.current(executorId, incarnation);
    if (executor === undefined) return;
    const wasDecommissioned = executor.state === "decommissioning";
    this.#lose(executor, reason, detail, crashReport);
    if (reason !== "stopped") this.#replacements.lost(detail, wasDecommissioned);
  }

  #decommission({ executorId, incarnation, graceMs }: EventOf<"executorDecommissioning">): void {
    const executor = this.#state.executors.current(executorId, incarnation);
    if (executor === undefined) return;
    this.#liveness.recordContact(executor);
    decommission(this.#state, this.#graph, executor, graceMs);
    // Request a replacement immediately, because the executor's blocks need a migration target.
    this.#replacements.requestMissing();
  }

  #moveOutput(event: EventOf<"mapOutputMoved">): void {
    const executor = this.#state.executors.current(event.executorId, event.incarnation);
    if (executor !== undefined) moveOutput(this.#state, executor, event);
  }

  #lose(executor: Executor, reason: LossReason, detail: string, crashReport?: CrashReport): void {
    loseExecutor(this.#state, this.#graph, this.#ends, executor, { cause: reason, detail, crashReport });
  }

  /** Declares an executor lost although its process may still be alive. */
  #declareLost(executor: Executor, reason: LossReason, detail: string): void {
    const { executorId, incarnation } = executor;
    this.#lose(executor, reason, detail);
    this.#state.emit({ type: "endExecutor", executorId, incarnation, reason: detail });
    this.#replacements.lost(detail, reason === "decommissioned");
  }

  #heartbeat(event: EventOf<"heartbeat">): void {
    const executor = this.#state.executors.current(event.executorId, event.incarnation);
    if (executor === undefined) return;
    this.#liveness.recordContact(executor);
    const missing = this.#liveness.heartbeat(executor, event.runningTaskIds);
    for (const attempt of missing) {
      // Losing one task of a barrier stage also kills the others, so the state may have changed during this loop.
      if (attempt.state === "launched" || attempt.state === "killing") this.#ends.vanished(attempt);
    }
    if (missing.length > 0)
      this.#recordLaunchFailure(executor, "its tasks never arrived, or their completion reports were lost");
  }

  /** Failed launches do not count as task failures, so they need their own limit. */
  #recordLaunchFailure(executor: Executor, why: string | undefined): void {
    executor.consecutiveLaunchFailures++;
    if (executor.consecutiveLaunchFailures < this.#state.limits.launchFailuresMax) return;
    const detail = `${executor.consecutiveLaunchFailures} consecutive launches failed`;
    this.#declareLost(executor, "hostLost", why === undefined ? detail : `${detail}; the last one: ${why}`);
  }

  #recordContact({ executorId, incarnation }: { readonly executorId: string; readonly incarnation: string }): void {
    const executor = this.#state.executors.current(executorId, incarnation);
    if (executor === undefined) return;
    this.#liveness.recordContact(executor);
    executor.consecutiveLaunchFailures = 0;
  }

  #launchFailed({ executorId, incarnation, taskIds, detail }: EventOf<"launchFailed">): void {
    const executor = this.#state.executors.current(executorId, incarnation);
    if (executor === undefined) return;
    executor.backoffUntil = this.#state.now + this.#state.limits.launchBackoffMs;
    for (const taskId of taskIds) {
      const attempt = executor.attempts.get(taskId);
      if (attempt !== undefined) this.#ends.vanished(attempt);
    }
    this.#recordLaunchFailure(executor, detail);
  }

  #blockChanged({ executorId, incarnation, block, where, bytes }: EventOf<"blockChanged">): void {
    const executor = this.#state.executors.current(executorId, incarnation);
    if (executor === undefined) return;
    if (where === "gone") this.#state.blocks.remove(block, executor);
    else this.#state.blocks.add(block, executor, { where, bytes });
  }

  #releaseShuffle(shuffleId: number): void {
    const shuffle = this.#state.outputs.byId.get(shuffleId);
    if (shuffle !== undefined) this.#graph.release(shuffle);
  }

  #tick(): void {
    const { limits, now } = this.#state;
    for (const executor of this.#liveness.silent()) {
      this.#declareLost(executor, "silent", `no heartbeat for ${limits.heartbeatTimeoutMs} ms`);
    }
    for (const executor of this.#liveness.ignoringKills()) {
      if (executor.state !== "lost")
        this.#declareLost(executor, "stopped", `a task did not stop within ${limits.killGraceMs} ms`);
    }
    for (const executor of overdue(this.#state))
      this.#declareLost(executor, "decommissioned", "it did not shut down in time");
    this.#ends.inspectOverdue();
    readmit(this.#state);
    this.#allocate();
    this.#replacements.tick();
    this.#failStarvedBarriers();
    failUnrunnableStages(this.#state, this.#graph, this.#replacements.startingCount > 0);
    if (limits.speculation.enabled && now >= this.#nextSlowCheck) {
      this.#nextSlowCheck = now + limits.speculation.intervalMs;
      findSlowTasks(this.#state, this.#graph.stages);
    }
    // Waits for locality, for another executor or for a launch backoff expire by time alone, without any other event.
    this.#state.needsFullScan = true;
  }

  #allocate(): void {
    if (this.#allocation === undefined) return;
    const { target, release, graceMs } = this.#allocation.decide(this.#replacements.target);
    for (const executor of release) {
      decommission(this.#state, this.#graph, executor, this.#state.limits.allocation?.decommissionMs ?? 0);
      this.#state.emit({ type: "releaseExecutor", executorId: executor.executorId, incarnation: executor.incarnation });
    }
    this.#replacements.setTarget(target, graceMs);
  }

  /** Returns the most slots that the application can get by waiting. */
  #slotCapacity(): number {
    const { limits, executors } = this.#state;
    const [executor] = executors.all;
    if (limits.hasKnownCapacity !== true || executor === undefined) return Number.POSITIVE_INFINITY;
    return executor.slots * Math.max(this.#replacements.target, limits.allocation?.maxExecutors ?? 0);
  }

  #failStarvedBarriers(): void {
    const { pools, limits, now } = this.#state;
    for (const stage of pools.barriers) {
      if (stage.starvedSince < 0) continue;
      assert(stage.tasks !== undefined, "a queued stage has tasks");
      const capacity = this.#slotCapacity();
      const canFit = stage.tasks.size <= capacity;
      if (canFit && now - stage.starvedSince < limits.noExecutorsMs) continue;
      const reason = canFit
        ? `fewer have been available for ${limits.noExecutorsMs / 1000} s`
        : `the master has only ${capacity}; use fewer partitions, or a master with more slots`;
      const message = `a barrier stage needs ${stage.tasks.size} slots at once, but ${reason}`;
      this.#graph.failStage(stage, { code: "NO_EXECUTORS", message, details: { stageId: stage.stageId } });
    }
  }
}
