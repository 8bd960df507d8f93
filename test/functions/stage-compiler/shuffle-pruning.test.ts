/** Shuffles that carry only the fields which a job reads, on real executors. The fuzzer covers the analysis. */

import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { type RDD, VolleyContext } from "volley";
import { z } from "zod";

const directory = mkdtempSync(join(tmpdir(), "volley-pruning-"));
const path = join(directory, "orders.json");
const ORDERS = Array.from({ length: 2000 }, (_, id) => ({
  id,
  shop: id % 4,
  total: id % 10,
  note: `note ${id} `.repeat(9),
  place: { city: `c${id % 3}`, zip: id },
}));
const SHOPS = [0, 1, 2, 3].map((id) => [id, { name: `s${id}`, floor: id * 10 }] as const);
const TOTAL = 9000;
const LETTERS = ORDERS.reduce((sum, { note }) => sum + note.length, 0);

let vc: VolleyContext;
beforeAll(async () => {
  writeFileSync(path, ORDERS.map((order) => JSON.stringify(order)).join("\n"));
  vc = await VolleyContext.create({ master: "local[2]", logLevel: "silent" });
});
afterAll(async () => {
  await vc.stop();
  rmSync(directory, { recursive: true });
});

type Order = (typeof ORDERS)[number];
type Joined = ReturnType<typeof joinedFrom>;

const joinedFrom = (orders: RDD<Order>) =>
  orders.map((order) => [order.shop, order] as const).join(vc.parallelize(SHOPS));
const totalOf = (joined: Joined) => joined.map(([, [order]]) => order.total).sum();
const lettersOf = (joined: Joined) => joined.map(([, [order]]) => order.note.length).sum();

/** Returns the result of an action, and the bytes that it has shuffled. */
async function measured(action: () => Promise<unknown>) {
  const before = vc.summary().shuffleBytesWritten;
  const result = await action();
  return { result, bytes: vc.summary().shuffleBytesWritten - before };
}

it("writes only the fields that are read, and writes the shuffle once more for an action that needs others", async () => {
  const joined = joinedFrom(vc.jsonFile<Order>(path));
  const first = await measured(() => totalOf(joined));
  expect(await measured(() => totalOf(joined))).toEqual({ result: TOTAL, bytes: 0 });
  const second = await measured(() => lettersOf(joined));
  expect([first.result, second.result]).toEqual([TOTAL, LETTERS]);
  expect(first.bytes).toBeLessThan(second.bytes / 5);
  const zips = await measured(() => joined.map(([, [order]]) => order.place.zip).max());
  expect(zips).toEqual({ result: 1999, bytes: 0 });
});

it("shows the fields in explain", async () => {
  const cities = joinedFrom(vc.jsonFile<Order>(path)).map(([, [order, shop]]) => `${order.place.city} ${shop.name}`);
  const plan = await cities.explain();
  expect(plan).toContain("The shuffle has only [*, { place: { city } }] of each row.");
  expect(plan).toContain("The shuffle has only [*, { name }] of each row.");
});

it("gives concurrent actions their own fields", async () => {
  const joined = joinedFrom(vc.jsonFile<Order>(path));
  const floors = () => joined.map(([, [, shop]]) => shop.floor).sum();
  expect(await Promise.all([totalOf(joined), lettersOf(joined), floors()])).toEqual([TOTAL, LETTERS, 30_000]);
});

it("lets an iterator continue over a shuffle that another action has written again", async () => {
  const spread = vc.jsonFile<Order>(path).repartition(5);
  const ids: number[] = [];
  for await (const id of spread.map((order) => order.id).toLocalIterator()) {
    if (ids.push(id) === 1) expect(await spread.map((order) => order.note.length).sum()).toBe(LETTERS);
  }
  expect(ids.sort((a, b) => a - b)).toEqual(ORDERS.map(({ id }) => id));
});

it("writes the fields of the whole action for the job that samples a sort", async () => {
  const sorted = joinedFrom(vc.jsonFile<Order>(path))
    .sortBy(([, [order]]) => -order.id, { numPartitions: 2 })
    .map(([, [order]]) => order.total);
  const { result, bytes } = await measured(() => sorted.collect());
  expect(result).toEqual(ORDERS.map(({ total }) => total).reverse());
  expect(bytes).toBeLessThan(LETTERS);
});

it("caches and checkpoints whole rows", async () => {
  const cached = joinedFrom(vc.jsonFile<Order>(path)).cache();
  const checkpointed = joinedFrom(vc.jsonFile<Order>(path));
  checkpointed.localCheckpoint();
  for (const joined of [cached, checkpointed]) {
    expect(await totalOf(joined)).toBe(TOTAL);
    expect(await measured(() => lettersOf(joined))).toEqual({ result: LETTERS, bytes: 0 });
  }
});

it("does not repeat side effects, the clock or bad records", async () => {
  const log = join(directory, "calls");
  const logged = <T>(order: T) => {
    appendFileSync(log, ".");
    return order;
  };
  const schema = z.object({
    id: z.number(),
    shop: z.number(),
    total: z.number(),
    note: z.string(),
    place: z.object({ city: z.string(), zip: z.number() }),
  });
  const sources: RDD<Order>[] = [
    vc.jsonFile<Order>(path).map(logged),
    vc.jsonFile(path, { schema: schema.transform(logged) }),
    vc.jsonFile<Order>(path).map((order) => ({ ...order, loadedAt: new Date() })),
    vc.jsonFile(path, { schema, badRecords: vc.collectionAccumulator() }),
  ];
  for (const joined of sources.map(joinedFrom)) {
    expect(await totalOf(joined)).toBe(TOTAL);
    expect(await measured(() => lettersOf(joined))).toEqual({ result: LETTERS, bytes: 0 });
  }
  expect(readFileSync(log, "utf8")).toHaveLength(2 * ORDERS.length);
});

it("keeps the instances of classes whole, because a getter may read any field", async () => {
  class Line {
    price: number;
    quantity: number;
    constructor(id: number) {
      this.price = id;
      this.quantity = 2;
    }
    get total() {
      return this.price * this.quantity;
    }
  }
  const lines = vc.parallelize([1, 2, 3].map((id) => new Line(id))).repartition(2);
  expect(await lines.map((line) => line.total).sum()).toBe(12);
});

it("fails, instead of mixing two versions, if the file has changed before the shuffle is written again", async () => {
  const changing = join(directory, "changing.json");
  writeFileSync(changing, readFileSync(path));
  const joined = joinedFrom(vc.jsonFile<Order>(changing));
  await totalOf(joined);
  writeFileSync(changing, JSON.stringify(ORDERS[0]));
  await expect(lettersOf(joined)).rejects.toThrow(/has changed since it was listed.*read again.*call cache\(\)/s);
});

it.each([
  ["jsonFile", (log) => vc.jsonFile<Order>(log)],
  ["textFile", (log) => vc.textFile(log).map((line) => JSON.parse(line))],
])("reads the listed lines again after the log of %s has grown, unless they have changed too", async (name, read) => {
  const log = join(directory, `${name}.log`);
  const text = `${readFileSync(path, "utf8")}\n`;
  writeFileSync(log, text);
  const [joined, other] = [joinedFrom(read(log)), joinedFrom(read(log))];
  expect((await measured(() => totalOf(joined))).bytes).toBeLessThan(LETTERS / 5);
  await totalOf(other);
  appendFileSync(log, text);
  expect(await lettersOf(joined)).toBe(LETTERS);
  writeFileSync(log, text.replace("note 0", "NOTE 0") + text);
  await expect(lettersOf(other)).rejects.toThrow("has changed since it was listed");
});

it("keeps whole rows before a save replaces the input", async () => {
  const table = join(directory, "replaced");
  await vc.parallelize(ORDERS, 2).saveAsJsonFile(table);
  const joined = joinedFrom(vc.jsonFile<Order>(table));
  await joined.map(([, [order]]) => ({ total: order.total })).saveAsJsonFile(table, { mode: "overwrite" });
  expect(await lettersOf(joined)).toBe(LETTERS);
});

it("keeps the shuffle for a count, and after explain", async () => {
  const moved = join(directory, "moved.json");
  writeFileSync(moved, readFileSync(path));
  const joined = joinedFrom(vc.jsonFile<Order>(moved));
  expect(await joined.explain()).not.toContain("The shuffle has only");
  expect((await measured(() => totalOf(joined))).bytes).toBeLessThan(LETTERS / 5);
  expect(await joined.explain()).not.toContain("The shuffle has only");
  rmSync(moved);
  expect([await joined.count(), await totalOf(joined)]).toEqual([ORDERS.length, TOTAL]);
});

it("says that the record of a failure lacks fields", async () => {
  const failing = joinedFrom(vc.jsonFile<Order>(path)).map(([, [order]]) => "-".repeat(order.total - 1));
  await expect(failing.count()).rejects.toThrow("The record lacks the values that the job does not read");
});

it("reads the answer of a web server once, because the next one may differ", async () => {
  let price = 1;
  const server = createServer((_, response) => response.end(JSON.stringify({ shop: 1, price, tax: price })));
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/prices.jsonl`;
  type Price = { shop: number; price: number; tax: number };
  try {
    for (const rows of [vc.jsonFile<Price>(url), vc.textFile(url).map((line): Price => JSON.parse(line))]) {
      price = 1;
      const groups = rows.groupBy((row) => row.shop);
      expect(await groups.map(([, group]) => group[0]?.price).collect()).toEqual([1]);
      price = 2;
      expect(await groups.map(([, group]) => group[0]?.tax).collect()).toEqual([1]);
    }
  } finally {
    server.close().closeAllConnections();
  }
});
