import { expect, it } from "vitest";
import { frameOffset, hasTimeUnit, movedDate, movedInstant } from "./intervals.js";

it("finds the units below a day", () => {
  expect(
    ["to_hours(1)", "to_microseconds(1)", "'1 day 2 min'", "'1 02:00'", "to_days(1)", "'1 month'"].map(hasTimeUnit),
  ).toEqual([true, true, true, true, false, false]);
});

it("moves by months, then by whole days, and then by the rest", () => {
  expect(movedInstant("x", "-", "i")).toMatch(
    /^\(x - \(to_months\(CAST\(year\(i\) \* 12 \+ month\(i\).*\/\/ 86400000000.* - to_microseconds.*% 86400000000/,
  );
  expect(["i", "to_hours(1)"].map((interval) => movedDate("x", "+", interval).includes("whole days"))).toEqual([
    true,
    false,
  ]);
  expect(frameOffset("i")).toMatch(/INTEGER\) = 0 OR .*% 86400000000\) = 0 THEN/);
});
