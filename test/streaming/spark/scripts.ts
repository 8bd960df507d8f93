/** The queries whose batches are compared with Spark's. `record.py` has the same queries under the same names. */

import type { DataStream, OutputMode, WindowTotal } from "volley/streaming";
import { type Event, randomEvents } from "../events.ts";
import { EDGE_STEPS, expire, keep, remind, removeAtFour, withState } from "./keyed-state.ts";

export interface Script {
  readonly outputMode: OutputMode;
  readonly query: (events: DataStream<Event>) => DataStream<unknown[]>;
  /** The rows that each step adds. They are random by default. */
  readonly steps?: Event[][];
  /** Spark forgets the separate watermarks of a query when it restarts, so such scripts run without a restart. */
  readonly hasTwoWatermarks?: boolean;
  /** Spark counts late rows after its partial aggregation, so its counts are comparable only without one. */
  readonly countsLateRows?: boolean;
}

const timed = (events: DataStream<Event>, delay = "3 seconds") => events.withWatermark((event) => event.time, delay);
const keyed = (events: DataStream<Event>) => timed(events).groupByKey((event) => event.key);
const flat = (total: WindowTotal<string, number>) => [total.key, total.window.start, total.window.end, total.value];
const tumbling = (events: DataStream<Event>) => keyed(events).window("5 seconds").count();
const side = (events: DataStream<Event>, name: string, delay: string) =>
  timed(
    events.filter((event) => event.side === name),
    delay,
  );
const join = (joinType: "inner" | "left"): Script => ({
  outputMode: "append",
  hasTwoWatermarks: true,
  countsLateRows: true,
  query: (events) =>
    side(events, "left", "3 seconds")
      .join(side(events, "right", "2 seconds"), {
        leftKey: (event) => event.key,
        rightKey: (event) => event.key,
        before: "2 seconds",
        after: "4 seconds",
        joinType,
      })
      .map(([left, right]) => [left.id, right?.id ?? null]),
});
const stateful = (outputMode: OutputMode, logic: typeof expire): Script => ({
  outputMode,
  countsLateRows: true,
  query: (events) => withState(timed(events), logic),
});

export const SCRIPTS: Readonly<Record<string, Script>> = {
  tumblingAppend: { outputMode: "append", query: (events) => tumbling(events).map(flat) },
  slidingUpdate: {
    outputMode: "update",
    query: (events) =>
      keyed(events)
        .window("6 seconds", "4 seconds")
        .aggregate(
          0,
          (sum, event) => sum + event.id,
          (a, b) => a + b,
        )
        .map(flat),
  },
  tumblingComplete: { outputMode: "complete", query: (events) => tumbling(events).map(flat) },
  keyUpdate: {
    outputMode: "update",
    query: (events) =>
      events
        .groupByKey((event) => event.key)
        .reduce((a, b) => (a.time > b.time ? a : b))
        .map(({ key, value }) => [key, value.time]),
  },
  chainedWindows: {
    outputMode: "append",
    query: (events) =>
      tumbling(events)
        .groupByKey((total) => total.key)
        .window("10 seconds")
        .count()
        .map(flat),
  },
  sessions: { outputMode: "append", query: (events) => keyed(events).sessionWindow("2 seconds").count().map(flat) },
  deduplicate: {
    outputMode: "append",
    countsLateRows: true,
    query: (events) =>
      events.dropDuplicates((event) => [event.key, event.side]).map((event) => [event.key, event.side]),
  },
  deduplicateWithinWatermark: {
    outputMode: "append",
    countsLateRows: true,
    query: (events) =>
      timed(events)
        .dropDuplicatesWithinWatermark((event) => event.key)
        .map((event) => [event.id]),
  },
  unionOfWatermarks: {
    outputMode: "append",
    hasTwoWatermarks: true,
    query: (events) =>
      side(events, "left", "1 second")
        .union(side(events, "right", "4 seconds"))
        .groupByKey((event) => event.key)
        .window("5 seconds")
        .count()
        .map(flat),
  },
  innerJoin: join("inner"),
  leftOuterJoin: join("left"),
  stateTimeoutEdges: { ...stateful("append", expire), steps: EDGE_STEPS },
  stateTimeoutSetByTimeout: { ...stateful("append", remind), steps: EDGE_STEPS },
  stateExpiresAppend: stateful("append", expire),
  stateExpiresUpdate: stateful("update", expire),
  stateOutlivesTimeout: stateful("update", keep),
  stateWithoutWatermark: { outputMode: "update", query: (events) => withState(events, removeAtFour) },
};

/** Each step adds rows and processes them. The query is stopped and started again before the step `restartBefore`. */
export function stepsOf(name: string): { steps: Event[][]; restartBefore: number | null } {
  const seed = [...name].reduce((sum, letter) => sum + letter.charCodeAt(0), 0);
  const { steps = randomEvents(seed, 6, 14), hasTwoWatermarks } = SCRIPTS[name]!;
  return { steps, restartBefore: hasTwoWatermarks ? null : 3 };
}
