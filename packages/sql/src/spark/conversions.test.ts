import { expect, it } from "vitest";
import { scalarType } from "../types/sql-type.js";
import { asDouble, exact, truncated } from "./conversions.js";
import { literalOperand, Operand } from "./operand.js";

const x = (id) => new Operand("x", scalarType(id));

it("gives integers Spark's digits, and truncates fractions", () => {
  expect(
    [x("TINYINT"), x("SMALLINT"), x("INTEGER"), x("BIGINT"), literalOperand("-12"), literalOperand("1.25")].map(
      (each) => exact(each).precision,
    ),
  ).toEqual([3, 5, 10, 20, 2, 3]);
  expect(["DOUBLE", "DECIMAL", "BIGINT", "DATE"].map(x).map(truncated)).toEqual(["trunc(x)", "trunc(x)", "x", "x"]);
  expect(truncated(x("VARCHAR"))).toContain("AS bigint");
  expect(asDouble(x("VARCHAR"))).toContain("AS double");
});
