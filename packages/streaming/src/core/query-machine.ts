/**
 * The commit protocol of a query, as a pure state machine. Each event is the outcome of the previous command.
 *
 * A batch goes through four steps: log its offsets, run it and write its state, call the sink, and log its commit. A
 * crash before the first step has no effect. After a crash at any later point, `offsets/n` exists without `commits/n`,
 * and the next run repeats the batch from that record and the state of batch n - 1.
 */

import { type BatchCommit, type BatchPlan, finiteOrNull, type Offset, sameOffset } from "./log-records.js";

/** How the watermarks of a query reach its stateful operators. */
export interface WatermarkFlow {
  /** For each `withWatermark`, whether its rows have waited for another watermark. It then cannot hold that one back. */
  readonly isAfterState: readonly boolean[];
  /** Returns the watermark of each stateful operator, given the query's and that of each `withWatermark`. */
  propagate(watermark: number, operatorWatermarks: readonly number[]): readonly number[];
}

export interface MachineSettings {
  readonly flow: WatermarkFlow;
  readonly initialOffsets: readonly Offset[];
  /** The least time between two triggers. */
  readonly intervalMs: number;
}

/** The measurements of a batch that the next one depends on. */
export interface BatchOutcome {
  /** For each `withWatermark`, the batch's largest event time minus the delay, or -Infinity without rows. */
  readonly operatorWatermarks: readonly number[];
  /** Infinity if there is no processing-time timeout. */
  readonly nextTimeoutMs: number;
  readonly stateVersions: readonly string[];
}

export type QueryEvent =
  | { readonly kind: "recovered"; readonly commit: BatchCommit | undefined; readonly open: BatchPlan | undefined }
  | { readonly kind: "polled"; readonly end: readonly Offset[]; readonly isExhausted: boolean; readonly nowMs: number }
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
  | { readonly kind: "run"; readonly plan: BatchPlan; readonly stateVersions: readonly string[] }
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
        return this.#decide(event.end, event.isExhausted, event.nowMs);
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
    return { kind: "run", plan: this.#plan as BatchPlan, stateVersions: this.#committed?.stateVersions ?? [] };
  }

  #decide(end: readonly Offset[], isExhausted: boolean, nowMs: number): QueryCommand {
    const committed = this.#committed;
    const { flow, intervalMs } = this.#settings;
    const watermarks = nextWatermarks(committed, flow);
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
    if (!isTriggered) return this.#poll(false);
    this.#triggerAtMs = nowMs + intervalMs;
    this.#ranForTimeouts = !hasProgress;
    const batchId = (committed?.batchId ?? -1) + 1;
    this.#plan = { batchId, start: this.#start, end, ...watermarks, clockMs: nowMs };
    return { kind: "logOffsets", plan: this.#plan };
  }
}

/** A watermark never moves back, not even if a restart adds a `withWatermark` or increases a delay. */
function nextWatermarks(commit: BatchCommit | undefined, { isAfterState, propagate }: WatermarkFlow) {
  const orNever = (time: number | null | undefined) => time ?? Number.NEGATIVE_INFINITY;
  const measured = commit?.operatorWatermarks.length === isAfterState.length ? commit.operatorWatermarks : [];
  const times = isAfterState.map((_, index) => orNever(measured[index]));
  const ofInputs = times.filter((_, index) => !isAfterState[index]);
  const watermark = Math.max(orNever(commit?.watermark), ofInputs.length > 0 ? Math.min(...ofInputs) : orNever(null));
  const propagated = propagate(watermark, times);
  const lateWatermarks = propagated.map((_, index) => commit?.stateWatermarks[index] ?? null);
  return {
    watermark: finiteOrNull(watermark),
    stateWatermarks: propagated.map((time, index) => finiteOrNull(Math.max(time, orNever(lateWatermarks[index])))),
    lateWatermarks,
  };
}

function commitOf(plan: BatchPlan, outcome: BatchOutcome, previous: BatchCommit | undefined): BatchCommit {
  const earlier =
    previous?.operatorWatermarks.length === outcome.operatorWatermarks.length ? previous.operatorWatermarks : [];
  return {
    batchId: plan.batchId,
    end: plan.end,
    watermark: plan.watermark,
    stateWatermarks: plan.stateWatermarks,
    operatorWatermarks: outcome.operatorWatermarks.map((time, index) =>
      finiteOrNull(Math.max(time, earlier[index] ?? Number.NEGATIVE_INFINITY)),
    ),
    nextTimeoutMs: finiteOrNull(outcome.nextTimeoutMs),
    stateVersions: outcome.stateVersions,
  };
}
