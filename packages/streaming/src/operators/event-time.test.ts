import { expect, it } from "vitest";
import { assignEventTime } from "./event-time.js";

it("reports the largest event time that is not in the future, and refuses other values", () => {
  const reports = [];
  const assign = (rows) => [
    ...assignEventTime((row) => row, { latestMs: 9, report: (_, times) => reports.push(times) }, 0, rows),
  ];
  expect(assign([3, new Date(9), 10, 4]).map(([time]) => time)).toEqual([3, 9, 10, 4]);
  expect(reports).toEqual([{ largest: 9, futureRows: 1, nullRows: 0 }]);
  for (const time of [null, "5", 1 / 0, new Date(Number.NaN)])
    expect(() => assign([time])).toThrow("not an event time");
});
