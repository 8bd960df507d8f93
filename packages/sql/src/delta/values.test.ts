import { expect, it } from "vitest";
import { scalarType, structType } from "../types/sql-type.js";
import { fileColumns, jsonValue, tableValue } from "./values.js";

const primitive = (name, more) => ({ kind: "primitive", name, ...more });
const fields = ["a", "b"].map((name) => ({ name, physicalName: `col-${name}`, type: primitive("long") }));

it("converts values by name, and refuses what the table cannot hold", () => {
  expect(
    tableValue("x", structType([{ name: "B", type: scalarType("BIGINT") }]), { kind: "struct", fields }, "c"),
  ).toContain('"a" := CAST(NULL AS BIGINT), "b" := struct_extract_at(x, 1)');
  expect(tableValue("x", scalarType("DATE"), primitive("date"), "c")).toContain("isinf(x) THEN error(");
  expect(tableValue("x", scalarType("VARCHAR"), primitive("date"), "c")).toContain("NOT regexp_matches(x");
  expect(jsonValue("x", { kind: "array", element: primitive("string", { isJson: true }) })).toContain(
    "ELSE to_json(json0)",
  );
});

it("stores physical names, checks NOT NULL, and partitions in UTC", () => {
  const stored = [
    {
      name: "c",
      physicalName: "col-c",
      type: { kind: "array", forbidsNull: true, element: { kind: "struct", fields } },
    },
  ];
  const [column, partition] = fileColumns({ stored, partitionColumns: [{ type: primitive("timestamp") }] }, () => "x");
  expect(column).toMatch(/"col-b" := struct_extract_at\(stored0, 2\).*"c\[\]" is NOT NULL.* AS "col-c"$/);
  expect(partition).toContain("timezone('UTC', x)");
});
