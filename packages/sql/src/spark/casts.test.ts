import { expect, it } from "vitest";
import { listType, scalarType } from "../types/sql-type.js";
import { asDate, sparkCast } from "./casts.js";
import { literalOperand, Operand } from "./operand.js";

const x = (id) => new Operand("x", scalarType(id));

it.each([
  ["DOUBLE", "byte not null", "TRY_CAST(trunc(x) AS tinyint)"],
  ["TIMESTAMP_TZ", "long", "floor((epoch_us(CAST(x AS TIMESTAMPTZ)) / 1000000))"],
  ["VARCHAR", "int", "regexp_full_match"],
  ["VARCHAR", "double", "[dDfF]?"],
  ["VARCHAR", "binary", "encode(x)"],
  ["VARCHAR", "boolean", "trim("],
  ["BLOB", "string", "try(decode(x))"],
  ["INTEGER", "decimal", "decimal(10,0)"],
  ["INTEGER", "timestamp", "to_timestamp("],
  ["DOUBLE", "timestamp", "* 1e6"],
  ["DATE", "timestamp_ntz", "x AS timestamp)"],
])("casts a %s to %s", (id, type, expected) => {
  expect(sparkCast(x(id), type, "null")).toContain(expected);
});

it("truncates lists and constants, and parses only unusual dates", () => {
  expect(sparkCast(new Operand("x", listType(scalarType("FLOAT"))), "int[]", {})).toMatch(/^CAST\(.*trunc/);
  expect(sparkCast(literalOperand("-2.7"), "int", {})).toContain("(-2 AS");
  expect(
    ["'2024-02-29'", "'2023-02-29'", "'2024-2-1'"].map((sql) => asDate(literalOperand(sql)).includes("strptime")),
  ).toEqual([false, true, true]);
});
