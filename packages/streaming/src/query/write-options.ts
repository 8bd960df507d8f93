import type { RetryOptions } from "volley";
import { checkOptions } from "volley/extend";
import { checkAsyncOptions, parseDuration, requireInteger, showValue } from "volley/internal";
import { invalidArgument, requireCount, requireOneOf, requirePath, requireText } from "../core/arguments.js";
import type { Duration } from "../core/duration.js";
import type { LateRow } from "../operators/event-time.js";
import type { OutputMode } from "../operators/stateful-operator.js";
import { type AttachableSink, DESTINATION, type Sink } from "../sinks/sink.js";
import type { BadStreamRecord } from "../sources/bad-records.js";

/**
 * When batches start. `processingTime` is the least time between two starts. `availableNow` processes the rows that the
 * sources hold when the query starts, in batches within their limits, and then ends the query.
 *
 * @see Spark's Trigger
 */
export type Trigger = { readonly processingTime: Duration } | { readonly availableNow: true };

/** The options of `writeStream`. */
export interface WriteStreamOptions<T> {
  /** Receives every batch. */
  readonly sink: Sink<T>;
  /** The default is "append". */
  readonly outputMode?: OutputMode | undefined;
  /** A local directory or an `s3://` URL, from which a restarted query continues. Without it, nothing outlives the query. */
  readonly checkpointLocation?: string | URL | undefined;
  /** By default, a batch starts as soon as there is data. */
  readonly trigger?: Trigger | undefined;
  /** The number of state partitions. The default is the checkpoint's number, or else `defaultParallelism`. */
  readonly numPartitions?: number | undefined;
  /** Names the query in the web UI, in the event log and in warnings. */
  readonly queryName?: string | undefined;
  /** Receives the rows of every batch that were dropped as late, with the same batch id and guarantees as `sink`. */
  readonly lateRowSink?: Sink<LateRow> | undefined;
  /**
   * Receives the records that a built-in source cannot read, and the rows that a built-in sink cannot store, with the same
   * batch id and guarantees as `sink`. It takes the place of the source's option `badRecords`.
   */
  readonly badRecordSink?: Sink<BadStreamRecord> | undefined;
  /**
   * Repeats the open batch after a failure of a source, a sink or the executors, with the options of `mapAsync`'s `retry`.
   * By default, a failure ends the query, although the built-in connectors retry outages for their `retryTimeout`.
   */
  readonly retry?: RetryOptions | undefined;
  /**
   * Changes that a checkpoint rejects by default. With "numPartitions", the next batch repartitions the state. "stateType"
   * silences the warning about keys or state of another type than the stored ones. With "sources" and "operators",
   * parts that have a name can be added, which start empty, and removed.
   */
  readonly allowChanges?: readonly ("numPartitions" | "stateType" | "sources" | "operators")[] | undefined;
  /**
   * The id of the unfinished batch of a failed query. That batch is run without its input, whose rows are lost. The option
   * has no effect once the batch is committed.
   */
  readonly skipBatch?: number | undefined;
}

export interface QuerySettings extends Omit<WriteStreamOptions<unknown>, "trigger"> {
  readonly outputMode: OutputMode;
  readonly allowChanges: NonNullable<WriteStreamOptions<unknown>["allowChanges"]>;
  readonly intervalMs: number;
  readonly isAvailableNow: boolean;
  /** Whether the output has the changes of a table. */
  readonly isTable?: boolean;
}

export function parseWriteOptions(options: WriteStreamOptions<unknown>): QuerySettings {
  checkOptions(options, "writeStream", [
    "sink",
    "outputMode",
    "checkpointLocation",
    "trigger",
    "numPartitions",
    "queryName",
    "lateRowSink",
    "badRecordSink",
    "retry",
    "allowChanges",
    "skipBatch",
  ]);
  const { outputMode = "append", trigger = { processingTime: 0 }, allowChanges = [], ...rest } = options;
  const { sink, retry, checkpointLocation, numPartitions, queryName, skipBatch } = rest;
  requireSink(sink, "writeStream");
  const destinationToName = new Map<unknown, string>();
  for (const name of ["sink", "lateRowSink", "badRecordSink"] as const) {
    const given = rest[name];
    if (given === undefined) continue;
    requireSink(given, `writeStream: ${name}`);
    const destination = (given as AttachableSink)[DESTINATION] ?? given;
    // The second write of a batch to one destination would be skipped as a repeated one.
    if (destinationToName.has(destination))
      throw invalidArgument(
        `writeStream: ${destinationToName.get(destination)} and ${name} must write to different places`,
      );
    destinationToName.set(destination, name);
  }
  checkAsyncOptions({ retry }, "writeStream");
  if (queryName !== undefined) requireText(queryName, "writeStream: queryName");
  if (skipBatch !== undefined) requireInteger(skipBatch, "writeStream", "skipBatch", 0);
  if (!Array.isArray(allowChanges))
    throw invalidArgument(`writeStream: allowChanges must be an array, not ${showValue(allowChanges)}`);
  for (const change of allowChanges)
    requireOneOf(change, "writeStream: allowChanges", ["numPartitions", "stateType", "sources", "operators"]);
  requireOneOf(outputMode, "writeStream: outputMode", ["append", "update", "complete"]);
  if (checkpointLocation !== undefined) requirePath(checkpointLocation, "writeStream: checkpointLocation");
  requireCount(numPartitions, "writeStream: numPartitions");
  return { ...rest, outputMode, allowChanges, ...parseTrigger(trigger) };
}

function requireSink(sink: Sink<never>, name: string): void {
  if (typeof sink?.addBatch === "function") return;
  throw invalidArgument(`${name} needs a sink, such as fileSink(directory) or foreachBatch(f), not ${showValue(sink)}`);
}

function parseTrigger(trigger: Trigger): Pick<QuerySettings, "intervalMs" | "isAvailableNow"> {
  checkOptions(trigger, "writeStream: trigger", ["processingTime", "availableNow"]);
  const { processingTime, availableNow } = trigger as { processingTime?: Duration; availableNow?: unknown };
  if (availableNow === true && processingTime === undefined) return { intervalMs: 0, isAvailableNow: true };
  if (availableNow === undefined && processingTime !== undefined)
    return { intervalMs: parseDuration(processingTime, "writeStream: processingTime"), isAvailableNow: false };
  throw invalidArgument("writeStream: trigger must be either { processingTime: duration } or { availableNow: true }");
}
