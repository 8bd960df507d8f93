/** The queries of streaming DataFrames that are compared with Spark's. `record.py` has the same queries under the same names. */

import * as F from "volley/sql";
import type { DataStream, OutputMode } from "volley/streaming";
import { cleanFlights, hourlyDelays, readFlights, toDeliveries } from "../../../examples/flight-stream.ts";
import { randomEvents } from "../events.ts";

export interface FrameScript {
  readonly input: keyof typeof STEPS;
  readonly outputMode: OutputMode;
  readonly query: (session: F.SqlSession, lines: DataStream<string>) => DataStream<object>;
  /** Spark counts late rows after its partial aggregation, so the counts are comparable only if deduplication drops them. */
  readonly countsLateRows?: boolean;
}

/** Payments whose times are often on a boundary, and sometimes null or between two milliseconds. Some are repeated. */
function paymentSteps(): string[][] {
  const steps = randomEvents(12, 4, 14).map((events) =>
    events.map(({ id, key, time }) => ({
      id,
      key: key === "d" ? null : key,
      amount: id % 5 === 4 ? null : `${9_000_000_000_000_000n + BigInt(id)}.${10 + ((id * 37) % 90)}`,
      big: String(2n ** 53n + BigInt(2 * id + 1)),
      at: id % 6 === 1 ? null : new Date(time).toISOString().replace("Z", id % 4 === 2 ? `${101 + id}Z` : "Z"),
    })),
  );
  return steps.map((step, index) => {
    const earlier = steps[index - 1] ?? [];
    const repeated = [...step.slice(0, 2), ...earlier.slice(0, 2), ...earlier.slice(-2)];
    // The numbers are text until here, because a double cannot hold them.
    return [...step, ...repeated].map((payment) => JSON.stringify(payment).replaceAll(/"([\d.]+)"/g, "$1"));
  });
}

/** The flights of a busy airport often share an hour. */
function flightSteps(): string[][] {
  const flights = readFlights().filter(({ origin }) => origin === "ORD" || origin === "DFW");
  return toDeliveries(flights.slice(0, 36), 12).map((messages) => messages.map(({ value }) => value));
}

/** The lines of the file that each step adds. */
export const STEPS = { payments: paymentSteps(), flights: flightSteps() };

/** The query is stopped and started again before this step. */
export const RESTART_BEFORE = 2;

interface Payment {
  id: number;
  key: string | null;
  amount: number | null;
  big: number;
  at: Date | null;
}

function readPayments(session: F.SqlSession, lines: DataStream<string>) {
  return lines
    .map((value) => ({ value }))
    .toDF(session, { value: "varchar" })
    .select((c) => ({
      payment: F.fromJson<Payment>(c.value, "id int, key string, amount decimal(18, 2), big long, at timestamp"),
    }))
    .unnest("payment");
}

type Payments = ReturnType<typeof readPayments>;

const ofPayments = (
  outputMode: OutputMode,
  build: (payments: Payments) => { toStream(): DataStream<object> },
): FrameScript => ({
  input: "payments",
  outputMode,
  query: (session, lines) => build(readPayments(session, lines)).toStream(),
});

/** Text shows every digit of a value, and the scale of a decimal. */
const text = (name: string) => `cast(${name} as string) as ${name.replace(".", "_")}`;
const timed = (payments: Payments) => payments.withWatermark("at", "3 seconds");
const countPerWindow = (payments: Payments) =>
  payments
    .withColumn("window", (c) => F.window(c.at, "5 seconds"))
    .groupBy("window")
    .count()
    .selectExpr(text("window.start"), "count");
const deduplicated = (deduplicate: (payments: Payments) => Payments): FrameScript => ({
  ...ofPayments("append", (payments) => deduplicate(timed(payments)).selectExpr("id", text("at"))),
  countsLateRows: true,
});
// The filter leaves no row of the first step.
const overall = (payments: Payments) =>
  payments
    .where((c) => c.id.ge(12))
    .agg((c) => ({ rows: F.count(), total: F.sum(c.id), mean: F.avg(c.id), least: F.min(c.key) }));
const delays = (outputMode: OutputMode): FrameScript => ({
  input: "flights",
  outputMode,
  countsLateRows: true,
  query: (session, lines) =>
    cleanFlights(session, lines)
      .transform(hourlyDelays)
      .selectExpr("origin", text("hour"), "flights", "mean", "worst")
      .toStream(),
});

export const FRAME_SCRIPTS: Readonly<Record<string, FrameScript>> = {
  flights: {
    input: "flights",
    outputMode: "append",
    countsLateRows: true,
    query: (session, lines) => cleanFlights(session, lines).select("id", "delay", "city").toStream(),
  },
  delaysAppend: delays("append"),
  delaysUpdate: delays("update"),
  delaysComplete: delays("complete"),
  slidingWindow: ofPayments("update", (payments) =>
    timed(payments)
      .withColumn("window", (c) => F.window(c.at, "6 seconds", "4 seconds"))
      .groupBy("window")
      .agg((c) => ({ total: F.sum(c.id) }))
      .selectExpr(text("window.start"), text("window.end"), "total"),
  ),
  exactTotalsByKey: ofPayments("update", (payments) =>
    payments
      .groupBy("key")
      .agg((c) => ({
        amounts: F.count(c.amount),
        total: F.sum(c.amount),
        mean: F.avg(c.amount),
        bigTotal: F.sum(c.big),
        earliest: F.min(c.at),
        latest: F.max(c.at),
        bigMean: F.avg(c.big),
        deviation: F.stddev(c.id),
      }))
      .selectExpr(
        "key",
        "amounts",
        ...["total", "mean", "bigTotal", "earliest", "latest"].map(text),
        "bigMean",
        "deviation",
      ),
  ),
  overallComplete: ofPayments("complete", overall),
  overallUpdate: ofPayments("update", overall),
  windowWithNullTimes: ofPayments("append", (payments) => countPerWindow(timed(payments))),
  duplicatesById: deduplicated((payments) => payments.dropDuplicates("id")),
  duplicatesByKeyAndTime: deduplicated((payments) => payments.dropDuplicates("key", "at")),
  duplicatesWithinWatermark: deduplicated((payments) => payments.dropDuplicatesWithinWatermark("id")),
  groupByEventTime: ofPayments("append", (payments) =>
    timed(payments).groupBy("at").count().selectExpr(text("at"), "count"),
  ),
  // Spark moves this filter before the watermark, so the rows that it removes do not advance the watermark.
  filterAfterWatermark: ofPayments("append", (payments) => countPerWindow(timed(payments).where((c) => c.key.eq("a")))),
  // It does not move a filter that reads the event time.
  timeFilterAfterWatermark: ofPayments("append", (payments) =>
    countPerWindow(timed(payments).where((c) => F.second(c.at).lt(45))),
  ),
};
