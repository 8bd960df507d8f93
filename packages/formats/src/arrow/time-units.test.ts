import { DateDay, DateMillisecond, Timestamp } from "apache-arrow";
import { expect, it } from "vitest";
import { nanosecondsPerTick } from "./time-units.js";

it("knows the length of each unit", () => {
  expect([0, 1, 2, 3].map((unit) => nanosecondsPerTick(new Timestamp(unit)))).toEqual([
    10n ** 9n,
    10n ** 6n,
    1000n,
    1n,
  ]);
  expect([new DateDay(), new DateMillisecond()].map(nanosecondsPerTick)).toEqual([86_400n * 10n ** 9n, 10n ** 6n]);
});
