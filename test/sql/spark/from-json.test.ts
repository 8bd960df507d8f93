/** Compares both modes of `from_json` with the answers that Spark gave to record.ts. */

import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import * as F from "volley/sql";
import { fromJson } from "../../../packages/sql/src/spark/json.ts";
import { startFixture } from "../fixture.ts";
import { JSON_CASES, JSON_ZONE, jsonProgram } from "./json-cases.ts";

const { vc } = await startFixture();
const session = await F.SqlSession.create(vc, { timeZone: JSON_ZONE });
const ANSWERS: Record<string, (string | null)[]> = JSON.parse(
  readFileSync(new URL("json-answers.json", import.meta.url), "utf8"),
);

/** The differences that the guide lists. Each has a part of the schema, a pattern of the text, and Volley's result for it. */
const NO_V = '{"a":1,"z":2}';
const withV = (v: string) => `{"a":1,"v":${v},"z":2}`;
const DIFFERENCES: readonly (readonly [string, RegExp, string | null])[] = [
  ["array<struct", /"a": 1, "a": "x"/, "[{}]"],
  ["array<struct", /ud83d/, null],
  ["b string", /"a": 1, "a": "x"|ud83d/, "{}"],
  ["v map", /"k": 1, "k"/, NO_V],
  ["map", /"a": 1, "a"|"c": 1, "c"/, null],
  ["v byte", /128/, NO_V],
  ["v string", / NaN/, withV('"NaN"')],
  ["v string", / Infinity|1e400/, withV('"Infinity"')],
  ["v string", / -Infinity/, withV('"-Infinity"')],
  ["v date", /"\d{5,}"/, NO_V],
  ["v timestamp", /"(2024|2024-02|2024-02-29 12|19000)"|\d{16}/, NO_V],
  ["v timestamp", /12:34Z/, withV('"2024-02-29T07:34:00.000-05:00"')],
];
/** Spark's FAILFAST reads single quotes, repeated fields and text after the value. Volley's refuses them. */
const ONLY_PERMISSIVE = /^[^"]*'|: '|\\'|"a": 1, "a"|[\]}]( x|\n?\{"a": 2\}|,)$|1\}\}$/;

it.each(JSON_CASES)("reads %s", async (schema, inputs) => {
  const [permissive = [], failFast = []] = ["PERMISSIVE", "FAILFAST"].map(
    (mode) => ANSWERS[jsonProgram(schema, inputs, mode)],
  );
  expect(permissive, "run npm run record dataframes").toHaveLength(inputs.length);
  // DuckDB's `try` finds the rows that fail in one query.
  const fails = `try(${fromJson("text", schema, "FAILFAST")} IS NULL) IS NULL`;
  session.createDataFrame(inputs.map((text) => ({ text }))).createOrReplaceTempView("inputs");
  const rows = await session
    .sql<{ text: string; fails: boolean }>(`select text, ${fails} AS fails from inputs`)
    .withColumn("value", (c) => F.toJson(F.fromJson(c.text, schema, { mode: "PERMISSIVE" })))
    .collect();
  expect(rows.map(({ text }) => text)).toEqual(inputs);
  for (const [index, { text, fails, value }] of rows.entries()) {
    const difference = DIFFERENCES.find(([part, pattern]) => schema.includes(part) && pattern.test(text));
    expect.soft(value, text).toBe(difference === undefined ? permissive[index] : difference[2]);
    if (difference === undefined)
      expect.soft(fails, text).toBe(failFast[index] === "error" || ONLY_PERMISSIVE.test(text));
  }
});

const messages = session.createDataFrame([{ v: '{"a": "x", "b": "y"}' }, { v: "{" }, { v: null }]);
const withOptions = (options: string) => messages.selectExpr(`from_json(v, 'a int, b string', ${options}) r`).collect();

it("takes the mode in SQL text", async () => {
  const rows = [{ r: { a: null, b: "y" } }, { r: { a: null, b: null } }, { r: null }];
  expect(await withOptions("map('mode', 'PERMISSIVE')")).toEqual(rows);
  expect(await withOptions("MAP('Mode', 'permissive')")).toEqual(rows);
  const parsed = F.sparkExpr`from_json(v, 'a int, b string', map('mode', ${"PERMISSIVE"}))`;
  expect(await messages.select(() => ({ r: parsed })).collect()).toEqual(rows);
  messages.createOrReplaceTempView("messages");
  const query = "select from_json(v, 'a int, b string', map('mode', 'PERMISSIVE')).b from messages";
  expect((await session.sparkSql(query).collect()).flatMap(Object.values)).toEqual(["y", null, null]);
});

it("names the mode in the errors of FAILFAST, which is the default", async () => {
  const advice = `pass { mode: "PERMISSIVE" }, or map('mode', 'PERMISSIVE') in SQL`;
  for (const text of ["{", '{"a": "x"}', "[]"])
    await expect(messages.select(() => ({ r: F.fromJson(F.lit(text), "a int") })).collect()).rejects.toThrow(advice);
  await expect(withOptions("map('mode', 'FAILFAST')")).rejects.toThrow(advice);
  await expect(withOptions("map()")).rejects.toThrow(advice);
});

it("refuses other options, modes and types by name", async () => {
  const refused = (options: string) => expect((async () => withOptions(options))()).rejects;
  await refused("map('mode', 'DROPMALFORMED')").toThrow("not DROPMALFORMED");
  await refused("map('mode', 'PERMISSIVE', 'dateFormat', 'yyyy')").toThrow("the option dateFormat");
  await refused("v").toThrow("map('mode', 'PERMISSIVE')");
  // @ts-expect-error
  expect(() => F.fromJson(F.lit(""), "a int", { mode: "DROPMALFORMED" })).toThrow("not DROPMALFORMED");
  // @ts-expect-error
  expect(() => F.fromJson(F.lit(""), "a int", { dateFormat: "yyyy" })).toThrow("dateFormat");
  expect(() => F.fromJson(F.lit(""), "a binary")).toThrow("the type binary");
  expect(() => F.fromJson(F.lit(""), "map<int, int>")).toThrow("keys are not strings");
});

it.each(["FAILFAST", "PERMISSIVE"] as const)("keeps long numbers, and strings that hold one (%s)", async (mode) => {
  const long = "1234567890.123456789012345678";
  const note = `a: ${long}, "b":[${long}]`;
  const text = `{"note": ${JSON.stringify(note)}, "empty": "", "id": 9007199254740993, "ratio": 0.30000000000000004,
    "raw": {"k": ${long}}, "items": [{"price": -${long}}, {"price": 1.234567890123456789E+9}]}`;
  const schema =
    "note string, empty string, id long, ratio double, raw string, items array<struct<price: decimal(38, 18)>>";
  const rows = await session
    .createDataFrame([{ text }])
    .select((c) => ({ json: F.toJson(F.fromJson(c.text, schema, { mode })) }))
    .collect();
  const strings = `"note":${JSON.stringify(note)},"empty":""`;
  const items = `[{"price":-${long}},{"price":1234567890.123456789000000000}]`;
  expect(rows).toEqual([
    {
      json: `{${strings},"id":9007199254740993,"ratio":0.30000000000000004,"raw":"{\\"k\\":${long}}","items":${items}}`,
    },
  ]);
});

it.each(["v int", "v array<int>", "v struct<a: int>"])("shows a long number that does not fit %s", async (schema) => {
  const frame = session.createDataFrame([{ text: '{"v": 0.12345678901234567890}' }]);
  const failure = await frame
    .select((c) => ({ value: F.fromJson(c.text, schema) }))
    .collect()
    .catch((error) => error.message);
  expect(failure).toMatch(/0\.12345678901234567890.* does not fit/);
  expect(failure).not.toContain("number:");
});
