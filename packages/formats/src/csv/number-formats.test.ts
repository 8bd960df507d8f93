import { expect, it } from "vitest";
import { numberParser } from "./number-formats.js";

it.each([
  [",", "1234.50", ["1.234,50", "1 234,50", "1\u202f234,50 €", "EUR 1234,50", " +1'234,50 "]],
  [",", "-1234.50", ["1.234,50-", "1.234,50- €", "-1.234,50", "−1.234,50", "(1.234,50)", "€ -1.234,50"]],
  [".", "1234567.5", ["1,234,567.5", "12,34,567.5", "US$1,234,567.5", "1’234’567.5 CHF"]],
  [".", "-12.5", ["-$12.5", "$-12.5", "($12.5)", "$(12.5)", "12.5-"]],
  [".", "1.5e-3", ["1.5e-3"]],
  [".", ".5", [".5", "$.5"]],
  [".", undefined, ["1,23", "1,2345", "0,123", "1.234,5", "1.2.3", "--1", "(1", "-1-", "12 kg", "$", ""]],
  [",", undefined, ["1.23", "1,234.5", "12.34.567,5"]],
])("with the decimal mark %j, reads %s from %j", (decimal, plain, strings) => {
  expect(strings.map(numberParser({ decimal, currency: null }))).toEqual(strings.map(() => plain));
});

it("accepts only the column's currency", () => {
  expect(["$5", "€5", "5"].map(numberParser({ decimal: ".", currency: "$" }))).toEqual(["5", undefined, "5"]);
  expect(["$5", "5"].map(numberParser({ decimal: ".", currency: "" }))).toEqual([undefined, "5"]);
});
