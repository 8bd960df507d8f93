import { expect, it } from "vitest";
import { hasWindowTime, planStream, roleOfSink } from "./stream-plan.js";

const source = (more) => ({ kind: "source", source: {}, parents: [], ...more });
const watermark = (parent) => ({ kind: "watermark", delayMs: 0, parents: [parent] });
const stateful = (operator, ...parents) => ({
  kind: "stateful",
  parents,
  operator: { outputModes: ["append", "update"], ...operator },
});
const totals = stateful({ isAggregation: true }, source());
const one = source({ name: "n" });

it.each([
  ["append", "needs event time", stateful({ needsEventTime: true }, watermark(one), source())],
  ["complete", "cannot run in outputMode", totals],
  ["complete", "needs count", one],
  ["update", "cannot follow an aggregation", stateful({}, totals)],
  ["append", "cannot follow a window", watermark(totals)],
  ["append", "reads a source twice", stateful({}, one, { ...one })],
  ["append", 'the name "n"', stateful({}, one, source({ name: "n" }))],
])("in %s mode, refuses a query with: %s", (mode, message, node) => {
  expect(() => planStream(node, mode)).toThrow(message);
});

it("does not take the totals of a joined table for those of the stream", () => {
  const role = (node, outputMode) => roleOfSink(planStream(node, "update"), { outputMode }).totals;
  expect([
    role(totals, "update"),
    role(totals, "append"),
    role(totals, "complete"),
    role(stateful({ joinsTable: true }, one, totals), "update"),
  ]).toEqual(["changed", undefined, "all", undefined]);
  expect([{ ...totals, delayMs: 0 }, totals, watermark({ ...totals, delayMs: 0 })].map(hasWindowTime)).toEqual([
    true,
    false,
    false,
  ]);
});
