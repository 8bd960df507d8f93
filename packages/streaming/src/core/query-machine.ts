/**
 * The commit protocol of a query, as a pure state machine. Each event is the outcome of the previous command.
 *
 * A batch goes through four steps: log its offsets, run it and write its state, call the sink, and log its commit. A
 * crash before the first step has no effect. After a crash at any later point, `offsets/n` exists without `commits/n`,
 * and the next run repeats the batch from that record and the state of batch n - 1.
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
  /** One for each `withWatermark`. */
  readonly backlogs: readonly Backlog[];
  /** Whether no rows will come after `end`. */
  readonly isExhausted: boolean;
  /** Whether the query is finishing its work before it stops, and so does not wait for a trigger. */
  readonly isDraining: boolean;
  readonly nowMs: number;
}

export type QueryEvent =
  | { readonly kind: "recovered"; readonly commit: BatchCommit | undefined; readonly open: BatchPlan | undefined }
  | ({ readonly kind: "polled" } & Poll)
  | { readonly kind: "offsetsLogged" }
  | { readonly kind: "ran"; readonly outcome: BatchOutcome }
  | { readonly kind: "written" }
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
  | { readonly kind: "logOffsets"; readonly plan: BatchPlan }
  | { readonly kind: "run"; readonly plan: BatchPlan; readonly states: readonly OperatorState[] }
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

  constructor(settings: MachineSettings) {
    this.#settings = settings;
  }

  step(event: QueryEvent): QueryCommand {
    switch (event.kind) {
      case "recovered":
        this.#committed = event.commit;
        this.#plan = event.open;
        return event.open === undefined ? this.#poll(false) : this.#run();
      case "polled":
        return this.#decide(event);
      case "offsetsLogged":
        return this.#run();
      case "ran":
        this.#pendingCommit = commitOf(this.#plan as BatchPlan, event.outcome, this.#committed);
        return { kind: "write", batchId: this.#pendingCommit.batchId };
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

  #decide(poll: Poll): QueryCommand {
    const { end, isExhausted, isDraining, nowMs } = poll;
    const committed = this.#committed;
    const { flow, intervalMs, numPartitions } = this.#settings;
    const watermarks = nextWatermarks(committed, flow, poll);
    const hasMoved = watermarks.stateWatermarks.some((time, index) => time !== watermarks.lateWatermarks[index]);
    const hasProgress = !sameOffset(this.#start, end) || hasMoved;
    const hasTimeouts = (committed?.nextTimeoutMs ?? Number.POSITIVE_INFINITY) < nowMs && !this.#ranForTimeouts;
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
    this.#plan = { batchId, start: this.#start, end, ...watermarks, clockMs: nowMs, numPartitions };
    return { kind: "logOffsets", plan: this.#plan };
  }
}

/** A watermark never moves back, not even if a restart adds a `withWatermark` or increases a delay. */
function nextWatermarks(commit: BatchCommit | undefined, flow: WatermarkFlow, { backlogs, nowMs }: Poll) {
  const { isAfterState, idleTimeoutsMs, propagate } = flow;
  const orNever = (time: number | null | undefined) => time ?? Number.NEGATIVE_INFINITY;
  const measured = commit?.inputs.length === isAfterState.length ? commit.inputs : [];
  const inputs = backlogs.map((backlog, index) =>
    inputWatermark(measured[index], backlog, idleTimeoutsMs[index], nowMs),
  );
  const watermark = Math.max(
    orNever(commit?.watermark),
    leastActive(inputs.filter((_, index) => !isAfterState[index])),
  );
  const propagated = propagate(
    watermark,
    inputs.map((input) => input.watermark),
  );
  const lateWatermarks = propagated.map((_, index) => commit?.stateWatermarks[index] ?? null);
  return {
    watermark: finiteOrNull(watermark),
    stateWatermarks: propagated.map((time, index) => finiteOrNull(Math.max(time, orNever(lateWatermarks[index])))),
    lateWatermarks,
  };
}

function commitOf(plan: BatchPlan, outcome: BatchOutcome, previous: BatchCommit | undefined): BatchCommit {
  const earlier = previous?.inputs.length === outcome.inputs.length ? previous.inputs : [];
  return {
    batchId: plan.batchId,
    end: plan.end,
    watermark: plan.watermark,
    stateWatermarks: plan.stateWatermarks,
    inputs: outcome.inputs.map((reading, index) => advance(earlier[index], reading, plan.clockMs)),
    nextTimeoutMs: finiteOrNull(outcome.nextTimeoutMs),
    states: outcome.states,
  };
}
