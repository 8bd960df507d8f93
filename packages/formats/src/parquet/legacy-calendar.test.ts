import { expect, it } from "vitest";
import { calendarCheck } from "./legacy-calendar.js";

const reader = (key, element, tick) =>
  calendarCheck("/a", { key_value_metadata: [{ key: "org.apache.spark.version", value: "3.5.0" }, { key }] })(
    { element, path: ["d"] },
    tick,
    Number,
  );
const LEGACY = "org.apache.spark.legacyDateTime";

it("refuses the days before 1582-10-15 in a file of the Julian calendar", () => {
  const day = (key) => reader(key, { type: "INT32" }, 86_400_000_000_000n);
  expect([day(LEGACY)(-141_427), day("other")(-141_428)]).toEqual([-141_427, -141_428]);
  expect(() => day(LEGACY)(-141_428)).toThrow("1582");
  expect(
    reader(LEGACY, { type: "INT64", logical_type: { type: "TIMESTAMP", isAdjustedToUTC: false } }, 1000n)(-1e17),
  ).toEqual(-1e17);
});
