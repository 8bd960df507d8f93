import { expect, it } from "vitest";
import { rangeTestOf } from "../logical/range-tests.js";
import { scalarType } from "../types/sql-type.js";
import { statisticsFilter } from "./statistics.js";

const X = { class: "COLUMN_REF", type: "COLUMN_REF", column_names: ["_1"] };
const constant = (sql) => ({ class: "CONSTANT", type: "VALUE_CONSTANT", sql: String(sql) });
const compare = (name, left, right) => ({ class: "COMPARISON", type: `COMPARE_${name}`, left, right });
const of = (type, ...children) => ({ class: "OPERATOR", type, children });
const equal = (value) => compare("EQUAL", X, constant(value));
const UNKNOWN = compare("NOTEQUAL", X, constant(1));

/** Returns the values from 0 to 4 for which rows between 1 and 3 are read. The condition is simple enough for JavaScript. */
async function passing(treeOf, { id = "INTEGER", ...bounds } = {}) {
  const columnsOf = async (sql) => sql.split(",").map(() => ({ type: scalarType("INTEGER") }));
  const found = [];
  for (const value of [0, 1, 2, 3, 4]) {
    const test = rangeTestOf(treeOf(constant(value)), (node) => node);
    const known = {
      type: scalarType(id),
      min: "1",
      max: "3",
      hasNulls: "FALSE",
      hasValues: "TRUE",
      hasNan: "FALSE",
      ...bounds,
    };
    const code = (test === undefined ? "TRUE" : (await statisticsFilter(test, { columnsOf }))(() => known))
      .replaceAll(/TRY_CAST| AS \w+/g, "")
      .replaceAll("IS NOT NULL", "!== null")
      .replaceAll(/\bAND\b/gi, "&&")
      .replaceAll(/\bOR\b/gi, "||");
    const first = (operand) => operand;
    if (
      new Function("TRUE", "FALSE", "coalesce", "nullif", "isnan", `return ${code}`)(
        true,
        false,
        first,
        first,
        Number.isNaN,
      )
    )
      found.push(value);
  }
  return found.join("");
}

it.each([
  ["EQUAL", "123", "123"],
  ["LESSTHAN", "234", "012"],
  ["LESSTHANOREQUALTO", "1234", "0123"],
  ["GREATERTHAN", "012", "234"],
  ["GREATERTHANOREQUALTO", "0123", "1234"],
  ["NOTEQUAL", "01234", "01234"],
])("%s reads the rows for the constants %s, and for %s on its left", async (name, right, left) => {
  expect([await passing((n) => compare(name, X, n)), await passing((n) => compare(name, n, X))]).toEqual([right, left]);
});

it.each([
  ["BETWEEN n AND 9", (n) => ({ type: "COMPARE_BETWEEN", input: X, lower: n, upper: constant(9) }), {}, "0123"],
  ["BETWEEN -9 AND n", (n) => ({ type: "COMPARE_BETWEEN", input: X, lower: constant(-9), upper: n }), {}, "1234"],
  ["IN", (n) => of("COMPARE_IN", X, n, constant(9)), {}, "123"],
  ["AND with another test", (n) => of("CONJUNCTION_AND", equal(n.sql), UNKNOWN, equal(2)), {}, "123"],
  ["OR with another test", (n) => of("CONJUNCTION_OR", equal(n.sql), UNKNOWN), {}, "01234"],
  ["a comparison of columns", () => compare("LESSTHAN", X, X), {}, "01234"],
  ["TRY_CAST", () => of("OPERATOR_IS_NULL", { class: "CAST", try_cast: true, child: X }), {}, "01234"],
  ["IS NULL", () => of("OPERATOR_IS_NULL", X), {}, ""],
  ["IS NOT NULL", () => of("OPERATOR_IS_NOT_NULL", X), {}, "01234"],
  ["rows that are all null", (n) => equal(n.sql), { hasValues: "FALSE" }, ""],
  ["text that is compared as a number", (n) => equal(n.sql), { id: "VARCHAR" }, "01234"],
  ["NaN, which is above all numbers", (n) => compare("GREATERTHAN", X, n), { id: "DOUBLE", hasNan: "TRUE" }, "01234"],
])("decides %s", async (_, treeOf, bounds, expected) => {
  expect(await passing(treeOf, bounds)).toBe(expected);
});
