import { expect, it } from "vitest";
import { tickOf, ticksOfTime, timeReader } from "./stored-times.js";

it.each([
  ["date", -1n, "1969-12-31", -86_400_000],
  ["timestamp_ms", 1500n, "1970-01-01T00:00:01.500Z", 1500],
  ["timestamp_us", -1n, "1969-12-31T23:59:59.999999Z", -1],
  ["local_timestamp_us", 1999n, "1970-01-01T00:00:00.001999", 1],
  ["timestamp_ns", 1_000_010n, "1970-01-01T00:00:00.001000010Z", 1],
])("the %s %s is %s", (stored, ticks, text, milliseconds) => {
  const tick = tickOf(stored);
  expect(timeReader(tick, { kind: "string", stored })(ticks)).toBe(text);
  expect(timeReader(tick, { kind: "date" })(ticks)).toEqual(new Date(milliseconds));
  expect([ticksOfTime(text, tick), ticksOfTime(text, 7n * tick)]).toEqual([ticks, undefined]);
});
