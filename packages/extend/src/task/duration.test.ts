import { expect, it } from "vitest";
import { parseDuration } from "./duration.js";

it.each([
  [["1 day", "24 Hours", "23 hours 60 minutes", 86_400_000], 86_400_000],
  [["1.1 seconds", "1 second 100 milliseconds"], 1100],
])("%j are %i ms", (durations, milliseconds) => {
  for (const duration of durations) expect(parseDuration(duration, "size")).toBe(milliseconds);
});

it.each(["", "10", "1 month", "-1 second", "1 hour ago", -1, Number.NaN, 1 / 0])("refuses %j", (duration) => {
  expect(() => parseDuration(duration, "size")).toThrow("is not a duration");
});
