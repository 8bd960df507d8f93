/** Rows of generated types enter DuckDB as vectors, and must come back unchanged. */

import * as fc from "fast-check";
import { expect, it } from "vitest";
import { SqlSession } from "volley/sql";
import { chooseSeeds } from "../kit/seeds.ts";
import { errorOf, startFixture } from "./fixture.ts";

const { vc } = await startFixture();
const session = await SqlSession.create(vc);

const whole = (bits, isSigned) =>
  fc
    .bigInt(isSigned ? -(2n ** BigInt(bits - 1)) : 0n, 2n ** BigInt(isSigned ? bits - 1 : bits) - 1n)
    .map(bits > 32 ? BigInt : Number);
const time = fc.date({ min: new Date("0001-01-01"), max: new Date("9999-12-31"), noInvalidDate: true });
const text = fc.oneof(fc.string({ unit: "binary-ascii", maxLength: 14 }), fc.string({ unit: "binary", maxLength: 20 }));

const SCALARS = Object.entries({
  ...Object.fromEntries(
    ["tinyint", "smallint", "integer", "bigint", "hugeint"].flatMap((name, at) => [
      [name, whole(8 << at, true)],
      [`u${name}`, whole(8 << at, false)],
    ]),
  ),
  boolean: fc.boolean(),
  float: fc.float(),
  double: fc.double(),
  varchar: text,
  blob: fc.uint8Array({ maxLength: 20 }),
  date: time.map((date) => new Date(date.toISOString().slice(0, 10))),
  timestamp: time,
  timestamptz: time,
  "decimal(12, 2)": fc.integer().map((cents) => cents / 100),
  uuid: fc.uuid(),
}).map(([sql, value]) => ({ sql, value: fc.option(value) }));

const nested = (sql, value) => ({ sql, value: fc.option(value) });
const { type } = fc.letrec((tie) => ({
  type: fc.oneof(
    { maxDepth: 3 },
    fc.constantFrom(...SCALARS),
    tie("type").map(({ sql, value }) => nested(`${sql}[]`, fc.array(value, { maxLength: 5 }))),
    tie("type").map(({ sql, value }) => nested(`map(varchar, ${sql})`, fc.map(text, value, { maxKeys: 3 }))),
    fc
      .tuple(tie("type"), tie("type"))
      .map(([a, b]) =>
        nested(`struct(a ${a.sql}, b ${b.sql})`, fc.record({ a: a.value, b: b.value }, { noNullPrototype: true })),
      ),
  ),
}));

it.each(chooseSeeds("1-2"))("returns the values of an array and of an RDD, with seed %i", async (seed) => {
  const types = [...SCALARS, ...(await fc.sample(type, { seed, numRuns: 12 }))];
  const byName = (part) => Object.fromEntries(types.map((each, at) => [`c${at}`, each[part]]));
  const distinct = await fc.sample(fc.record(byName("value"), { noNullPrototype: true }), { seed, numRuns: 101 });
  // They fill several vectors, and the last one in part.
  const rows = Array.from({ length: 2100 }, (_, at) => distinct[at % distinct.length]);
  for (const source of [rows, vc.parallelize(rows, 2)])
    expect(await session.createDataFrame(source, byName("sql")).collect({ bigints: true })).toEqual(rows);
});

it("keeps the numbers of a BIGINT around its two halves", async () => {
  const numbers = [1, 2 ** 31, 2 ** 32 - 1, 2 ** 32, 2 ** 32 + 1, 2 ** 53 - 1].flatMap((n) => [n, -n]);
  const rows = numbers.map((n) => ({ n }));
  expect(await session.createDataFrame(rows, { n: "bigint" }).collect()).toEqual(rows);
});

it.each([
  ["varchar", [null]],
  ["date", [new Date(0), new Date(1)]],
])("refuses a map whose keys of type %s are %j", async (key, keys) => {
  const frame = session.createDataFrame([{ m: new Map(keys.map((each) => [each, 1])) }], { m: `map(${key}, int)` });
  expect((await errorOf(frame.collect())).code).toBe("INVALID_DATA");
});

it("parses the text of a type before the query, also if that does not read it", async () => {
  const times = (at) => session.createDataFrame([{ id: 1, at }], { id: "int", at: "time" });
  expect(await session.sql`select id from ${times("10:00")} where "at" = time '10:00:00'`.collect()).toEqual([
    { id: 1 },
  ]);
  expect((await errorOf(times("noon").select("id").collect())).message).toContain("noon");
});

it("tells the keys of a map apart as DuckDB does", async () => {
  const count = (type: string, ...keys: unknown[]) =>
    session.createDataFrame([{ a: new Map(keys.map((key) => [key, 1])) }], { a: `map(${type}, integer)` }).count();
  expect(await count("blob", Buffer.from("\\x00"), Buffer.from([0]))).toBe(1);
  await expect(count("float", 0.1, 0.10000000001)).rejects.toMatchObject({ code: "INVALID_DATA" });
});
