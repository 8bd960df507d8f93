/** Executes the commands of a query's state machine against the checkpoint, the sources, the executors and the sink. */

import { type RDD, type VolleyContext, VolleyError } from "volley";
import { userFunctionError } from "volley/extend";
import { type Checkpoint, lastRecords } from "../checkpoint/checkpoint.js";
import { describePart } from "../checkpoint/match-parts.js";
import type { RecordLayout } from "../checkpoint/record-layout.js";
import { type Backlog, holdsWatermarkBack } from "../core/input-watermarks.js";
import { type BatchCommit, type BatchPlan, type Offset, sameOffset } from "../core/log-records.js";
import { type QueryCommand, type QueryEvent, QueryMachine } from "../core/query-machine.js";
import { setCurrentQuery } from "../sinks/current-query.js";
import type { Sink, SinkContext } from "../sinks/sink.js";
import { duringWrite } from "../sinks/written-batches.js";
import { type BadStreamRecord, badText, storable } from "../sources/bad-records.js";
import type { SourceReader } from "../sources/source.js";
import { Alarm } from "./alarm.js";
import { type BatchResult, BatchRunner } from "./batch-runner.js";
import { InputChanges } from "./input-changes.js";
import { progressOf, type StreamingQueryProgress } from "./progress.js";
import { retryStep } from "./retry-step.js";
import { SourcePoller } from "./source-poller.js";
import { roleOfSink, type StreamPlan } from "./stream-plan.js";
import { type StepObserver, watchStep } from "./watch-step.js";
import { dropsLateRows, mixedSources, partitionNames, sourcesOf, tableJoinsOf, watermarkFlow } from "./watermarks.js";
import type { QuerySettings } from "./write-options.js";

export interface ExecutionParts extends StepObserver {
  readonly context: VolleyContext;
  readonly stream: StreamPlan;
  readonly settings: QuerySettings;
  readonly checkpoint: Checkpoint;
  readonly layout: RecordLayout;
  readonly signal: AbortSignal;
  readonly onProgress: (progress: StreamingQueryProgress) => void;
  /** Is called before a batch is written, and again with the rows that its sinks have refused. It may throw. */
  readonly onCounts: (batchId: number, counts: BatchResult["counts"]) => void;
}

/** An idle query polls its sources less and less often, between these limits. */
const POLL_MIN_MS = 10;
const POLL_MAX_MS = 200;
/** How long a stopping query waits for user code on the driver, which cannot be interrupted. */
const STOP_GRACE_MS = 2000;
/** A source that takes longer to answer a poll counts as unavailable. */
const SLOW_POLL_MS = 5000;
const MAIN_SINK = "the sink";

/** Reads where a query continues. `isSeen` tells whether a sink may have the open batch. */
export async function recover({ checkpoint, layout }: Pick<ExecutionParts, "checkpoint" | "layout">) {
  const { commit, open, isSeen } = await lastRecords(checkpoint.directory);
  return {
    kind: "recovered",
    commit: commit && layout.loadCommit(commit),
    open: open && layout.loadPlan(open),
    isSeen,
  } as const;
}

export class QueryExecution {
  readonly #parts: ExecutionParts;
  readonly #machine: QueryMachine;
  readonly #readers: SourceReader<unknown>[] = [];
  readonly #runner: BatchRunner;
  readonly #poller: SourcePoller;
  readonly #alarm = new Alarm();
  /** The callbacks of `whenCaughtUp`. Only a poll that started after a call can answer it. */
  readonly #waiting: (() => void)[] = [];
  #answerable = 0;
  #pollDelayMs = POLL_MIN_MS;
  #isDraining = false;
  /** The batch whose offsets are logged, but which is not committed. */
  #openPlan: BatchPlan | undefined;
  #batch: (BatchResult & { readonly startedAt: number }) | undefined;
  /** Whether a sink may have been called with the open batch. */
  #isSeen = false;
  #hasWarnedOfKeys = false;
  readonly #inputChanges: InputChanges;
  #previousClockMs: number | undefined;
  /** The failures that `retry` has handled, and the sum of those and of the readers' own at the last poll. */
  #retries = 0;
  #failuresAtLastPoll = 0;
  #lastCommit: BatchCommit | undefined;
  /** For each `withWatermark`, the time of the last row before the silence that has caused a warning. */
  readonly #warnedSilences: number[] = [];
  /** Sinks tell the runs of a query apart by this signal, and a retry is like a new run. */
  #sinkSignal: AbortSignal;

  constructor(parts: ExecutionParts) {
    const { stream, settings, checkpoint, signal } = parts;
    const { intervalMs } = settings;
    const { numPartitions } = checkpoint.metadata;
    const { initialOffsets } = parts.layout;
    this.#sinkSignal = signal;
    this.#parts = parts;
    this.#inputChanges = new InputChanges(parts.warn);
    this.#machine = new QueryMachine({ flow: watermarkFlow(stream), initialOffsets, numPartitions, intervalMs });
    this.#runner = new BatchRunner({ ...parts, readers: this.#readers });
    this.#poller = new SourcePoller({ ...parts, readers: this.#readers, isAvailableNow: settings.isAvailableNow });
    signal.addEventListener("abort", () => this.#alarm.wake());
  }

  get openBatchId(): number | undefined {
    return this.#openPlan?.batchId;
  }

  /** Whether stopping at once would leave rows behind that a source cannot deliver again. */
  get needsDrain(): boolean {
    return !this.#isDraining && this.#readers.some((reader) => reader.holdsRows);
  }

  /** Makes `run` resolve once the rows that were already read are committed. */
  drain(): void {
    this.#isDraining = true;
    for (const reader of this.#readers) reader.stopReading?.();
    this.#alarm.wake();
  }

  whenCaughtUp(callback: () => void): void {
    this.#waiting.push(callback);
    this.#alarm.wake();
  }

  /** Resolves when the sources are exhausted. Rejects if the query fails or is stopped. */
  async run(recovered: QueryEvent): Promise<void> {
    this.#openReaders();
    if (recovered.kind === "recovered") {
      this.#warnOfMixedPartitions(recovered.commit === undefined && recovered.open === undefined);
      this.#warnOfPartialTables(recovered.commit);
      this.#runner.eventTimes.resume(recovered.commit?.inputs ?? []);
    }
    this.#isSeen = recovered.kind === "recovered" && recovered.open !== undefined && !recovered.replans;
    if (this.#isDraining) this.drain();
    for (let command = this.#machine.step(recovered); command.kind !== "end";) {
      // A batch that the sink has finished is committed even if the query is stopping, so that it is not repeated.
      if (command.kind !== "logCommit") this.#parts.signal.throwIfAborted();
      if (command.kind === "run") this.#beginBatch(command.plan);
      if (command.kind === "poll") await this.#waitForPoll(command.triggerAtMs, command.isCaughtUp);
      command = this.#machine.step(await this.#execute(command));
    }
  }

  /** Returns one promise per resource, so that one failure does not prevent the release of the others. */
  release(): Promise<unknown>[] {
    return [
      this.#runner.releaseBatch(),
      this.#runner.releaseTables(),
      ...this.#readers.map(async (reader) => reader.close?.()),
    ];
  }

  /** The properties apply to the query's async context, and so to the jobs of the sink too. */
  #beginBatch(plan: BatchPlan): void {
    const { context, stream, settings, checkpoint, warn } = this.#parts;
    const { queryId } = checkpoint.metadata;
    this.#openPlan = plan;
    setCurrentQuery(context, {
      queryId,
      numPartitions: plan.numPartitions,
      batchTimeMs: plan.clockMs,
      outputMode: settings.outputMode,
    });
    const name = settings.queryName ?? queryId.slice(0, 8);
    context.setLocalProperty("spark.job.description", `streaming query ${name}, batch ${plan.batchId}`);
    if (plan.batchId !== settings.skipBatch) return;
    warn("STREAM_INPUT_SKIPPED", `skips the input of batch ${plan.batchId}, as skipBatch asks`);
    const tables = settings.isTable ? [...stream.sources.keys()] : tableJoinsOf(stream).flatMap(({ table }) => table);
    for (const index of new Set(tables)) {
      if (sameOffset(plan.start[index], plan.end[index])) continue;
      warn(
        "STREAM_INPUT_SKIPPED",
        `also skips changes of the table from its ${this.#describeSource(index)}, so those keys are missing or keep ` +
          "their old values until they change again",
      );
    }
  }

  #describeSource(index: number): string {
    const { stream, checkpoint } = this.#parts;
    return describePart(checkpoint.metadata.sources[stream.sourceIds[index]!]!);
  }

  /** A join that `allowChanges` has added starts empty, and a source that the query already had does not start again. */
  #warnOfPartialTables(commit: BatchCommit | undefined): void {
    const { stream, layout, warn } = this.#parts;
    for (const [at, { operator, parents, site }] of stream.stateful.entries()) {
      if (commit === undefined || !operator.joinsTable || commit.states[at] !== undefined) continue;
      for (const index of sourcesOf(stream, parents[1]!)) {
        if (sameOffset(commit.end[index], layout.initialOffsets[index])) continue;
        warn(
          "STREAM_TABLE_STARTS_LATE",
          `starts the table of ${site} empty, but continues its ${this.#describeSource(index)}, so the table lacks the ` +
            'keys that were read before. To read them again, give that source a new name, with allowChanges: ["sources"]',
        );
      }
    }
  }

  #openReaders(): void {
    const { context, stream, settings, checkpoint, signal, warn } = this.#parts;
    const { directory, epoch, metadata } = checkpoint;
    const wake = () => {
      if (settings.intervalMs === 0) this.#alarm.wake();
    };
    for (const [index, node] of stream.sources.entries()) {
      const log = { directory, epoch, prefix: `sources/${stream.sourceIds[index]}` };
      this.#readers.push(node.source.open({ context, numPartitions: metadata.numPartitions, log, signal, wake, warn }));
    }
  }

  /** A query that has run before is only warned, because it must be able to continue. */
  #warnOfMixedPartitions(isNew: boolean): void {
    const { stream, settings, layout, warn } = this.#parts;
    const dropsRows = settings.outputMode !== "complete" && stream.stateful.some(dropsLateRows);
    for (const index of mixedSources(stream)) {
      const hasSeveral = stream.sources[index]!.source.countPartitions(layout.initialOffsets[index]) > 1;
      warn(
        isNew && dropsRows && hasSeveral ? "WATERMARK_MIXES_PARTITIONS" : "LATE_ROWS_DROPPED",
        `has no watermark per partition for its ${this.#describeSource(index)}, so it will drop ` +
          "the records of a partition that is behind the others as late. Also call withWatermark on that source's " +
          "stream before any transform, stateful operator or union with another kind of source",
      );
    }
  }

  async #execute(command: Exclude<QueryCommand, { kind: "end" }>): Promise<QueryEvent> {
    const { checkpoint, layout } = this.#parts;
    const usingCheckpoint = <T>(step: () => Promise<T>) => watchStep(this.#parts, "waiting for its checkpoint", step);
    switch (command.kind) {
      case "recover": {
        await usingCheckpoint(() => checkpoint.requireOwnership());
        await this.#runner.releaseBatch();
        this.#poller.reset();
        const recovered = await usingCheckpoint(() => recover(this.#parts));
        this.#isSeen = recovered.isSeen;
        return recovered;
      }
      case "replan": {
        const { start, end: planned } = command.plan;
        const end = await this.#attempt("polling its sources", () => this.#poller.replan(start, planned));
        return { kind: "replanned", end, nowMs: Date.now() };
      }
      case "poll":
        if (command.isCaughtUp) await usingCheckpoint(() => checkpoint.requireOwnership());
        this.#answerable = this.#waiting.length;
        return this.#attempt("polling its sources", () => this.#poll(command.start));
      case "logOffsets":
        return usingCheckpoint(() => this.#logOffsets(command.plan, command.replaces));
      case "run": {
        const { plan, states } = command;
        const startedAt = performance.now();
        const result = await this.#attempt(`reading and computing batch ${plan.batchId}`, () =>
          this.#throughRotations(() => this.#runner.run(plan, states)),
        );
        this.#batch = { startedAt, ...result };
        return { kind: "ran", outcome: result.outcome };
      }
      case "logWrite": {
        const isLogged = await usingCheckpoint(() => checkpoint.logWrite(layout.storePlan(command.plan)));
        if (!isLogged) return { kind: "conflict" };
        await usingCheckpoint(() => this.#inputChanges.log(this.#readsOf(command.plan), this.#isSeen));
        this.#isSeen = true;
        return { kind: "writeLogged" };
      }
      case "write":
        return this.#write(command.batchId);
      case "logCommit":
        return usingCheckpoint(() => this.#logCommit(command.commit));
    }
  }

  /** Runs a step that calls a source, a sink or the executors, and repeats it as the option `retry` allows. */
  #attempt<T>(name: string, step: (isRepeated: boolean) => Promise<T>): Promise<T> {
    const { settings, checkpoint, signal, warn } = this.#parts;
    let isRepeated = false;
    const onRetry = (error: unknown) => {
      isRepeated = true;
      this.#retries++;
      this.#sinkSignal = AbortSignal.any([signal]);
      warn("RETRYING", `is retrying after a failure: ${error instanceof Error ? error.message : error}`);
    };
    const attempt = async () => {
      if (isRepeated) await checkpoint.requireOwnership();
      return this.#unlessStopped(this.#throughOutages(name, () => step(isRepeated)));
    };
    return watchStep(this.#parts, name, () => retryStep({ retry: settings.retry, signal, onRetry }, attempt));
  }

  /** Tasks give up their slots during an outage of a source, so the query waits here and repeats the step. */
  async #throughOutages<T>(name: string, step: () => Promise<T>): Promise<T> {
    const { checkpoint, warn } = this.#parts;
    let firstFailureMs: number | undefined;
    for (;;) {
      try {
        return await step();
      } catch (error) {
        if (!VolleyError.is(error, "KAFKA_UNAVAILABLE")) throw error;
        firstFailureMs ??= performance.now();
        this.#retries++;
        warn("RETRYING", `will repeat ${name}, with the calls of its functions, after an outage: ${error.message}`);
        for (const reader of this.#readers) await reader.awaitRecovery?.(error, performance.now() - firstFailureMs);
        await checkpoint.requireOwnership();
      }
    }
  }

  /** A log can be rotated while the tasks of a batch read it. They then fail, and the batch is read under the new name. */
  async #throughRotations<T>(step: () => Promise<T>): Promise<T> {
    for (;;) {
      try {
        return await step();
      } catch (error) {
        if (!VolleyError.is(error, "FILE_UNREADABLE") && !VolleyError.is(error, "FILE_NOT_FOUND")) throw error;
        if (!(await Promise.all(this.#readers.map((reader) => reader.wasRotated?.()))).includes(true)) throw error;
      }
    }
  }

  async #waitForPoll(triggerAtMs: number, isCaughtUp: boolean): Promise<void> {
    const { settings, signal } = this.#parts;
    if (isCaughtUp) {
      for (const callback of this.#waiting.splice(0, this.#answerable)) callback();
    }
    const untilTriggerMs = Math.min(triggerAtMs - Date.now(), settings.intervalMs);
    if (!this.#isDraining) await this.#alarm.sleep(Math.max(untilTriggerMs, isCaughtUp ? this.#pollDelayMs : 0));
    signal.throwIfAborted();
    this.#pollDelayMs = isCaughtUp ? Math.min(2 * this.#pollDelayMs, POLL_MAX_MS) : POLL_MIN_MS;
  }

  async #poll(start: readonly Offset[]): Promise<QueryEvent> {
    const { stream, settings } = this.#parts;
    const { isAvailableNow } = settings;
    const startedAt = performance.now();
    const isDraining = this.#isDraining;
    const { end, isHeld } = await this.#poller.poll(start, isDraining);
    const failures = this.#readers.reduce((sum, reader) => sum + (reader.failures ?? 0), this.#retries);
    const hadOutage = failures > this.#failuresAtLastPoll || performance.now() - startedAt > SLOW_POLL_MS;
    this.#failuresAtLastPoll = failures;
    const tableSources = tableJoinsOf(stream).flatMap(({ table }) => table);
    // The end of a table is not the end of the stream that is joined with it.
    const finite = this.#readers.filter(
      (reader, index) => reader.hasEnded !== undefined && !tableSources.includes(index),
    );
    const isExhausted =
      isDraining || isAvailableNow || (finite.length > 0 && finite.every((reader) => reader.hasEnded));
    const lags = this.#readers.map((reader, index) => reader.lagAfter?.(start[index]));
    const backlogs = stream.watermarks.map((node) => ({
      hasRows: sourcesOf(stream, node).some((index) => isHeld[index] || !sameOffset(start[index], end[index])),
      partitions: partitionNames(stream, node, (index) => Object.keys(lags[index] ?? {})),
    }));
    this.#warnOfSilentInputs(backlogs);
    return { kind: "polled", end, backlogs, hadOutage, isExhausted, isDraining, nowMs: Date.now() };
  }

  #warnOfSilentInputs(backlogs: readonly Backlog[]): void {
    const { stream, warn } = this.#parts;
    const { inputs = [], watermark = null } = this.#lastCommit ?? {};
    const others = inputs.filter((input) => input !== undefined);
    for (const [index, input] of inputs.entries()) {
      const node = stream.watermarks[index]!;
      if (input === undefined || node.idleTimeoutMs !== undefined || backlogs[index]!.hasRows) continue;
      if (this.#warnedSilences[index] === input.lastRowMs || !holdsWatermarkBack(input, others, watermark, Date.now()))
        continue;
      this.#warnedSilences[index] = input.lastRowMs;
      const sources = sourcesOf(stream, node).map((source) => this.#describeSource(source));
      warn(
        "WAITING",
        `has had no rows from its ${sources.join(" or ")} for more than a minute, which holds the watermark back, so no ` +
          `window closes and no state expires. To continue without that input, give ${node.site} the option idleTimeout`,
      );
    }
  }

  async #logOffsets(plan: BatchPlan, replaces: boolean): Promise<QueryEvent> {
    const { checkpoint, layout } = this.#parts;
    await Promise.all(this.#readsOf(plan).map(([reader]) => reader.logBatch?.()));
    if (replaces) await checkpoint.replacePlan(layout.storePlan(plan));
    else if (!(await checkpoint.append("offsets", layout.storePlan(plan)))) return { kind: "conflict" };
    return { kind: "offsetsLogged" };
  }

  /** Returns the readers that have input for the batch, each with its end. */
  #readsOf({ start, end }: BatchPlan): [SourceReader<unknown>, Offset][] {
    const reads = this.#readers.map((reader, index): [SourceReader<unknown>, Offset] => [reader, end[index]]);
    return reads.filter((_, index) => !sameOffset(start[index], end[index]));
  }

  async #hasChangedInput(): Promise<boolean> {
    const reads = this.#readsOf(this.#openPlan as BatchPlan);
    return (await Promise.all(reads.map(([reader]) => reader.hasChanged?.()))).includes(true);
  }

  #warnOfRememberedKeys(batchId: number): void {
    const { stream, warn } = this.#parts;
    if (this.#hasWarnedOfKeys || !stream.stateful.some(({ operator }) => operator.returnsInputRows)) return;
    this.#hasWarnedOfKeys = true;
    warn(
      "STREAM_OUTPUT_NEEDS_REVIEW",
      `has set aside rows of batch ${batchId} that its sink refused, but dropDuplicates has seen their keys, and so will drop ` +
        "their corrections. Write those to the output yourself, and move the sink's checks into the schema of the source",
    );
  }

  async #write(batchId: number): Promise<QueryEvent> {
    const { context, settings, checkpoint, signal } = this.#parts;
    const batch = this.#batch!;
    const query = { queryId: checkpoint.metadata.queryId, batchTimeMs: (this.#openPlan as BatchPlan).clockMs };
    const rejected: RDD<BadStreamRecord>[] = [];
    /** Returns false if the batch must be computed again. */
    const write = async <T>(name: string, sink: Sink<T> | undefined, rows: RDD<T>, role: Partial<SinkContext> = {}) => {
      if (sink === undefined) return true;
      // Each sink is retried by itself, so that one that has the batch does not get it again.
      const rejectedBySink = await this.#attempt(`writing batch ${batchId} to ${name}`, async (isRepeated) => {
        // The cached rows would be refused again, although their file has been corrected.
        if (isRepeated && name === MAIN_SINK && (await this.#hasChangedInput())) return undefined;
        const records: RDD<BadStreamRecord>[] = [];
        const mayReject = settings.badRecordSink !== undefined && !role.isForBadRecords;
        const reject = mayReject && {
          reject: (rdd: RDD<BadStreamRecord>) => void records.push(rdd),
          rejectRows(topic: string, rdd: RDD<[string, string]>) {
            const origin = { topic, offset: -1, timestamp: query.batchTimeMs };
            records.push(rdd.map(([text, error]) => badText(origin, text, error)));
          },
        };
        try {
          await duringWrite(checkpoint.directory, role.reportBatch, () =>
            sink.addBatch(rows, batchId, { ...query, signal: this.#sinkSignal, ...role, ...reject }),
          );
        } catch (error) {
          // The later batches that the sink has found may be those of a newer query, and not a sign of a restore.
          if (VolleyError.is(error) && error.code === "OUTPUT_EXISTS") await checkpoint.requireOwnership();
          throw userFunctionError(name, error);
        }
        return records;
      });
      rejected.push(...(rejectedBySink ?? []));
      return rejectedBySink !== undefined;
    };
    this.#parts.onCounts(batchId, batch.counts);
    await write("lateRowSink", settings.lateRowSink, batch.lateRows);
    const isWritten = await write(MAIN_SINK, settings.sink, batch.output, {
      ...roleOfSink(this.#parts.stream, settings),
      isOrdered: batch.isOrdered,
      reportBatch: this.#inputChanges.reportBatch,
    }).finally(() => this.#inputChanges.settle());
    if (!isWritten) return { kind: "inputChanged" };
    if (settings.badRecordSink === undefined) return { kind: "written" };
    // It comes last, because the other sinks may add to its records.
    const all = [...batch.badRecords, ...rejected];
    let { numBadRecords } = batch.counts;
    for (const records of rejected)
      numBadRecords += await this.#attempt(`counting the bad records of batch ${batchId}`, () =>
        records.count({ signal }),
      );
    if (numBadRecords > batch.counts.numBadRecords) this.#warnOfRememberedKeys(batchId);
    this.#batch = { ...batch, counts: { ...batch.counts, numBadRecords } };
    this.#parts.onCounts(batchId, this.#batch.counts);
    const records = all.length > 0 ? context.union(all) : context.emptyRDD<BadStreamRecord>();
    await write("badRecordSink", settings.badRecordSink, storable(records), { isForBadRecords: true });
    return { kind: "written" };
  }

  async #logCommit(commit: BatchCommit): Promise<QueryEvent> {
    const { checkpoint, layout, onProgress } = this.#parts;
    const batch = this.#batch;
    this.#batch = undefined;
    if (batch === undefined || !(await checkpoint.append("commits", layout.storeCommit(commit))))
      return { kind: "conflict" };
    const plan = this.#openPlan as BatchPlan;
    this.#openPlan = undefined;
    this.#isSeen = false;
    this.#lastCommit = commit;
    const durationMs = performance.now() - batch.startedAt;
    const measure = async (reader: SourceReader<unknown>, end: Offset) =>
      (await Promise.all([reader.measureLag?.(end), reader.committed?.(end)]))[0];
    const measured = await Promise.all(this.#readers.map((reader, index) => measure(reader, commit.end[index])));
    const lags = measured.filter((lag) => lag !== undefined);
    onProgress(
      progressOf({ plan, commit, counts: batch.counts, lags, previousClockMs: this.#previousClockMs, durationMs }),
    );
    this.#previousClockMs = plan.clockMs;
    await Promise.all([this.#runner.releaseBatch(commit.states), checkpoint.removeOldBatches(commit.batchId)]);
    // `processAllAvailable` should not have to wait for the next trigger to learn that there is nothing left.
    if (this.#waiting.length > 0) this.#alarm.wake();
    return { kind: "commitLogged" };
  }

  /** Waits for work that may call user code, but only for a grace period once the query is stopped. */
  #unlessStopped<T>(work: Promise<T>): Promise<T> {
    const { signal } = this.#parts;
    return new Promise((resolve, reject) => {
      let timer: NodeJS.Timeout | undefined;
      const startGracePeriod = () => {
        timer = setTimeout(() => reject(signal.reason), STOP_GRACE_MS);
      };
      if (signal.aborted) startGracePeriod();
      else signal.addEventListener("abort", startGracePeriod);
      work.then(resolve, reject).finally(() => {
        clearTimeout(timer);
        signal.removeEventListener("abort", startGracePeriod);
      });
    });
  }
}
