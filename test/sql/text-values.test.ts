import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { expr, lit, SqlSession } from "volley/sql";
import { z } from "zod";
import { errorOf, startFixture } from "./fixture.ts";

const { vc, duckDb, directory } = await startFixture();
const session = await SqlSession.create(vc);

it("keeps a quoted empty field as text only in a text column, with either reader", async () => {
  const path = join(directory, "quoted.csv");
  writeFileSync(path, 's,n\n"",1\n,2\nx,""\n');
  const expected = [
    { s: "", n: 1 },
    { s: null, n: 2 },
    { s: "x", n: null },
  ];
  const schema = z.object({ s: z.string().nullable(), n: z.int().nullable() });
  expect(await session.read.csv(path).collect()).toEqual(expected);
  expect(await session.read.csv(path, { schema }).collect()).toEqual(expected);
});

it("infers only ISO dates, unless it is given a format", async () => {
  const path = join(directory, "dates.csv");
  writeFileSync(path, "us,iso,at\n02/01/2026,2026-02-01,02/01/2026 10:00:00\n");
  const day = new Date("2026-02-01");
  expect(await session.read.csv(path).first()).toEqual({ us: "02/01/2026", iso: day, at: "02/01/2026 10:00:00" });
  expect((await session.read.csv(path, { dateFormat: "%m/%d/%Y" }).first())["us"]).toEqual(day);
});

it("writes JSON that the same zod schema reads", async () => {
  const price = z.string().meta({ decimal: { precision: 10, scale: 2 } });
  const schema = z.object({
    items: z.array(z.object({ price })),
    bytes: z.instanceof(Uint8Array),
    at: z.date(),
    map: z.map(z.int(), price),
    record: z.record(z.string(), price),
  });
  const row = {
    items: [{ price: "1.50" }],
    bytes: new Uint8Array([0, 255]),
    at: new Date(1234),
    map: new Map([[1, "2.00"]]),
    record: { a: "0.10" },
  };
  await session.createDataFrame([row], schema).write.json(join(directory, "json"));
  expect(await vc.jsonFile(join(directory, "json"), { schema }).collect()).toEqual([row]);
});

it("infers only ISO dates in JSON, at any depth", async () => {
  const path = join(directory, "dates.json");
  writeFileSync(path, '{"a":"01-02-03","b":{"iso":"2026-02-01","other":["01-02-03"]},"n":1}\n');
  const b = { iso: new Date("2026-02-01"), other: ["01-02-03"] };
  expect(await session.read.json(path).first()).toEqual({ a: "01-02-03", b, n: 1 });
});

it.each([
  ["csv", "bigint", "x\n1\n1.5\n", "1.5"],
  ["csv", "decimal(10,2)", "x\n19.990\n1.5e1\n19.999\n", "19.999"],
  ["json", "decimal(10,2)", '{"x":19.99}\n{"x":1.5e-3}\n', "0.0015"],
  ["csv", "date", "x\n2026-02-01 10:00:00\n", "10:00:00"],
  ["csv", "timestamp", "x\n01-02-03 10:00:00\n", "01-02-03"],
  ["csv", undefined, `x\n${"1\n".repeat(30_000)}19.99\n`, "19.99"],
  ["json", "struct(prices integer[])", '{"x":{"prices":[1,19.99]}}\n', "19.99"],
  ["json", "date", '{"x":"2026-02-01T10:00:00Z"}\n', "10:00:00"],
] as const)("does not round or cut a value of %s to the type %s", async (format, type, text, value) => {
  const path = join(directory, `misread-${type?.slice(0, 4)}.${format}`);
  writeFileSync(path, text);
  const error = await errorOf(
    session.read[format as "json"](path, (type && { schema: { x: type } }) as never).collect(),
  );
  expect([error.code, error.message]).toEqual(["FILE_DAMAGED", expect.stringContaining(value)]);
});

it.each([false, true])(
  "does not round a later file's integer to a DOUBLE, with mergeSchema: %s",
  async (mergeSchema) => {
    const paths = [0, 1, 2].map((index) => join(directory, `wide-${mergeSchema}-${index}.parquet`));
    for (const [index, value] of ["0.5::DOUBLE", "7::BIGINT", "9007199254740993"].entries())
      await duckDb.run(`COPY (SELECT ${value} AS x) TO '${paths[index]}'`);
    expect(await session.read.parquet(paths.slice(0, 2), { mergeSchema }).collect()).toEqual([{ x: 0.5 }, { x: 7 }]);
    await expect(session.read.parquet(paths, { mergeSchema }).collect()).rejects.toThrow("DOUBLE, would round");
  },
);

it("treats the values in expr like those in SQL text", async () => {
  const numbers = session.range(0, 4);
  expect(await numbers.where((c) => expr<boolean>`${c.id} in (${[1, 3, 9]})`).count()).toBe(2);
  expect(await numbers.where((c) => expr<boolean>`${c.id}::varchar not in (${[]})`).count()).toBe(4);
  expect(await numbers.where((c) => expr<boolean>`${null} is null or ${c.id} = ${null}`).count()).toBe(4);
  await expect(numbers.where((c) => expr<boolean>`${c.id} = ${null}`).count()).rejects.toThrow("isNull");
  await expect(numbers.where((c) => expr<boolean>`${c.id} not in (${[1, null]})`).count()).rejects.toThrow("isNull");
  await expect(session.sql`from range(4) t(i) where i not in (${[1, null]})`.count()).rejects.toThrow("isNull");
  expect(() => numbers.where((c) => c.id.eq(lit(null) as never))).toThrow("isNull");
  await expect(numbers.agg((c) => ({ all: expr`list(${c.id} order by ${"id"})` })).collect()).rejects.toThrow(
    "identifier()",
  );
});

it("has one set of rows for a DataFrame that is also used below a repartition", async () => {
  const ids = session.range(0, 50).select(() => ({ id: expr<string>`uuid()::varchar` }));
  expect(await ids.join(ids.repartition(3), "id").count()).toBe(50);
  const some = ids.limit(20);
  expect(await some.repartition(2).join(some.repartition(3, "id"), "id").join(ids, "id").count()).toBe(20);
  expect(await ids.join(ids.repartition(3), "id").explain()).toContain("Join");
});
