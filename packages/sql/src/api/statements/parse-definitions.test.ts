import { expect, it } from "vitest";
import { Cursor } from "../../spark/text/cursor.js";
import { tokenize } from "../../spark/text/tokens.js";
import { parseAlter, parseCreate, parseDrop } from "./parse-definitions.js";

const parse = (parser, text) => parser(new Cursor(text, tokenize([text])));

it.each([
  [parseCreate, "table t (a int) partitioned by (p int)", { ifTaken: "fail", columns: [{}, {}], partitionBy: ["p"] }],
  [parseCreate, "or replace temp view v (a) as select 1", { ifTaken: "replace", columns: ["a"], query: "select 1" }],
  [parseCreate, "schema if not exists d location '/d'", { kind: "createDatabase", ifTaken: "ignore", location: "/d" }],
  [parseDrop, "view if exists v", { isView: true, ifExists: true }],
  [parseAlter, "t set tblproperties (a.b = TRUE, 'c' 1)", { properties: { "a.b": "true", c: "1" } }],
  [parseAlter, "t add constraint c check (a > 0)", { constraint: "c", condition: "a > 0" }],
])("%o reads %s", (parser, text, expected) => {
  expect(parse(parser, text)).toMatchObject(expected);
});

it.each([
  ["or replace table if not exists t", "cannot have both"],
  ["table t (a int) as select 1", "either columns or a query"],
  ["table t partitioned by (days(a))", "the function days"],
  ["table t clustered by (a)", "CLUSTERED BY is not"],
])("refuses CREATE %s", (text, message) => {
  expect(() => parse(parseCreate, text)).toThrow(message);
});
