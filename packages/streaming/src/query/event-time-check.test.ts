import { expect, it } from "vitest";
import { EventTimeCheck } from "./event-time-check.js";

// Each batch is its largest event time, or else has only 50 rows without one.
it.each([
  [[1.7e9], "EVENT_TIME_INVALID"],
  [[1.7e12, 1.7e9], "EVENT_TIME_IMPLAUSIBLE"],
  [[5, 1e10], ""],
  [[null], ""],
  [[null, null], "EVENT_TIME_INVALID"],
  [[1.7e12, null, null], ""],
])("the batches %j cause %j", (batches, expected) => {
  const codes = [];
  const check = new EventTimeCheck([{ site: "here", delayMs: 0 }], (code) => codes.push(code));
  for (const largest of batches) check.check(0, largest ?? -1 / 0, largest === null ? 50 : 0);
  expect(codes.join()).toBe(expected);
});
