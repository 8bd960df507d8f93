/**
 * The watermark of each `withWatermark`, and of the query. Both are the least watermark of their parts that are not idle:
 * the parts of a query are its inputs, and the parts of an input are its Kafka partitions.
 *
 * @see Flink's StatusWatermarkValve
 */

import { finiteOrNull, type InputProgress, type TimeProgress } from "./log-records.js";

const NONE = Number.NEGATIVE_INFINITY;
/** A partition always becomes idle at some point, because topics often have partitions that nothing writes to. */
const PARTITION_IDLE_TIMEOUT_MS = 60_000;
/** Time alone does not show that reading produces nothing, because it also passes while the query is down. */
const EMPTY_READS_UNTIL_IDLE = 10;

/** An input that holds the watermark back causes a warning once it has been silent for this long. */
const SILENCE_WARNING_MS = 60_000;

/** What one batch has read of an input or a partition. */
export interface TimeReading {
  /** The largest event time minus the delay, or -Infinity. */
  readonly watermark: number;
  readonly hasRows: boolean;
}

export interface InputReading extends TimeReading {
  /** Whether a source of the input had new offsets. */
  readonly wasRead: boolean;
  /** The partitions that the batch has read, by name. */
  readonly partitions: Readonly<Record<string, TimeReading>>;
}

/** What a poll found for one input. */
export interface Backlog {
  readonly hasRows: boolean;
  /** The names of the partitions with unread rows. Undefined if the input's watermark is not kept per partition. */
  readonly partitions: readonly string[] | undefined;
}

export interface PartWatermark {
  readonly watermark: number;
  readonly isIdle: boolean;
}

export function advance(previous: InputProgress | undefined, reading: InputReading, clockMs: number): InputProgress {
  const next = (before: TimeProgress | undefined, { watermark, hasRows }: TimeReading, wasRead: boolean) => ({
    watermark: finiteOrNull(Math.max(watermark, before?.watermark ?? NONE)),
    lastRowMs: hasRows || before === undefined ? clockMs : before.lastRowMs,
    lastReadMs: wasRead || before === undefined ? clockMs : before.lastReadMs,
    emptyReads: hasRows ? 0 : (before?.emptyReads ?? 0) + Number(wasRead),
  });
  const partitions = { ...previous?.partitions };
  for (const [name, partition] of Object.entries(reading.partitions))
    partitions[name] = next(partitions[name], partition, true);
  return { ...next(previous, reading, reading.wasRead), partitions };
}

export function inputWatermark(
  progress: InputProgress | undefined,
  backlog: Backlog,
  idleTimeoutMs: number | undefined,
  nowMs: number,
): PartWatermark {
  const part = (part: TimeProgress | undefined, hasBacklog: boolean, timeoutMs: number): PartWatermark => ({
    watermark: part?.watermark ?? NONE,
    // Unread rows prevent idleness, unless reading has long produced nothing because a filter drops every row.
    isIdle:
      part !== undefined &&
      (!hasBacklog || part.emptyReads >= EMPTY_READS_UNTIL_IDLE) &&
      (hasBacklog ? part.lastReadMs : nowMs) - part.lastRowMs > timeoutMs,
  });
  const whole = part(progress, backlog.hasRows, idleTimeoutMs ?? Number.POSITIVE_INFINITY);
  if (backlog.partitions === undefined || progress === undefined) return whole;
  const unread = new Set(backlog.partitions);
  const partitions = [...new Set([...Object.keys(progress.partitions), ...unread])].map((name) => {
    const known = progress.partitions[name];
    // A partition that has never had a row holds nothing back while there is nothing to read.
    if (known?.watermark === null && !unread.has(name)) return { watermark: NONE, isIdle: true };
    return part(known, unread.has(name), idleTimeoutMs ?? PARTITION_IDLE_TIMEOUT_MS);
  });
  return { watermark: leastActive(partitions), isIdle: whole.isIdle };
}

/** If all parts are idle, none holds the others back, so the result does not depend on which became idle last. */
export function leastActive(parts: readonly PartWatermark[]): number {
  const active = parts.filter(({ isIdle }) => !isIdle);
  if (active.length > 0) return active.reduce((least, part) => Math.min(least, part.watermark), -NONE);
  return parts.reduce((largest, part) => Math.max(largest, part.watermark), NONE);
}

/** Whether an input has long been silent, and keeps the query's `watermark` behind an input that was not. */
export function holdsWatermarkBack(
  input: TimeProgress,
  others: readonly TimeProgress[],
  watermark: number | null,
  nowMs: number,
): boolean {
  const own = input.watermark ?? NONE;
  if (nowMs - input.lastRowMs < SILENCE_WARNING_MS || own > (watermark ?? NONE)) return false;
  return others.some(
    (other) =>
      (other.watermark ?? NONE) > (watermark ?? NONE) &&
      (own === NONE || other.lastRowMs - input.lastRowMs >= SILENCE_WARNING_MS),
  );
}
