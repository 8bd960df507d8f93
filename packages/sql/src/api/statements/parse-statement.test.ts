import { expect, it } from "vitest";
import { parseStatement } from "./parse-statement.js";

const MERGE = "merge into t using s on a = b";

it.each([
  [
    "insert into d.t (a, b) values (1, 2);",
    { name: ["d", "t"], overwrite: false, columns: ["a", "b"], query: "values (1, 2)" },
  ],
  ["insert into t (select 1)", { columns: undefined, query: "(select 1)" }],
  [
    "insert overwrite t partition (y = 1, m) by name from s",
    {
      overwrite: true,
      partition: [
        ["y", "1"],
        ["m", undefined],
      ],
      columns: "byName",
    },
  ],
  [
    "update t x set a = f(1, 2), b = 3 where c",
    {
      alias: "x",
      set: [
        ["`a`", "f(1, 2)"],
        ["`b`", "3"],
      ],
      condition: "c",
    },
  ],
  ["delete from t where a > 1", { kind: "delete", alias: undefined, condition: "a > 1" }],
  ["truncate table t", { kind: "delete", condition: undefined }],
  [
    `${MERGE} when matched and c then delete`,
    { on: "a = b", clauses: [{ when: "matched", condition: "c", effect: "delete" }] },
  ],
  [
    `${MERGE} when not matched by target then insert *`,
    { evolvesSchema: false, clauses: [{ when: "notMatched", effect: "all" }] },
  ],
  [
    `${MERGE} when not matched then insert (a, b) values (1, 2)`,
    {
      clauses: [
        {
          effect: [
            ["`a`", "1"],
            ["`b`", "2"],
          ],
        },
      ],
    },
  ],
  [`${MERGE} when not matched by source then delete`, { clauses: [{ when: "notMatchedBySource" }] }],
  [
    "create table t (a int not null) partitioned by (b date)",
    { ifTaken: "fail", partitionBy: ["b"], columns: [{ declaration: { isNotNull: true } }, { name: "b" }] },
  ],
  ["create or replace table t as select 1", { ifTaken: "replace", query: "select 1" }],
  ["create table if not exists t tblproperties (a.b = TRUE)", { ifTaken: "ignore", properties: { "a.b": "true" } }],
  ["drop view if exists v", { isView: true, ifExists: true }],
  ["drop table t", { isView: false, ifExists: false }],
  ["vacuum t retain 1.5 hours dry run", { retainHours: 1.5, dryRun: true }],
  ["vacuum t", { retainHours: undefined, dryRun: false }],
])("parses %s", (text, statement) => {
  expect(parseStatement(text)).toMatchObject(statement);
});

it.each([
  ["delete from a; delete from b", "More than one"],
  ["delete from t x y", /y/i],
  ["update t set a = 1, a = 2", "assigned twice"],
  [`${MERGE} when not matched then insert * when matched then delete`, "in the order"],
  [`${MERGE} when not matched then insert (a) values (1, 2)`, "1 columns and 2 values"],
  ["create or replace table if not exists t", "cannot have both"],
])("refuses %s", (text, message) => {
  expect(() => parseStatement(text)).toThrow(message);
});
