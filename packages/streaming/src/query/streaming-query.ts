/** The lifecycle of a query: start, progress reports, stop and cleanup. */

import { randomUUID } from "node:crypto";
import { type VolleyContext, VolleyError } from "volley";
import { CallSite, checkOptions, fileSystem, postEvent, runComputation, type StorageDirectory } from "volley/extend";
import { queryScope, type Warn, type WarningCode, withArgumentCheck } from "volley/internal";
import { Checkpoint } from "../checkpoint/checkpoint.js";
import { describePart, findAmbiguous, liveIds, type PartIdentity } from "../checkpoint/match-parts.js";
import { RecordLayout } from "../checkpoint/record-layout.js";
import { invalidArgument, requireOneOf } from "../core/arguments.js";
import type { BatchCommit } from "../core/log-records.js";
import type { QueryEvent } from "../core/query-machine.js";
import { ATTACH, type AttachableSink, CHECK } from "../sinks/sink.js";
import { ONLY_BAD_RECORDS_MIN } from "../sources/bad-records.js";
import type { BatchResult } from "./batch-runner.js";
import { markHandled, markUnhandled } from "./exit-code.js";
import { fingerprintOf } from "./fingerprint.js";
import type { StreamingQueryProgress } from "./progress.js";
import { QueryExecution, recover } from "./query-execution.js";
import { refuseRepeatedRows } from "./repeated-rows.js";
import { planStream, roleOfSink, type StreamNode, type StreamPlan, withExpandedFrames } from "./stream-plan.js";
import { sourcesOf, tableJoinsOf, withOrderedWatermarks } from "./watermarks.js";
import type { QuerySettings } from "./write-options.js";

/**
 * A running query, as returned by `writeStream`. It keeps the process alive until it ends.
 *
 * @see Spark's StreamingQuery
 */
export interface StreamingQuery extends AsyncDisposable {
  /** Identifies the checkpoint. It is the same after a restart. */
  readonly id: string;
  /** The option `queryName`. */
  readonly name: string | undefined;
  /** False once the query has ended. */
  readonly isActive: boolean;
  /** The report of the last batch that this run has committed. */
  readonly lastProgress: StreamingQueryProgress | undefined;
  /** The reports of the last 100 batches of this run, oldest first. */
  readonly recentProgress: StreamingQueryProgress[];
  /**
   * Resolves when everything that the sources hold is committed, including the batch without input that follows if the
   * watermark has moved. Rejects if the query fails. It does not resolve while rows keep arriving.
   */
  processAllAvailable(): Promise<void>;
  /** Resolves when the query has ended or was stopped, and rejects if it has failed. */
  awaitTermination(): Promise<void>;
  /**
   * Cancels the running batch, and resolves when the query has released its state and its checkpoint. A restart repeats
   * that batch. It never rejects, and does nothing if the query has ended. If an `iterableSource` holds rows, the query first
   * gets five seconds to commit them, and its checkpoint keeps the rest for the next run.
   *
   * With `drain`, the query takes no new input, but first commits the running batch and the rows that an `iterableSource`
   * has read ahead. It then rejects if the query fails. A later `stop()` cancels the rest.
   */
  stop(options?: { readonly drain?: boolean | undefined }): Promise<void>;
}

const RECENT_PROGRESS_MAX = 100;
/** How long `stop()` lets the query commit the rows that it has taken from an iterable. */
const STOP_DRAIN_MS = 5000;
/** A query may run for months, so a warning about its rows is repeated, but not for every batch. */
const WARNING_INTERVAL_MS = 3_600_000;

function sinksOf({ sink, lateRowSink, badRecordSink }: QuerySettings): AttachableSink[] {
  return [sink, lateRowSink ?? {}, badRecordSink ?? {}] as AttachableSink[];
}

/** Returns the plan of a query, unless its operators, its sources or its sinks reject it. It writes nothing. */
export function checkQuery(context: VolleyContext, output: StreamNode, settings: QuerySettings): StreamPlan {
  const stream = planStream(output, settings.outputMode);
  // Throws CONTEXT_STOPPED before anything is written.
  context.emptyRDD();
  for (const { source } of stream.sources) source.check(context);
  for (const [index, sink] of sinksOf(settings).entries())
    sink[CHECK]?.(context, index === 0 ? roleOfSink(stream, settings) : {});
  refuseRepeatedRows(stream, settings, (code, message) => postEvent(context, { kind: "warning", code, message }));
  return stream;
}

export async function startQuery(
  context: VolleyContext,
  output: StreamNode,
  settings: QuerySettings,
): Promise<StreamingQuery> {
  const site = new CallSite("writeStream");
  try {
    return await openQuery(context, output, settings, site);
  } catch (error) {
    // The web UI lists the failures of computations, and that of a query begins only once the query runs.
    const computation = { library: "streaming", name: settings.queryName ?? "writeStream", site };
    await Promise.allSettled([Promise.try(runComputation, context, computation, () => Promise.reject(error))]);
    throw error;
  }
}

async function openQuery(
  context: VolleyContext,
  output: StreamNode,
  settings: QuerySettings,
  site: CallSite,
): Promise<StreamingQuery> {
  const stream = checkQuery(context, await withExpandedFrames(output, settings), settings);
  const { checkpointLocation } = settings;
  const files = fileSystem(context);
  const directory = checkpointLocation === undefined ? files.temporaryDirectory() : files.directory(checkpointLocation);
  let checkpoint: Checkpoint | undefined;
  const close = async () => {
    await checkpoint?.close();
    if (checkpointLocation === undefined) await directory.remove();
  };
  let query: RunningQuery;
  try {
    checkpoint = await openCheckpoint(context, directory, stream, settings);
    const { sources, operators } = checkpoint.changes;
    const ordered = withOrderedWatermarks({
      ...stream,
      sources: sources.order.map((index) => stream.sources[index]!),
      sourceIds: liveIds(sources.parts),
      stateful: operators.order.map((index) => stream.stateful[index]!),
    });
    const layout = new RecordLayout(
      checkpoint.metadata,
      ordered.watermarks.map((node) => sourcesOf(ordered, node)),
    );
    const { isSeen, ...found } = await recover({ checkpoint, layout });
    requireSameWindows(ordered, settings, found.commit, directory.path);
    // A batch that is skipped must have exactly the input that has failed.
    const recovered = { ...found, replans: !isSeen && settings.skipBatch !== found.open?.batchId };
    const { skipBatch = -1 } = settings;
    if (skipBatch > (recovered.commit?.batchId ?? -1) && skipBatch !== recovered.open?.batchId)
      throw invalidArgument(`writeStream: skipBatch is ${skipBatch}, but the checkpoint has no such unfinished batch`);
    query = new RunningQuery({ context, stream: ordered, settings, checkpoint, layout, recovered, site, close });
  } catch (error) {
    await close();
    throw error;
  }
  try {
    for (const sink of sinksOf(settings))
      sink[ATTACH]?.({ awaitTermination: () => query.awaitTermination(), stop: () => query.cancel() });
  } catch (error) {
    await query.cancel();
    throw error;
  }
  return query;
}

/**
 * Complete mode lacks the windows that another mode has closed, and another mode would emit those of complete mode again.
 * A commit shows its mode: in complete mode, the state has no watermark although its batch had one.
 */
function requireSameWindows(
  stream: StreamPlan,
  { outputMode }: QuerySettings,
  commit: BatchCommit | undefined,
  path: string,
): void {
  for (const [index, { operator }] of stream.stateful.entries()) {
    const state = commit?.states[index];
    if (!operator.isAggregation || !operator.needsEventTime || !state || commit?.stateWatermarks[index] === null)
      continue;
    const wasComplete = state.watermark === null;
    if (wasComplete === (outputMode === "complete")) continue;
    const before = wasComplete ? 'outputMode "complete"' : 'outputMode "append" or "update"';
    const effect = wasComplete ? "emit its closed windows again" : "delete the windows that have closed";
    throw new VolleyError(
      "CHECKPOINT_MISMATCH",
      `the checkpoint ${path} has windows of ${before}, so outputMode "${outputMode}" would ${effect}. ` +
        `Continue with ${before}, or use a new checkpointLocation and a new output`,
    );
  }
}

function openCheckpoint(
  context: VolleyContext,
  directory: StorageDirectory,
  stream: StreamPlan,
  { numPartitions, allowChanges, isTable = false }: QuerySettings,
): Promise<Checkpoint> {
  const sources: PartIdentity[] = stream.sources.map(({ source: { kind, locations }, name }) => ({
    kind,
    locations,
    name,
  }));
  const operators = stream.stateful.map((node) => ({
    kind: node.operator.signature,
    locations: [],
    name: node.name,
    fingerprint: fingerprintOf(node),
  }));
  const tableSources = tableJoinsOf(stream).flatMap(({ table }) => table);
  const initialOffset = (part: PartIdentity) => {
    const index = sources.indexOf(part);
    return stream.sources[index]!.source.initialOffset(context, isTable || tableSources.includes(index));
  };
  const defaults = { numPartitions: context.defaultParallelism, initialOffset };
  return Checkpoint.open(directory, { sources, operators, numPartitions }, defaults, allowChanges);
}

interface QueryParts {
  readonly context: VolleyContext;
  readonly stream: StreamPlan;
  readonly settings: QuerySettings;
  readonly checkpoint: Checkpoint;
  readonly layout: RecordLayout;
  readonly recovered: QueryEvent;
  /** The user's call of `writeStream`. */
  readonly site: CallSite;
  /** Releases the checkpoint. */
  readonly close: () => Promise<void>;
}

class RunningQuery implements StreamingQuery {
  readonly id: string;
  readonly name: string | undefined;
  readonly #context: VolleyContext;
  readonly #execution: QueryExecution;
  readonly #stopping = new AbortController();
  /** All jobs of this run have the tag, including those that a sink starts. */
  readonly #jobTag = `streaming-${randomUUID()}`;
  readonly #progress: StreamingQueryProgress[] = [];
  /** The pending calls of `processAllAvailable`. */
  readonly #waiting = new Set<() => void>();
  /** Never rejects, so that a failure is not an unhandled rejection. */
  readonly #ended: Promise<void>;
  #isActive = true;
  #failure: { readonly error: unknown } | undefined;
  #awaitingTermination = 0;
  readonly #hasLateRowSink: boolean;
  readonly #hasCheckpoint: boolean;
  /** For each repeating warning, when it was last logged. */
  readonly #warnedAtMs = new Map<string, number>();

  constructor(parts: QueryParts) {
    this.id = parts.checkpoint.metadata.queryId;
    this.name = parts.settings.queryName;
    this.#hasLateRowSink = parts.settings.lateRowSink !== undefined;
    this.#hasCheckpoint = parts.settings.checkpointLocation !== undefined;
    this.#context = parts.context;
    const onProgress = (progress: StreamingQueryProgress) => this.#report(progress, parts.settings.intervalMs);
    const warn: Warn = (code, message) => this.#warn(code, message);
    const onCounts = (batchId: number, counts: BatchResult["counts"]) => this.#warnOfRows(batchId, counts);
    const onLongStep = (step: string, startMs: number | undefined) =>
      postEvent(this.#context, { kind: "libraryStep", library: "streaming", step, ...(startMs && { startMs }) });
    const { sources, operators } = parts.checkpoint.changes;
    for (const part of [...sources.added, ...operators.added]) this.#log("info", `adds the ${describePart(part)}`);
    for (const part of [...sources.removed, ...operators.removed])
      warn(
        "CHECKPOINT_PARTS",
        `discards the offsets or the state of the ${describePart(part)}, as allowChanges permits`,
      );
    const ambiguous = findAmbiguous(sources.parts) ?? findAmbiguous(operators.parts);
    if (ambiguous !== undefined && parts.settings.checkpointLocation !== undefined) {
      warn(
        "CHECKPOINT_PARTS",
        `has more than one ${describePart(ambiguous)}, which its checkpoint tells apart only by their order in the ` +
          'code. Call .name("...") on each, so that reordering them cannot swap their offsets or state',
      );
    }
    this.#execution = new QueryExecution({
      ...parts,
      signal: this.#stopping.signal,
      onProgress,
      onCounts,
      onLongStep,
      warn,
    });
    this.#ended = queryScope.run({}, () => this.#run(parts));
  }

  get isActive(): boolean {
    return this.#isActive;
  }

  get lastProgress(): StreamingQueryProgress | undefined {
    return this.#progress.at(-1);
  }

  get recentProgress(): StreamingQueryProgress[] {
    return [...this.#progress];
  }

  async processAllAvailable(): Promise<void> {
    if (this.#isActive) {
      await new Promise<void>((resolve) => {
        const done = () => {
          this.#waiting.delete(done);
          resolve();
        };
        this.#waiting.add(done);
        this.#execution.whenCaughtUp(done);
      });
    }
    this.#throwFailure();
  }

  async awaitTermination(): Promise<void> {
    this.#awaitingTermination++;
    await this.#ended;
    this.#throwFailure();
  }

  async stop(options: { readonly drain?: boolean | undefined } = {}): Promise<void> {
    checkOptions(options, "stop", ["drain"]);
    requireOneOf(options.drain ?? false, "stop: drain", [true, false]);
    if (options.drain) {
      this.#execution.drain();
      return this.#context.getJobTags().has(this.#jobTag) ? undefined : this.awaitTermination();
    }
    if (this.#execution.needsDrain && this.#isActive && !this.#context.getJobTags().has(this.#jobTag)) {
      this.#execution.drain();
      const timer = setTimeout(() => this.#abandonDrain(), STOP_DRAIN_MS);
      await this.#ended;
      clearTimeout(timer);
    }
    return this.cancel();
  }

  #abandonDrain(): void {
    if (!this.#hasCheckpoint)
      this.#warn(
        "STREAM_OUTPUT_NEEDS_REVIEW",
        "stops before its sink has all rows that it took from an iterable. To keep them, call stop({ drain: true }), or pass checkpointLocation",
      );
    void this.cancel();
  }

  /** Stops at once. */
  async cancel(): Promise<void> {
    this.#stopping.abort(new VolleyError("CANCELLED", "the streaming query was stopped"));
    // A sink that stops its own query would otherwise wait for itself. Its batch finishes and is committed.
    if (!this.#isActive || this.#context.getJobTags().has(this.#jobTag)) return;
    this.#context.cancelJobsWithTag(this.#jobTag, "the streaming query was stopped");
    await this.#ended;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  async #run({ recovered, close, checkpoint, site }: QueryParts): Promise<void> {
    const listener = { onApplicationEnd: () => this.#onContextStopped() };
    this.#context.addListener(listener);
    try {
      // The tag applies to the current async context, which after this line is no longer the caller's.
      await undefined;
      this.#context.addJobTag(this.#jobTag);
      await runComputation(
        this.#context,
        { library: "streaming", name: this.name ?? `query ${this.id.slice(0, 8)}`, site },
        () =>
          this.#execution.run(recovered).catch((error: unknown) => {
            // Stopping is how a query normally ends.
            if (!this.#stopping.signal.aborted) throw error;
          }),
      );
    } catch (error) {
      if (!this.#stopping.signal.aborted)
        this.#fail(
          this.#hasCheckpoint ? withRecovery(error, checkpoint.directory.path, this.#execution.openBatchId) : error,
        );
    }
    this.#context.removeListener(listener);
    const releases = await Promise.allSettled(this.#execution.release());
    for (const result of [...releases, ...(await Promise.allSettled([close()]))]) {
      if (result.status === "rejected") this.#warn("CLEANUP_FAILED", `could not release a resource: ${result.reason}`);
    }
    this.#isActive = false;
    for (const done of this.#waiting) done();
  }

  #throwFailure(): void {
    if (this.#failure === undefined) return;
    markHandled(this);
    throw this.#failure.error;
  }

  #onContextStopped(): void {
    const error = new VolleyError("CONTEXT_STOPPED", "the context was stopped while a streaming query was running");
    if (!this.#stopping.signal.aborted) this.#failure ??= { error };
    this.#stopping.abort(error);
  }

  #fail(error: unknown): void {
    this.#failure = { error };
    const isAwaited = this.#awaitingTermination + this.#waiting.size > 0;
    if (!isAwaited) markUnhandled(this);
    // Only the stack of a task failure has its record and its source lines.
    const isOfTask = VolleyError.is(error) && error.details.partition !== undefined;
    const message = error instanceof Error ? error.message : error;
    this.#log(isAwaited ? "info" : "error", `failed: ${isOfTask ? error.stack : message}`);
  }

  #log(level: "info" | "error", message: string): void {
    postEvent(this.#context, { kind: "log", level, message: `the streaming query ${this.name ?? this.id} ${message}` });
  }

  #warn(code: WarningCode, message: string): void {
    postEvent(this.#context, {
      kind: "warning",
      code,
      message: `the streaming query ${this.name ?? this.id} ${message}`,
    });
  }

  #warnOfRows(batchId: number, counts: BatchResult["counts"]): void {
    const { numRowsDroppedByWatermark, numFutureRows } = counts;
    if (numRowsDroppedByWatermark > 0 && !this.#hasLateRowSink) {
      this.#warnSometimes(
        "LATE_ROWS_DROPPED",
        `dropped ${numRowsDroppedByWatermark} late rows in batch ${batchId}. Increase the delay of withWatermark to keep ` +
          "such rows, or receive those of typed operators with lateRowSink. numRowsDroppedByWatermark in the progress reports counts further ones",
      );
    }
    if (numFutureRows > 0) {
      this.#warnSometimes(
        "EVENT_TIME_IMPLAUSIBLE",
        `read ${numFutureRows} rows in batch ${batchId} whose event time is too far in the future to move the watermark. ` +
          "Check that the times are in milliseconds, or increase the option maxAhead of withWatermark",
      );
    }
    if (counts.numRowsWithoutEventTime >= Math.max(ONLY_BAD_RECORDS_MIN, counts.numInputRows)) {
      this.#warnSometimes(
        "EVENT_TIME_IMPLAUSIBLE",
        `read ${counts.numRowsWithoutEventTime} rows in batch ${batchId} whose event time is null, which is most or all of ` +
          "them. They are in no window. Check the name and the format of the field that the time comes from",
      );
    }
    if (counts.numBadRecords >= Math.max(ONLY_BAD_RECORDS_MIN, counts.numInputRows)) {
      this.#warnSometimes(
        "ALL_RECORDS_SET_ASIDE",
        `set ${counts.numBadRecords} records of batch ${batchId} aside as bad, which is most or all of them. Check that ` +
          "the formats and schemas of its sources and sinks fit the data",
      );
    }
  }

  #report(progress: StreamingQueryProgress, triggerIntervalMs: number): void {
    if (this.#progress.push(progress) > RECENT_PROGRESS_MAX) this.#progress.shift();
    const metrics = Object.fromEntries(Object.entries(progress).filter(([, value]) => Number.isFinite(value)));
    if (triggerIntervalMs > 0) metrics["triggerIntervalMs"] = triggerIntervalMs;
    const name = this.name === undefined ? {} : { name: this.name };
    postEvent(this.#context, { kind: "libraryProgress", library: "streaming", id: this.id, ...name, metrics });
  }

  #warnSometimes(code: WarningCode, message: string): void {
    if (performance.now() < (this.#warnedAtMs.get(code) ?? Number.NEGATIVE_INFINITY) + WARNING_INTERVAL_MS) return;
    this.#warnedAtMs.set(code, performance.now());
    this.#warn(code, message);
  }
}

/** Adds to a failure how the query can continue. The errors about the checkpoint itself have their own advice. */
function withRecovery(error: unknown, checkpointPath: string, openBatchId: number | undefined): unknown {
  if (!VolleyError.is(error) || error.code.startsWith("CHECKPOINT_")) return error;
  if (error.code === "FILE_DAMAGED" && error.details.path?.startsWith(`${checkpointPath}/`)) return error;
  // A batch that a restored checkpoint plans again may also have rows that the sink lacks, which skipping it would lose.
  const canSkip = openBatchId !== undefined && error.code !== "OUTPUT_EXISTS";
  const skipping = canSkip
    ? `, or pass skipBatch: ${openBatchId}, which loses all rows of this batch's input for good`
    : "";
  const advice =
    error.code === "OUT_OF_MEMORY" ? "Lower the source's limit per trigger or add memory," : "Fix the cause";
  const message = `${error.message}\nThe checkpoint keeps the state. ${advice} and restart the query${skipping}.`;
  const extended = new VolleyError(error.code, message, { cause: error.cause, details: error.details });
  if (error.stack !== undefined) extended.stack = error.stack.replace(error.message, () => message);
  return extended;
}

withArgumentCheck(RunningQuery);
