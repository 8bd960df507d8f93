import { expect, it } from "vitest";
import { decimalOf, listType, scalarType } from "../../types/sql-type.js";
import { Operand } from "../operand.js";
import { calculate, caseOf, equals, integralDivision, listOf, OPERATORS, sumOf } from "./operators.js";

const x = (id, name = "x") => new Operand(name, scalarType(id));

it.each([
  ["TINYINT", "+", "INTEGER", "INTEGER"],
  ["BIGINT", "*", "SMALLINT", "BIGINT"],
  ["INTEGER", "/", "INTEGER", "DOUBLE"],
  ["FLOAT", "+", "INTEGER", "DOUBLE"],
  ["DATE", "+", "INTEGER", "DATE"],
  ["INTERVAL", "+", "DATE", "MOVED_DATE"],
  ["TIMESTAMP_TZ", "-", "TIMESTAMP_TZ", "INTERVAL"],
])("%s %s %s is %s", (left, operator, right, type) => {
  expect(OPERATORS[operator].resultType(x(left), x(right)).id).toEqual(type);
});

it("converts operands to Spark's common type", () => {
  expect(equals(x("VARCHAR"), x("INTEGER"))).toContain("AS bigint");
  expect(listOf(x("FLOAT"), x("INTEGER", "y"))).toContain("CAST(x AS DOUBLE), CAST(y AS DOUBLE)");
  expect(listOf(...[0, 10].map((scale) => new Operand(`s${scale}`, decimalOf({ precision: 35, scale }))))).toMatch(
    /s0, CAST\(s10 AS DECIMAL\(38, ?3/,
  );
  expect(calculate("+", x("TINYINT"), x("INTEGER", "y"))).toContain("CAST(x AS INTEGER) +");
  expect(sumOf("s", decimalOf({ precision: 5, scale: 2 }))).toMatch(/DECIMAL\(15, ?2/);
  expect(caseOf(...["a", "b", "c", "d", "e"].map((name) => x("BOOLEAN", name)))).toContain(
    "WHEN a THEN b WHEN c THEN d ELSE e",
  );
  expect(OPERATORS.item.write([x("LIST"), "i"])).toContain("i >= 0 THEN i + 1");
});

it("refuses what Spark would answer otherwise", () => {
  expect(calculate("%", x("INTEGER"), x("INTEGER", "y"))).toContain("by zero");
  expect(() => calculate("-", x("DATE"), x("DATE"))).toThrow("datediff");
  expect(() => integralDivision(x("INTEGER"), x("DOUBLE"))).toThrow("integers and decimals");
  expect(() => equals(...["FLOAT", "BIGINT"].map((id) => new Operand("x", listType(scalarType(id)))))).toThrow(
    "Cast both to double",
  );
});
