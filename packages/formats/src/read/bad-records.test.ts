import { expect, it } from "vitest";
import { BadRecords, Rejection } from "./bad-records.js";

const report = (records, text) =>
  records.report({ path: "/a", unit: "row", offset: 3 }, new Rejection("why"), () => text);

it("fails or skips", () => {
  expect(() => report(new BadRecords("fail"))).toThrow("/a, row 3: why");
  expect(() => report(new BadRecords("skip"))).not.toThrow();
});

it.each([
  [false, 1000, 4096],
  [true, 1001, 5000],
])("for a stream: %s, collects %d records of %d characters", (isComplete, count, length) => {
  const found = [];
  const records = new BadRecords({ add: (record) => found.push(record) }, isComplete);
  for (let at = 0; at < 1001; at++) report(records, at === 0 ? "x".repeat(5000) : "");
  expect([found.length, found[0].text.length]).toEqual([count, length]);
});
