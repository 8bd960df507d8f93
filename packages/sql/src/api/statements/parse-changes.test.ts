import { expect, it } from "vitest";
import { Cursor } from "../../spark/text/cursor.js";
import { tokenize } from "../../spark/text/tokens.js";
import { parseDelete, parseInsert, parseMerge, parseUpdate } from "./parse-changes.js";

const parse = (parser, text) => parser(new Cursor(text, tokenize([text])), "");
const MERGE = "into t using s on c when";

it.each([
  [parseInsert, "into d.t (a) values (1)", { name: ["d", "t"], overwrite: false, columns: ["a"], query: "values (1)" }],
  [parseInsert, "overwrite t (select 1)", { overwrite: true, columns: undefined }],
  [parseInsert, "into t partition (p = 1) by name table s", { partition: [["p", "1"]], columns: "byName" }],
  [parseUpdate, "t x set a.b = f(1, 2) where c", { alias: "x", set: [["`a`.`b`", "f(1, 2)"]], condition: "c" }],
  [parseDelete, "from t where c", { alias: undefined, condition: "c" }],
  [
    parseMerge,
    `${MERGE} matched and case when a then b end then delete`,
    { on: "c", clauses: [{ condition: "case when a then b end", effect: "delete" }] },
  ],
  [parseMerge, `${MERGE} not matched then insert *`, { clauses: [{ when: "notMatched", effect: "all" }] }],
])("%o reads %s", (parser, text, expected) => {
  expect(parse(parser, text)).toMatchObject(expected);
});

it.each([
  [parseUpdate, "t set a = 1, a = 2", "assigned twice"],
  [parseMerge, `${MERGE} not matched then insert (a, b) values (1)`, "2 columns and 1 values"],
  [parseMerge, `${MERGE} not matched by source then delete when matched then delete`, "in the order"],
])("%o refuses %s", (parser, text, message) => {
  expect(() => parse(parser, text)).toThrow(message);
});
