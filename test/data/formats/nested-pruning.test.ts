/** A job that reads a few paths of nested rows gets the answers that whole rows give, from files that DuckDB wrote. */

import { writeFileSync } from "node:fs";
import { DuckDBInstance } from "@duckdb/node-api";
import { describe, expect, it } from "vitest";
import type { RDD } from "volley";
import { z } from "zod";
import { startFixture } from "./kit.ts";

const { vc, newPath } = await startFixture({ master: "local[1]" });

interface Row {
  id: number;
  user: { name: string; address: { city: string | null; zip: number } | null; length: number } | null;
  items: ({ sku: string; price: number; tags: string[] } | null)[] | null;
  grid: { x: number; y: number }[][];
  stock: Map<string, { count: number }>;
}

const parquet = newPath(".parquet");
const duckdb = await (await DuckDBInstance.create()).connect();
await duckdb.run(`copy (select i::int as id,
    if(i % 5 = 0, null, { name: 'n' || i, address: if(i % 3 = 0, null, { city: if(i % 4 = 0, null, 'c'), zip: i::int }), length: 7 }) as user,
    if(i % 7 = 0, null, [if(j = 2, null, { sku: 's' || j, price: j::int, tags: ['t' || k for k in range(j)] }) for j in range(i % 5)]) as items,
    [[{ x: j::int, y: k::int } for k in range(j)] for j in range(i % 3)] as grid,
    map { 'a': { count: i::int } } as stock
  from range(3000) as t(i)) to '${parquet}'`);
duckdb.closeSync();
const delta = newPath();
await vc.parquetFile(parquet).saveAsDeltaTable(delta);
const json = newPath();
await vc
  .parquetFile<Row>(parquet)
  .map(({ stock: _, ...row }) => row)
  .saveAsJsonFile(json);
const schema = z.object({
  id: z.int(),
  user: z
    .object({
      name: z.string(),
      address: z.object({ city: z.string().nullable(), zip: z.int() }).nullable(),
      length: z.int(),
    })
    .nullable(),
  items: z.array(z.object({ sku: z.string(), price: z.number(), tags: z.array(z.string()) }).nullable()).nullish(),
  grid: z.array(z.array(z.object({ x: z.int(), y: z.int() }))),
});
const cached = vc
  .parquetFile<Row>(parquet)
  .map(({ stock: _, ...row }) => row as Row)
  .cache();

const READS: ((row: Row) => unknown)[] = [
  (row) => row.user?.address?.city,
  (row) => [row.user === null, !row.user?.address],
  (row) => row.user?.length,
  (row) => row.items?.length,
  (row) => (row.items ?? []).reduce((sum, item) => sum + (item?.price ?? 100), 0),
  (row) => row.items?.map((item) => item?.tags.length),
  (row) => row.items?.filter((item) => item?.price === 1),
  (row) => row.items?.find((item) => item?.price === 3)?.sku,
  (row) => [row.items?.[1]?.sku, row.items?.at(-1)?.price],
  (row) => row.grid.map((line) => line.map(({ y }) => y)),
  (row) => [row.stock?.size, row.stock?.get("a")?.count],
  (row) => Object.keys(row.user ?? {}),
];

describe.each<[string, () => RDD<Row>]>([
  ["Parquet", () => vc.parquetFile(parquet)],
  ["Delta", () => vc.deltaTable(delta)],
  ["a cache", () => cached],
  ["JSON", () => vc.jsonFile(json)],
  ["JSON with a schema", () => vc.jsonFile(json, { schema, pathColumn: "path" })],
  ["JSON with a refinement", () => vc.jsonFile(json, { schema: schema.refine(({ id }) => id >= 0) })],
])("%s", (_, read) => {
  it.each(READS)("%s", async (f) => {
    expect(await read().map(f).collect()).toEqual((await read().collect()).map(f));
  });
});

describe("flat JSON without a schema", () => {
  const usual = '{"id":1,"name":"a name of some length","ok":true,"__proto__":null,"7":-0}';
  it.each([
    '{"name":"b","id":2,"ok":false,"__proto__":null,"7":1}',
    '{"id":2,"name":"b","ok":false,"__proto__":null,"7":1,"more":1}',
    '{"id":2,"name":"b","ok":false,"__proto__":null,"7":1,"id":3}',
    '{"id":2,"name":"b"}',
    '{"id":2.5e3,"name":"\\u00e9é\\n","ok":{"a":[1]},"__proto__":"x","7":0.1234567890123456}',
    "{}",
    "[1]",
  ])("reads %s among usual lines as JSON.parse does", async (odd) => {
    const first = usual.replace(',"7":-0', "");
    for (const common of [usual, first]) {
      const lines = [common, common, odd, odd.replace(/,"7":[\d.]+/, ""), common, common];
      const path = newPath(".json");
      writeFileSync(path, lines.join("\n"));
      const expected = lines.map((line) => JSON.parse(line));
      const rows = vc.jsonFile<{ id: number }>(path);
      expect((await rows.collect()).map(Object.entries)).toEqual(expected.map(Object.entries));
      expect(await rows.map((row) => row.id).collect()).toEqual(expected.map((row) => row.id));
    }
  });
});

describe.each(["broadcastJoin", "broadcastLeftOuterJoin"])("the large side of %s", (method) => {
  const names = vc.range(0, 3000, 2).map((id) => [id, { name: `n${id}` }]);
  const joined = () =>
    vc
      .jsonFile<Row>(json)
      .keyBy((row) => row.id)
      [method](names);

  it("is read only as far as the job needs it, also through a second join", async () => {
    const cities = joined()
      [method](names)
      .map(([, [[row], other]]) => [row.user?.address?.city, other?.name]);
    const plan = await cities.explain();
    expect(plan).toContain('"address":{"fields":{"city":"all"}}');
    expect(plan).not.toContain('"grid"');
    const expected = (await joined().collect()).map(([, [row, other]]) => [row.user?.address?.city, other?.name]);
    expect(await cities.collect()).toEqual(expected);
  });

  it("is whole for a cache, and for another reader of the same join", async () => {
    const rows = joined();
    const ids = rows.map(([, [row]]) => row.id);
    const both = await ids.zip(rows.map(([, [row]]) => row.grid.length)).collect();
    expect(both.every(([id, length]) => length === id % 3)).toBe(true);
    await rows
      .cache()
      .map(([, [row]]) => row.id)
      .sum();
    expect(Object.keys((await rows.first())[1][0])).toEqual(["id", "user", "items", "grid"]);
  });
});
