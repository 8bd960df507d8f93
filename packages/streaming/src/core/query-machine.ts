/**
 * The commit protocol of a query, as a pure state machine. Each event is the outcome of the previous command.
 *
 * A batch goes through five steps: log its offsets, run it and write its state, log that the sinks are called, call them,
 * and log its commit. A crash before the first step has no effect. After a crash at any later point, `offsets/n` exists
 * without `commits/n`, and the next run repeats the batch from the state of batch n - 1. Up to the third step, that run
 * may plan the batch again. The third step fixes the plan, because only one query can create `writes/n`.
 */

import { advance, type Backlog, type InputReading, inputWatermark, leastActive } from "./input-watermarks.js";
import {
  type BatchCommit,
  type BatchPlan,
  finiteOrNull,
  type Offset,
  type OperatorState,
  sameOffset,
} from "./log-records.js";

/** How the watermarks of a query reach its stateful operators. */
export interface WatermarkFlow {
  /** For each `withWatermark`, whether its rows have waited for another watermark. It then cannot hold that one back. */
  readonly isAfterState: readonly boolean[];
  /** For each `withWatermark`, its option `idleTimeout`. */
  readonly idleTimeoutsMs: readonly (number | undefined)[];
  /** With the option `advanceWhenIdle`, how long the inputs must be silent, and how far the watermark then trails the clock. */
  readonly idleAdvance?: { readonly afterMs: number; readonly delayMs: number } | undefined;
  /** Returns the watermark of each stateful operator, given the query's and that of each `withWatermark`. */
  propagate(watermark: number, operatorWatermarks: readonly number[]): readonly number[];
}

export interface MachineSettings {
  readonly flow: WatermarkFlow;
  readonly initialOffsets: readonly Offset[];
  readonly numPartitions: number;
  /** The least time between two triggers. */
  readonly intervalMs: number;
}

/** The measurements of a batch that the next one depends on. */
export interface BatchOutcome {
  /** One for each `withWatermark`. */
  readonly inputs: readonly InputReading[];
  /** Infinity if there is no processing-time timeout. */
  readonly nextTimeoutMs: number;
  readonly states: readonly OperatorState[];
}

export interface Poll {
  readonly end: readonly Offset[];
  /** Whether a source was unavailable since the last poll. */
  readonly hadOutage: boolean;
  /** One for each `withWatermark`. */
  readonly backlogs: readonly Backlog[];
  /** Whether no rows will come after `end`. */
  readonly isExhausted: boolean;
  /** Whether the query is finishing its work before it stops, and so does not wait for a trigger. */
  readonly isDraining: boolean;
  readonly nowMs: number;
}

export type QueryEvent =
  | {
      readonly kind: "recovered";
      readonly commit: BatchCommit | undefined;
      readonly open: BatchPlan | undefined;
      /** Whether to plan the open batch again. No sink may have seen it. */
      readonly replans?: boolean;
    }
  | { readonly kind: "replanned"; readonly end: readonly Offset[]; readonly nowMs: number }
  | ({ readonly kind: "polled" } & Poll)
  | { readonly kind: "offsetsLogged" }
  | { readonly kind: "ran"; readonly outcome: BatchOutcome }
  | { readonly kind: "writeLogged" }
  | { readonly kind: "written" }
  /** The sink has failed, and a file of the batch has been changed before the next attempt. */
  | { readonly kind: "inputChanged" }
  | { readonly kind: "commitLogged" }
  /** A fenced query wrote the record first. Its record is as valid as ours would have been. */
  | { readonly kind: "conflict" };

export type QueryCommand =
  | { readonly kind: "recover" }
  | {
      readonly kind: "poll";
      readonly start: readonly Offset[];
      /** An earlier poll cannot start a batch, but can find out whether the query has caught up. */
      readonly triggerAtMs: number;
      /** Whether the last poll found nothing to do. */
      readonly isCaughtUp: boolean;
    }
  | { readonly kind: "replan"; readonly plan: BatchPlan }
  | { readonly kind: "logOffsets"; readonly plan: BatchPlan; readonly replaces: boolean }
  | { readonly kind: "run"; readonly plan: BatchPlan; readonly states: BatchCommit["states"] }
  | { readonly kind: "logWrite"; readonly plan: BatchPlan }
  | { readonly kind: "write"; readonly batchId: number }
  | { readonly kind: "logCommit"; readonly commit: BatchCommit }
  | { readonly kind: "end" };

export class QueryMachine {
  readonly #settings: MachineSettings;
  #committed: BatchCommit | undefined;
  #plan: BatchPlan | undefined;
  #pendingCommit: BatchCommit | undefined;
  #triggerAtMs = Number.NEGATIVE_INFINITY;
  /** Timeouts that keep setting new timeouts would otherwise prevent the query from ever catching up. */
  #ranForTimeouts = false;
  /** Since when every poll of this run has succeeded and found no input with event time. */
  #silentSinceMs = Number.POSITIVE_INFINITY;
  #advancedAtMs = Number.NEGATIVE_INFINITY;

  constructor(settings: MachineSettings) {
    this.#settings = settings;
  }

  step(event: QueryEvent): QueryCommand {
    switch (event.kind) {
      case "recovered":
        this.#committed = event.commit;
        this.#plan = event.open;
        if (event.open === undefined) return this.#poll(false);
        return event.replans ? { kind: "replan", plan: event.open } : this.#run();
      case "replanned":
        return this.#replan(event.end, event.nowMs);
      case "polled":
        return this.#decide(event);
      case "offsetsLogged":
      case "inputChanged":
        return this.#run();
      case "ran":
        this.#pendingCommit = commitOf(this.#plan as BatchPlan, event.outcome, this.#committed);
        return { kind: "logWrite", plan: this.#plan as BatchPlan };
      case "writeLogged":
        return { kind: "write", batchId: (this.#plan as BatchPlan).batchId };
      case "written":
        return { kind: "logCommit", commit: this.#pendingCommit as BatchCommit };
      case "commitLogged":
        this.#committed = this.#pendingCommit;
        return this.#poll(false);
      case "conflict":
        return { kind: "recover" };
    }
  }

  get #start(): readonly Offset[] {
    return this.#committed?.end ?? this.#settings.initialOffsets;
  }

  #poll(isCaughtUp: boolean): QueryCommand {
    return { kind: "poll", start: this.#start, triggerAtMs: this.#triggerAtMs, isCaughtUp };
  }

  #run(): QueryCommand {
    return { kind: "run", plan: this.#plan as BatchPlan, states: this.#committed?.states ?? [] };
  }

  #replan(end: readonly Offset[], nowMs: number): QueryCommand {
    const old = this.#plan as BatchPlan;
    if (sameOffset(old.end, end)) return this.#run();
    // Sinks tell two batches with one id apart by their time, so other rows need another time.
    const clockMs = Math.max(nowMs, old.clockMs + 1);
    this.#plan = { ...old, end, clockMs };
    return { kind: "logOffsets", plan: this.#plan, replaces: true };
  }

  /** Returns the watermarks that follow the clock, if the inputs are silent and a batch is due for that. */
  #idleWatermarks(poll: Poll): ReturnType<typeof nextWatermarks> | undefined {
    const { flow } = this.#settings;
    const { backlogs, hadOutage, nowMs } = poll;
    if (backlogs.some(({ hasRows }) => hasRows)) this.#silentSinceMs = Number.POSITIVE_INFINITY;
    else this.#silentSinceMs = hadOutage ? nowMs : Math.min(this.#silentSinceMs, nowMs);
    if (flow.idleAdvance === undefined || this.#ranForTimeouts) return undefined;
    const { afterMs, delayMs } = flow.idleAdvance;
    if (nowMs - this.#silentSinceMs < afterMs) return undefined;
    const watermarks = nextWatermarks(this.#committed, flow, poll, nowMs - delayMs);
    // The clock moves at every poll, so most of its moves do not deserve a batch.
    const firesTimer = watermarks.stateWatermarks.some(
      (time, index) => time !== null && time > (this.#committed?.states[index]?.nextEventTimer ?? time),
    );
    return firesTimer || nowMs - this.#advancedAtMs >= afterMs ? watermarks : undefined;
  }

  #decide(poll: Poll): QueryCommand {
    const { end, isExhausted, isDraining, nowMs } = poll;
    const committed = this.#committed;
    const { flow, intervalMs, numPartitions } = this.#settings;
    const hasMoved = ({ stateWatermarks, lateWatermarks }: typeof measured) =>
      stateWatermarks.some((time, index) => time !== lateWatermarks[index]);
    const measured = nextWatermarks(committed, flow, poll);
    const idle = this.#idleWatermarks(poll);
    const hasProgress = !sameOffset(this.#start, end) || hasMoved(measured);
    const hasTimeouts =
      ((committed?.nextTimeoutMs ?? Number.POSITIVE_INFINITY) < nowMs && !this.#ranForTimeouts) ||
      (idle !== undefined && hasMoved(idle));
    // The second condition handles a clock that was set back.
    const isTriggered = nowMs >= this.#triggerAtMs || nowMs < this.#triggerAtMs - intervalMs;

    if (!hasProgress && !hasTimeouts) {
      this.#ranForTimeouts = false;
      if (isTriggered) this.#triggerAtMs = nowMs + intervalMs;
      return isExhausted ? { kind: "end" } : this.#poll(true);
    }
    if (!isTriggered && !isDraining) return this.#poll(false);
    this.#triggerAtMs = nowMs + intervalMs;
    this.#ranForTimeouts = !hasProgress;
    const batchId = (committed?.batchId ?? -1) + 1;
    if (idle !== undefined) this.#advancedAtMs = nowMs;
    this.#plan = { batchId, start: this.#start, end, ...(idle ?? measured), clockMs: nowMs, numPartitions };
    return { kind: "logOffsets", plan: this.#plan, replaces: false };
  }
}

/** A watermark never moves back, not even if a restart adds a `withWatermark` or increases a delay. */
function nextWatermarks(
  commit: BatchCommit | undefined,
  flow: WatermarkFlow,
  { backlogs, nowMs }: Poll,
  least = Number.NEGATIVE_INFINITY,
) {
  const { isAfterState, idleTimeoutsMs, propagate } = flow;
  const orNever = (time: number | null | undefined) => time ?? Number.NEGATIVE_INFINITY;
  const inputs = backlogs.map((backlog, index) =>
    inputWatermark(commit?.inputs[index], backlog, idleTimeoutsMs[index], nowMs),
  );
  const watermark = Math.max(
    least,
    orNever(commit?.watermark),
    leastActive(inputs.filter((_, index) => !isAfterState[index])),
  );
  const propagated = propagate(
    watermark,
    inputs.map((input) => Math.max(least, input.watermark)),
  );
  const lateWatermarks = propagated.map((_, index) => commit?.stateWatermarks[index] ?? null);
  return {
    watermark: finiteOrNull(watermark),
    stateWatermarks: propagated.map((time, index) => finiteOrNull(Math.max(time, orNever(lateWatermarks[index])))),
    lateWatermarks,
  };
}

function commitOf(plan: BatchPlan, outcome: BatchOutcome, previous: BatchCommit | undefined): BatchCommit {
  return {
    batchId: plan.batchId,
    end: plan.end,
    watermark: plan.watermark,
    stateWatermarks: plan.stateWatermarks,
    inputs: outcome.inputs.map((reading, index) => advance(previous?.inputs[index], reading, plan.clockMs)),
    nextTimeoutMs: finiteOrNull(outcome.nextTimeoutMs),
    states: outcome.states,
  };
}
