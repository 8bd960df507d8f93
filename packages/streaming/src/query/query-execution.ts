/** Executes the commands of a query's state machine against the checkpoint, the sources, the executors and the sink. */

import { type RDD, type VolleyContext, VolleyError } from "volley";
import { userFunctionError } from "volley/extend";
import { type Checkpoint, lastRecords } from "../checkpoint/checkpoint.js";
import { describePart } from "../checkpoint/match-parts.js";
import { type BatchCommit, type BatchPlan, type Offset, sameOffset } from "../core/log-records.js";
import { type QueryCommand, type QueryEvent, QueryMachine } from "../core/query-machine.js";
import { setCurrentQuery } from "../sinks/current-query.js";
import type { Sink } from "../sinks/sink.js";
import type { SourceReader } from "../sources/source.js";
import { Alarm } from "./alarm.js";
import { type BatchResult, BatchRunner } from "./batch-runner.js";
import { progressOf, type StreamingQueryProgress } from "./progress.js";
import type { StreamPlan } from "./stream-plan.js";
import { mixedSources, partitionNames, sourcesOf, watermarkFlow, withOrderedWatermarks } from "./watermarks.js";
import type { QuerySettings } from "./write-options.js";

export interface ExecutionParts {
  readonly context: VolleyContext;
  readonly stream: StreamPlan;
  readonly settings: QuerySettings;
  readonly checkpoint: Checkpoint;
  readonly signal: AbortSignal;
  readonly warn: (message: string) => void;
  readonly onProgress: (progress: StreamingQueryProgress) => void;
}

/** An idle query polls its sources less and less often, between these limits. */
const POLL_MIN_MS = 10;
const POLL_MAX_MS = 200;
/** How long a stopping query waits for user code on the driver, which cannot be interrupted. */
const STOP_GRACE_MS = 2000;

export class QueryExecution {
  readonly #parts: ExecutionParts;
  readonly #machine: QueryMachine;
  readonly #readers: SourceReader<unknown>[] = [];
  readonly #runner: BatchRunner;
  readonly #alarm = new Alarm();
  /** The callbacks of `whenCaughtUp`. Only a poll that started after a call can answer it. */
  readonly #waiting: (() => void)[] = [];
  #answerable = 0;
  #pollDelayMs = POLL_MIN_MS;
  #isLimited = false;
  #isDraining = false;
  /** The batch whose offsets are logged, but which is not committed. */
  #openPlan: BatchPlan | undefined;
  #batch: (BatchResult & { readonly startedAt: number }) | undefined;
  #previousClockMs: number | undefined;

  constructor(given: ExecutionParts) {
    const parts = { ...given, stream: withOrderedWatermarks(given.stream) };
    const { stream, settings, checkpoint, signal } = parts;
    const { intervalMs } = settings;
    const { initialOffsets, numPartitions } = checkpoint.metadata;
    this.#parts = parts;
    this.#machine = new QueryMachine({ flow: watermarkFlow(stream), initialOffsets, numPartitions, intervalMs });
    this.#runner = new BatchRunner({ ...parts, readers: this.#readers });
    signal.addEventListener("abort", () => this.#alarm.wake());
  }

  get openBatchId(): number | undefined {
    return this.#openPlan?.batchId;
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
    this.#warnOfMixedPartitions();
    if (this.#isDraining) this.drain();
    for (let command = this.#machine.step(recovered); command.kind !== "end"; ) {
      // A batch that the sink has finished is committed even if the query is stopping, so that it is not repeated.
      if (command.kind !== "logCommit") this.#parts.signal.throwIfAborted();
      if (command.kind === "run") this.#beginBatch(command.plan);
      command = this.#machine.step(await this.#execute(command));
    }
  }

  /** Returns one promise per resource, so that one failure does not prevent the release of the others. */
  release(): Promise<unknown>[] {
    return [this.#runner.releaseBatch(), ...this.#readers.map(async (reader) => reader.close?.())];
  }

  /** The properties apply to the query's async context, and so to the jobs of the sink too. */
  #beginBatch(plan: BatchPlan): void {
    const { context, settings, checkpoint, warn } = this.#parts;
    const { queryId } = checkpoint.metadata;
    this.#openPlan = plan;
    setCurrentQuery(context, { queryId, numPartitions: plan.numPartitions, batchTimeMs: plan.clockMs });
    const name = settings.queryName ?? queryId.slice(0, 8);
    context.setLocalProperty("spark.job.description", `streaming query ${name}, batch ${plan.batchId}`);
    if (plan.batchId === settings.skipBatch) warn(`skips the input of batch ${plan.batchId}, as skipBatch asks`);
  }

  #openReaders(): void {
    const { context, stream, settings, checkpoint, signal, warn } = this.#parts;
    const { directory, epoch, metadata } = checkpoint;
    const wake = () => {
      if (settings.intervalMs === 0) this.#alarm.wake();
    };
    for (const [index, { source }] of stream.sources.entries()) {
      const log = { directory, epoch, prefix: `sources/${index}` };
      this.#readers.push(source.open({ context, numPartitions: metadata.numPartitions, log, signal, wake, warn }));
    }
  }

  #warnOfMixedPartitions(): void {
    const { stream, checkpoint, warn } = this.#parts;
    for (const index of mixedSources(stream)) {
      warn(
        `has no watermark per partition for its ${describePart(checkpoint.metadata.sources[index]!)}, so it will drop ` +
          "the records of a partition that is behind the others as late. Also call withWatermark on that source's " +
          "stream before any transform, stateful operator or union with another kind of source",
      );
    }
  }

  async #execute(command: Exclude<QueryCommand, { kind: "end" }>): Promise<QueryEvent> {
    switch (command.kind) {
      case "recover":
        await this.#parts.checkpoint.requireOwnership();
        await this.#runner.releaseBatch();
        this.#isLimited = false;
        return { kind: "recovered", ...(await lastRecords(this.#parts.checkpoint.directory)) };
      case "poll":
        await this.#waitForPoll(command.triggerAtMs, command.isCaughtUp);
        return this.#unlessStopped(this.#poll(command.start));
      case "logOffsets":
        return this.#logOffsets(command.plan);
      case "run": {
        const startedAt = performance.now();
        this.#batch = {
          startedAt,
          ...(await this.#unlessStopped(this.#runner.run(command.plan, command.states))),
        };
        return { kind: "ran", outcome: this.#batch.outcome };
      }
      case "write":
        await this.#parts.checkpoint.requireOwnership();
        await this.#unlessStopped(this.#write(command.batchId));
        return { kind: "written" };
      case "logCommit":
        return this.#logCommit(command.commit);
    }
  }

  async #waitForPoll(triggerAtMs: number, isCaughtUp: boolean): Promise<void> {
    const { settings, checkpoint, signal } = this.#parts;
    if (isCaughtUp) for (const callback of this.#waiting.splice(0, this.#answerable)) callback();
    const untilTriggerMs = Math.min(triggerAtMs - Date.now(), settings.intervalMs);
    if (!this.#isDraining) await this.#alarm.sleep(Math.max(untilTriggerMs, isCaughtUp ? this.#pollDelayMs : 0));
    signal.throwIfAborted();
    this.#pollDelayMs = isCaughtUp ? Math.min(2 * this.#pollDelayMs, POLL_MAX_MS) : POLL_MIN_MS;
    if (isCaughtUp) await checkpoint.requireOwnership();
    this.#answerable = this.#waiting.length;
  }

  async #poll(start: readonly Offset[]): Promise<QueryEvent> {
    const { isAvailableNow } = this.#parts.settings;
    if (isAvailableNow && !this.#isLimited) {
      await Promise.all(this.#readers.map((reader, index) => reader.limitToAvailable(start[index])));
      this.#isLimited = true;
    }
    const isDraining = this.#isDraining;
    const isPaused = this.#readers.map((reader) => isDraining && reader.stopReading === undefined);
    const end = await Promise.all(
      this.#readers.map(async (reader, index) => {
        if (!isPaused[index]) return reader.poll(start[index]);
        // The partitions with unread records must still hold the watermark back, or a restart would drop those records.
        if (reader.lagAfter !== undefined && this.#parts.stream.watermarks.length > 0) await reader.poll(start[index]);
        return start[index];
      }),
    );
    const finite = this.#readers.filter((reader) => reader.hasEnded !== undefined);
    const isExhausted =
      isDraining || isAvailableNow || (finite.length > 0 && finite.every((reader) => reader.hasEnded));
    const { stream } = this.#parts;
    const lags = this.#readers.map((reader, index) => reader.lagAfter?.(start[index]));
    const backlogs = stream.watermarks.map((node) => ({
      hasRows: sourcesOf(stream, node).some((index) => isPaused[index] || !sameOffset(start[index], end[index])),
      partitions: partitionNames(stream, node, (index) => Object.keys(lags[index] ?? {})),
    }));
    return { kind: "polled", end, backlogs, isExhausted, isDraining, nowMs: Date.now() };
  }

  async #logOffsets(plan: BatchPlan): Promise<QueryEvent> {
    await Promise.all(this.#readers.map((reader) => reader.logBatch?.()));
    return { kind: (await this.#parts.checkpoint.append("offsets", plan)) ? "offsetsLogged" : "conflict" };
  }

  async #write(batchId: number): Promise<void> {
    const { settings, checkpoint, signal } = this.#parts;
    const { output, lateRows } = this.#batch as BatchResult;
    const query = { queryId: checkpoint.metadata.queryId, batchTimeMs: (this.#openPlan as BatchPlan).clockMs, signal };
    const write = async <T>(name: string, sink: Sink<T> | undefined, rows: RDD<T>) => {
      try {
        await sink?.addBatch(rows, batchId, query);
      } catch (error) {
        // The later batches that the sink has found may be those of a newer query, and not a sign of a restore.
        if (VolleyError.is(error) && error.code === "OUTPUT_EXISTS") await checkpoint.requireOwnership();
        throw userFunctionError(name, error);
      }
    };
    await write("lateRowSink", settings.lateRowSink, lateRows);
    await write("the sink", settings.sink, output);
  }

  async #logCommit(commit: BatchCommit): Promise<QueryEvent> {
    const { checkpoint, onProgress } = this.#parts;
    const batch = this.#batch;
    this.#batch = undefined;
    if (batch === undefined || !(await checkpoint.append("commits", commit))) return { kind: "conflict" };
    const plan = this.#openPlan as BatchPlan;
    this.#openPlan = undefined;
    const durationMs = performance.now() - batch.startedAt;
    const measured = await Promise.all(this.#readers.map((reader, index) => reader.measureLag?.(commit.end[index])));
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
