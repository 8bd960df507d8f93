import { expect, it } from "vitest";
import { constantText, literalOperand, parameterOperand } from "./operand.js";

it("gives a constant the type that Spark gives it", () => {
  const sqlToType = {
    NULL: "SQLNULL",
    true: "BOOLEAN",
    "-2147483648": "INTEGER",
    2147483648: "BIGINT",
    "9223372036854775808": "DECIMAL(19,0)",
    "-00.050": "DECIMAL(3,3)",
    "0.": "DECIMAL(1,0)",
  };
  expect(Object.keys(sqlToType).map((sql) => literalOperand(sql).type.sql)).toEqual(Object.values(sqlToType));
  expect(["1e3", ".", "'a' || 'b'", "9".repeat(38)].filter((sql) => literalOperand(sql))).toEqual([]);
  expect(constantText(literalOperand("'it''s'"))).toEqual("it's");
});

it("knows the offset and the integer of a parameter, but not its text", () => {
  const known = (value, zone, id) => parameterOperand({ name: "p", type: { id }, value }, zone).known;
  expect(
    [known("1:00", "UTC"), known("1:00+02", "CET"), known("1:00", "CET")].map((each) => each.hasFixedOffset),
  ).toEqual([true, true, false]);
  expect([known(5, "", "BIGINT").integer, known(5, "", "DOUBLE").integer, known("a").text]).toEqual([
    5n,
    undefined,
    undefined,
  ]);
});
