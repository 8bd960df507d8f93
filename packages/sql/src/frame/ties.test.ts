/** The keys that break ties, in the SQL that is printed for small queries. DuckDB only parses and prints them. */

import { expect, it } from "vitest";
import { Analyzer } from "../analysis/analyzer.js";
import { GENERATED_PREFIX } from "../base/sql-text.js";
import type { StoredRows } from "../sources/table.js";
import { withStableOrder } from "./order.js";
import { DUPLICATES } from "./print.js";

const rows = (isUnordered: boolean, ...names: string[]): StoredRows => ({
  isUnordered,
  columns: names.map((name) => ({ name, variation: "fixed" })),
});
const tables = new Map([
  ["t", rows(false, "a", "b")],
  ["u", rows(false, "a", "c", "d")],
  ["cached", rows(true, "a", "b")],
]);

const N = "row_number() OVER (ORDER BY a) AS n";
const GROUPS = "(SELECT a, count(*) AS b FROM t GROUP BY a)";
const first = (input: string) => `SELECT a, first(b) AS b FROM (${input}) AS ${DUPLICATES} GROUP BY a`;
const join = (left: string, right: string) =>
  `(SELECT "left".a, "right".b FROM (${left}) AS "left" JOIN (${right}) AS "right" ON TRUE)`;

async function rewritten(sql: string): Promise<string> {
  const printed = await Analyzer.using("UTC", (analyzer) =>
    withStableOrder(sql, { analyzer, tables, onUnstableDraws: () => undefined }, false),
  );
  return printed.replaceAll(GENERATED_PREFIX, "").replaceAll('"', "");
}

it.each<[string, string, RegExp]>([
  [
    "a scan gives its positions",
    `SELECT *, ${N} FROM t`,
    /EXCLUDE \(tie\).*ORDER BY a, tie.*input_position\(\) AS tie/,
  ],
  ["a frame of rows gets a key", "SELECT sum(b) OVER (ORDER BY a ROWS 1 PRECEDING) AS s FROM t", /ORDER BY a, tie/],
  ["a filter stays below the positions", `SELECT ${N} FROM t WHERE b > 1`, /AS tie FROM t WHERE/],
  ["a filter on an alias stays above them", `SELECT b + 1 AS x, ${N} FROM t WHERE x > 1`, /AS t WHERE/],
  ["a sort breaks its own ties", `SELECT ${N} FROM (FROM t ORDER BY b)`, /ORDER BY b, tie/],
  ["a later window takes the key of the first", `SELECT ${N} FROM (SELECT a, ${N} FROM t)`, /AS n, tie AS tie FROM/],
  [
    "a grouping in the same SELECT gives its keys",
    `SELECT ${N} FROM t GROUP BY a, b`,
    /ORDER BY a, (main\.)?row\(NULL, a, b\)/,
  ],
  ["groups are hashed", `SELECT *, ${N} FROM ${GROUPS}`, /UNPACK\(COLUMNS\(\*\)\)/],
  ["a table without an order is hashed", `SELECT *, ${N} FROM (FROM cached)`, /hash\(/],
  [
    "a sum follows the hash",
    `SELECT *, ${N} FROM (SELECT a, sum(b) AS s FROM t GROUP BY a)`,
    /NOT \(lower\(c\) IN \(lower\('s'\)\).*key1 := s/,
  ],
  [
    "a random column is left out",
    `SELECT *, ${N} FROM (SELECT a, random() AS r FROM t GROUP BY a)`,
    /COALESCE\(CAST.*NOT \(lower\(c\) IN \(lower\('r'\)\)/,
  ],
  [
    "a common table names its columns",
    `WITH g(a, s) AS (SELECT a, sum(b) FROM t GROUP BY a) SELECT *, ${N} FROM g`,
    /key1 := g\.s/,
  ],
  [
    "a select list over a join hashes what it reads",
    `SELECT u.c, ${N} FROM t JOIN u USING (a)`,
    /IN \(lower\('c'\), lower\('a'\)\)/,
  ],
  ["a whole row hashes all columns", `SELECT u, ${N} FROM t JOIN u USING (a)`, /UNPACK\(COLUMNS\(\*\)\)/],
  [
    "a star over a join takes the keys of its sides",
    `SELECT *, ${N} FROM t JOIN u USING (a)`,
    /key0 := t\.tie, key1 := u\.tie/,
  ],
  ["a semi join has one side", `SELECT *, ${N} FROM t SEMI JOIN u USING (a)`, /key0 := t\.tie\)/],
  ["a natural join is hashed", `SELECT *, ${N} FROM t NATURAL JOIN u`, /hash\(/],
  ["a lateral subquery is hashed", `SELECT *, ${N} FROM t, (SELECT b AS x) AS l`, /hash\(/],
  [
    "the sorted side comes first",
    first(`FROM ${join("FROM t", "FROM t ORDER BY b")}`),
    /key0 := right\.tie, key1 := left\.tie/,
  ],
  ["dropDuplicates keeps the least position", first("FROM t"), /arg_min_null\(b, tie\)/],
  [
    "a branch with the clock is sorted",
    first(`(SELECT a, now() AS b FROM (SELECT *, now() AS c FROM ${GROUPS}) GROUP BY a) UNION ALL (FROM t)`),
    /input_position/,
  ],
  [
    "a branch with a random column is not",
    first(`(SELECT DISTINCT * FROM (SELECT a, random() AS b FROM t)) UNION ALL (FROM t)`),
    /hash\(/,
  ],
])("%s", async (_, sql, expected) => {
  expect(await rewritten(sql)).toMatch(expected);
});

it.each(["rank() OVER (ORDER BY a) AS n", "sum(b) OVER (ORDER BY a) AS s", "row_number() OVER (ORDER BY a)"])(
  "%s gets no key",
  async (item) => expect(await rewritten(`SELECT ${item} FROM t`)).not.toContain("tie"),
);

it.each([
  ["SELECT a, b + 1 AS b FROM (#) WHERE a > 1", false],
  ["SELECT * FROM (#) LIMIT 5", true],
  ["SELECT a, random() AS b FROM (#)", true],
  ["SELECT a, count(*) OVER () AS b FROM (#)", true],
  ["SELECT a, a AS b FROM (#) GROUP BY a", true],
  ["SELECT * FROM (#) USING SAMPLE 5", true],
  ["SELECT DISTINCT ON (b) * FROM (#)", true],
])("dropDuplicates over %s keeps a DISTINCT below: %s", async (between, isKept) => {
  const sql = await rewritten(first(between.replace("#", "SELECT DISTINCT a, b FROM t")));
  expect(sql.includes("DISTINCT a, b")).toBe(isKept);
});
