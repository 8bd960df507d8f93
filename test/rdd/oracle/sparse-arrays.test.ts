/** An array that is indexed by large ids costs as much as its entries, wherever it goes. A walk by length would time out. */

import * as fc from "fast-check";
import { afterAll, expect, it } from "vitest";
import { VolleyContext } from "volley";

const vc = await VolleyContext.create({ master: "local[2]", logLevel: "silent", warnings: "strict" });
afterAll(() => vc.stop());

type Table = unknown[];
const entry = fc.oneof(fc.integer(), fc.string(), fc.record({ name: fc.string() }, { noNullPrototype: true }));
const id = fc.oneof(fc.nat(10), fc.nat(50_000_000), fc.nat(2 ** 32 - 2));
const drawn = await fc.sample(fc.array(fc.tuple(id, entry), { maxLength: 5 }), { seed: 1, numRuns: 8 });
const tables = drawn.map(
  (entries, at): Table => Object.assign([], Object.fromEntries([...entries, [2 ** (25 + at) - 2, at]])),
);
const describeTable = (table: Table) => JSON.stringify([table.length, Object.entries(table)]);
const rows = () => vc.parallelize(tables.map((table, key): [number, { table: Table }] => [key, { table }]));
const tableOf = ([, { table }]: [unknown, { table: Table }]) => table;

const ROUTES: Record<string, () => Promise<Table[]>> = {
  "a captured variable": () =>
    vc
      .range(tables.length)
      .map((at) => tables[at] as Table)
      .collect(),
  "a broadcast": () => {
    const shared = vc.broadcast(tables);
    return vc
      .range(tables.length)
      .map((at) => shared.value[at] as Table)
      .collect();
  },
  "the result of vc.setup": async () => {
    const made = await vc.setup(() => ({ tables }));
    return vc
      .range(tables.length)
      .map((at) => made.tables[at] as Table)
      .collect();
  },
  "whole rows": () => vc.parallelize(tables).collect(),
  "a cache": () => rows().cache().map(tableOf).collect(),
  "a grouping": () =>
    rows()
      .groupByKey()
      .flatMap(([, group]) => group.map(({ table }) => table))
      .collect(),
  "a reducer that modifies its value": () =>
    rows()
      .union(rows())
      .reduceByKey((a, b) => Object.assign(a, b))
      .map(tableOf)
      .collect(),
  "a zero value": async () => {
    const folded = rows().aggregateByKey(
      { tables, at: 0 },
      (zero, { table }) => ({ ...zero, at: table.length }),
      (a) => a,
    );
    return folded.map(([key, { tables }]) => tables[key] as Table).collect();
  },
  "the copies of a join, beside a captured table": () =>
    vc
      .parallelize(tables.flatMap((_, key) => [0, 1].map((copy): [number, number] => [key, copy])))
      .join(rows())
      .map(([key, [copy, row]]) => Object.assign(row, { copy, length: tables[key]?.length }))
      .filter(({ copy }) => copy === 0)
      .map(({ table }) => table)
      .collect(),
  "keys that are hashed": () =>
    vc
      .parallelize([...tables, ...tables])
      .distinct()
      .collect(),
  "keys that are sorted": () =>
    vc
      .parallelize([...tables, ...tables])
      .sortBy((table) => table)
      .distinct()
      .collect(),
  "an asynchronous operator": () =>
    rows()
      .mapAsync(async (row) => tableOf(row))
      .collect(),
  "foreach and an accumulator": async () => {
    const seen = vc.collectionAccumulator<Table>();
    await rows().foreach((row) => seen.add(tableOf(row)));
    return [...seen.value];
  },
};

it.each(Object.keys(ROUTES))("passes through %s", async (name) => {
  const found = await ROUTES[name]?.();
  expect(found?.map(describeTable).sort()).toEqual(tables.map(describeTable).sort());
});

it.each<[string, (table: Table) => unknown]>([
  ["adds", (table) => Object.assign(table, { 1234567: "new" })],
  ["replaces", (table) => Object.assign(table, { [table.length - 1]: "new" })],
  ["moves", (table) => Object.assign(table, { [table.length - 2]: table.pop(), length: table.length + 1 })],
])("warns of a task that %s an entry", async (_, change) => {
  const table = Object.assign([], { 7: "Ada", 2130706433: "Bo" });
  const job = vc.range(1).foreach(() => void change(table));
  await expect(job).rejects.toMatchObject({ details: { warning: "CAPTURE_MODIFIED" } });
});
