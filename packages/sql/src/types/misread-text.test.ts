import { expect, it } from "vitest";
import { canBeMisread, isMisread, isMisreadInFormat } from "./misread-text.js";
import { INSTANT, scalarType } from "./sql-type.js";

it.each([
  ["INTEGER", false, "\\d{0,}[1-9]", "'+'"],
  ["DOUBLE", false, "isinf", "printf"],
  ["DOUBLE", true, "strlen(x) <= 15", "isinf"],
  ["TIMESTAMP_S", false, "\\d{0,}[1-9]", ".___Z"],
  ["TIMESTAMP_MS", true, "current_setting", "\\d{6,}"],
  ["TIMESTAMP_TZ", true, "\\d{6,}[1-9]", "ends_with"],
])("checks text for a %s, inferred: %s", (id, isInferred, has, lacks) => {
  const sql = isMisread("x", scalarType(id), isInferred);
  expect([sql.includes(has), sql.includes(lacks)]).toEqual([true, false]);
});

it("refuses short years, and a time in a day", () => {
  expect(isMisreadInFormat("x", scalarType("DATE"), "%Y %H")).toMatch(/< 1000.*AS DATE\) <>/);
  expect(isMisreadInFormat("x", INSTANT, "%y %H")).not.toMatch(/1000|DATE/);
  expect(["TIME", "DATE", "FLOAT", "VARCHAR"].map((id) => canBeMisread({ id }))).toEqual([true, true, true, false]);
});
