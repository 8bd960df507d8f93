import { expect, it } from "vitest";
import { indexedFields, statisticsJson, statisticsOfFooter } from "./file-statistics.js";

const field = (name, type = "long") => ({ name, physicalName: name, type: { kind: "primitive", name: type } });

it.each([
  ["long", "-9007199254740993", "7", "-9007199254740993", "7"],
  ["double", "0", "0", "-0.0", "0.0"],
  ["double", "1", "Infinity"],
  ["float", "0.1", "0.5", "0.10000000149011612", "0.5"],
  ["boolean", "false", "true", "false", "true"],
  ["date", "2026-01-05", "+10000-01-01"],
  [
    "timestamp",
    "2026-01-05 10:00:00.000999",
    "2026-01-05 10:00:00.001001",
    '"2026-01-05T10:00:00.000Z"',
    '"2026-01-05T10:00:00.002Z"',
  ],
  [
    "timestamp_ntz",
    "1969-12-31 23:59:59.9995",
    "1970-01-01 00:00:00",
    '"1969-12-31T23:59:59.999"',
    '"1970-01-01T00:00:00.000"',
  ],
  ["string", "a", 'b"', '"a"', '"b\\""'],
  ["string", "a".repeat(300), "b".repeat(300), `"${"a".repeat(64)}"`, `"${"b".repeat(63)}c"`],
  ["string", "ab\ufffd", "ax\u{10ffff}\ufffd", '"ab"', '"ay"'],
])("case %#: the bounds of a %s enclose its values, or are left out", (type, min, max, low = "", high = "") => {
  const json = statisticsJson(
    { indexed: [[field("a", type)]] },
    { rowCount: 3, statistics: [{ nullCount: 1, min, max }] },
  );
  const bounds = low && `"minValues":{"a":${low}},"maxValues":{"a":${high}},`;
  expect(json).toBe(`{"numRecords":3,${bounds}"nullCount":{"a":1}}`);
});

it("combines row groups, without those that are all null", () => {
  const group = (null_count, min_value, max_value) => ({
    num_rows: 5n,
    columns: [{ meta_data: { path_in_schema: ["a"], statistics: { null_count, min_value, max_value } } }],
  });
  const combine = (...row_groups) => statisticsOfFooter({ row_groups }, { indexed: [[field("a")]] })[0];
  expect(combine(group(1n, 9n, 10n), group(5n), group(0n, -2n, 3n))).toEqual({ nullCount: 6, min: "-2", max: "10" });
  expect(combine(group(1n, 9n, 10n), group(undefined))).toEqual({});
});

it.each([
  [{}, "a s.x s.y"],
  [{ "delta.dataSkippingNumIndexedCols": "2" }, "a s.x"],
  [{ "delta.dataSkippingNumIndexedCols": "-1" }, "a s.x s.y"],
  [{ "delta.dataSkippingStatsColumns": "`S`.y, a" }, "a s.y"],
])("with %j, indexes %s", (configuration, names) => {
  const struct = { name: "s", type: { kind: "struct", fields: [field("x"), field("y")] } };
  const paths = indexedFields({ metadata: { configuration } }, [
    field("a"),
    struct,
    { name: "l", type: { kind: "array" } },
  ]);
  expect(paths.map((path) => path.map(({ name }) => name).join(".")).join(" ")).toBe(names);
});
