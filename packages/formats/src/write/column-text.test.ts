import { expect, it } from "vitest";
import { dateStyleOf, formatColumnValue, formatPartitionValue } from "./column-text.js";

const DAY = { kind: "date", stored: "date" };

it("spells a Date in the style of the existing directories, or else of its type", () => {
  const style = (text, type = { kind: "date" }) => dateStyleOf("d", type, [{}, { partitionValues: [["d", text]] }]);
  expect([
    style("2026-01-05"),
    style("2026-01-05 10:30"),
    style("2026-01-05T10", DAY),
    style("x", DAY),
    style(null),
  ]).toEqual(["day", "sql", "iso", "day", "iso"]);
  expect(["day", "sql", "iso"].map((each) => formatPartitionValue(new Date(0), each))).toEqual([
    "1970-01-01",
    "1970-01-01 00:00:00",
    "1970-01-01T00:00:00.000Z",
  ]);
  expect([new Date(500), "T0Z"].map((value) => formatPartitionValue(value, "sql"))).toEqual([
    "1970-01-01 00:00:00.5",
    "T0Z",
  ]);
});

it("writes a day without a time, and a JSON column as JSON", () => {
  expect([formatColumnValue(new Date(0), DAY), formatColumnValue("a", { kind: "unknown", isJson: true })]).toEqual([
    "1970-01-01",
    '"a"',
  ]);
});
