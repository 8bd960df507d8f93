import { checkOptions, showValue } from "volley/extend";
import { invalidArgument, requireCount, requireOneOf, requirePath } from "../core/arguments.js";
import { type Duration, parseDuration } from "../core/duration.js";
import type { OutputMode } from "../operators/stateful-operator.js";
import type { Sink } from "../sinks/sink.js";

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
}

export interface QuerySettings extends Omit<WriteStreamOptions<unknown>, "trigger"> {
  readonly outputMode: OutputMode;
  readonly intervalMs: number;
  readonly isAvailableNow: boolean;
}

export function parseWriteOptions(options: WriteStreamOptions<unknown>): QuerySettings {
  checkOptions(options, "writeStream", ["sink", "outputMode", "checkpointLocation", "trigger", "numPartitions"]);
  const { sink, outputMode = "append", checkpointLocation, trigger = { processingTime: 0 }, numPartitions } = options;
  if (typeof sink?.addBatch !== "function")
    throw invalidArgument(
      `writeStream needs a sink, such as fileSink(directory) or foreachBatch(f), not ${showValue(sink)}`,
    );
  requireOneOf(outputMode, "writeStream: outputMode", ["append", "update", "complete"]);
  if (checkpointLocation !== undefined) requirePath(checkpointLocation, "writeStream: checkpointLocation");
  requireCount(numPartitions, "writeStream: numPartitions");
  return { sink, outputMode, checkpointLocation, numPartitions, ...parseTrigger(trigger) };
}

function parseTrigger(trigger: Trigger): Pick<QuerySettings, "intervalMs" | "isAvailableNow"> {
  checkOptions(trigger, "writeStream: trigger", ["processingTime", "availableNow"]);
  const { processingTime, availableNow } = trigger as { processingTime?: Duration; availableNow?: unknown };
  if (availableNow === true && processingTime === undefined) return { intervalMs: 0, isAvailableNow: true };
  if (availableNow === undefined && processingTime !== undefined)
    return { intervalMs: parseDuration(processingTime, "writeStream: processingTime"), isAvailableNow: false };
  throw invalidArgument("writeStream: trigger must be either { processingTime: duration } or { availableNow: true }");
}
