import { CallSite, checkOptions } from "volley/extend";
import { parseDuration } from "volley/internal";
import { type Duration, parsePositiveDuration } from "../core/duration.js";

/** The options of `withWatermark`. */
export interface WatermarkOptions {
  /**
   * After this much processing time without rows, this input no longer holds back the query's watermark, and a Kafka
   * partition no longer holds back this input's. By default, a partition is idle after a minute, and an input never.
   */
  readonly idleTimeout?: Duration | undefined;
  /**
   * A row whose event time is further ahead of the clock does not move the watermark, and causes a warning. It is
   * processed like any other row. The default is one day, and Infinity removes the bound.
   */
  readonly maxAhead?: Duration | undefined;
  /**
   * Once all inputs with event time have been caught up and silent for this long, the watermark follows the clock at the
   * distance of the delay, so that the last windows close. An outage of a source is not silence. By default, only rows
   * move the watermark.
   */
  readonly advanceWhenIdle?: Duration | undefined;
}

export interface WatermarkSettings {
  readonly site: CallSite;
  readonly delayMs: number;
  readonly idleTimeoutMs: number | undefined;
  readonly advanceWhenIdleMs: number | undefined;
  readonly maxAheadMs: number;
}

export function parseWatermarkOptions(delay: Duration, options: WatermarkOptions): WatermarkSettings {
  checkOptions(options, "withWatermark", ["idleTimeout", "maxAhead", "advanceWhenIdle"]);
  const { idleTimeout, advanceWhenIdle, maxAhead = "1 day" } = options;
  const optional = (duration: Duration | undefined, name: string) =>
    duration === undefined ? undefined : parsePositiveDuration(duration, `withWatermark: ${name}`);
  return {
    site: new CallSite("withWatermark"),
    delayMs: parseDuration(delay, "withWatermark"),
    idleTimeoutMs: optional(idleTimeout, "idleTimeout"),
    advanceWhenIdleMs: optional(advanceWhenIdle, "advanceWhenIdle"),
    maxAheadMs: maxAhead === Number.POSITIVE_INFINITY ? maxAhead : parseDuration(maxAhead, "withWatermark: maxAhead"),
  };
}
