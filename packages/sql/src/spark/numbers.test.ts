import { expect, it } from "vitest";
import { hasTimeUnit } from "./intervals.js";
import { resultDigits } from "./numbers.js";
import { literalOperand } from "./operand.js";

const digitsOf = ([precision, scale]) => ({ precision, scale });

// The formulas are in Spark's SQL reference, under "ANSI Compliance".
it.each([
  ["+", [10, 2], [5, 4], [13, 4]],
  ["-", [38, 10], [38, 10], [38, 9]],
  ["*", [10, 2], [5, 4], [16, 6]],
  ["*", [38, 10], [38, 10], [38, 6]],
  ["*", [38, 2], [10, 1], [38, 3]],
  ["/", [10, 2], [5, 4], [20, 8]],
  ["/", [5, 0], [2, 0], [11, 6]],
  ["%", [10, 2], [5, 4], [5, 4]],
])("%s of the decimals %j and %j has the digits %j", (operator, left, right, result) => {
  expect(resultDigits(operator, digitsOf(left), digitsOf(right))).toEqual(digitsOf(result));
});

it.each([
  ["INTEGER", ["2147483647", "-2147483648"]],
  ["BIGINT", ["2147483648", "9223372036854775807"]],
  ["DECIMAL(19,0)", ["9223372036854775808"]],
  ["DECIMAL(3,2)", ["1.50", "-001.05"]],
  ["DECIMAL(2,2)", ["0.05", ".50"]],
  [undefined, ["1e3", "'a' || 'b'", "a"]],
])("the type %s is that of the literals %j", (type, literals) => {
  for (const sql of literals) expect(literalOperand(sql, "UTC")?.type.sql, sql).toBe(type);
});

it("finds the intervals that turn a date into an instant", () => {
  const withTime = ["to_hours(1)", "to_microseconds(n)", "INTERVAL '1 day 2 minutes'", "INTERVAL '1 02:00'"];
  expect([...withTime, "to_days(1)", "INTERVAL '3 months'"].filter(hasTimeUnit)).toEqual(withTime);
});
