/** Changes to real records are enriched by a slow function and applied to a store, by a job and by a stream, on eight slots. */

import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, beforeAll, expect, it } from "vitest";
import { type RDD, VolleyContext } from "volley";
import { SqlSession } from "volley/sql";
import { type DataStream, fileSource, foreachBatch, iterableSource, readStream } from "volley/streaming";
import { block, callLog, newDirectory } from "./call-log.ts";

const SLOTS = 8;
const DATA = join(createRequire(import.meta.url).resolve("vega-datasets"), "../../data");

type Change = { key: string; version: number; price: number };

/** The monthly prices of five stocks in one year. A later month replaces an earlier one. */
const CHANGES: Change[] = readFileSync(join(DATA, "stocks.csv"), "utf8")
  .split("\n")
  .map((line) => line.split(","))
  .filter(([, date]) => date?.endsWith("2008"))
  .map(([key = "", date, price]) => ({ key, version: new Date(`${date} UTC`).getUTCMonth(), price: Number(price) }))
  .sort((a, b) => a.version - b.version);
const LINES = CHANGES.map((change) => JSON.stringify(change)).join("\n");

const loopsStore: Record<string, string> = {};
for (const { key, price } of CHANGES) loopsStore[key] = String(price);

let vc: VolleyContext;
beforeAll(async () => {
  vc = await VolleyContext.create({ master: `local[${SLOTS}]`, warnings: "strict" });
});
afterAll(() => vc.stop());

/** Early versions take longer to write, so that they would overtake later ones. */
function newStore() {
  const directory = newDirectory();
  const apply = ({ key, version, price }: Change) => {
    block(version === 10 ? 150 : 5);
    writeFileSync(join(directory, key), String(price));
  };
  const contents = () =>
    Object.fromEntries(readdirSync(directory).map((key) => [key, readFileSync(join(directory, key), "utf8")]));
  return { apply, contents };
}

/** It stays slow until every slot has called it, however long a loaded machine takes to start them. */
function newEnrichment() {
  const { slow, threads } = callLog();
  const enrich = (row: unknown) => {
    slow(0, threads().length < SLOTS ? 700 : 5);
    return row as Change;
  };
  return { enrich, threads };
}

function unorderedFile(): RDD<unknown> {
  const path = join(newDirectory(), "changes.jsonl.gz");
  writeFileSync(path, gzipSync(LINES.split("\n").reverse().join("\n")));
  return vc.jsonFile(path);
}

const byKeyAndVersion = ({ key, version }: Change) => [key, version];

it("a job applies sorted changes in order, and enriches them in every slot", async () => {
  const { apply, contents } = newStore();
  const { enrich, threads } = newEnrichment();
  await unorderedFile().map(enrich).sortBy(byKeyAndVersion).foreach(apply);
  expect(contents()).toEqual(loopsStore);
  expect(threads()).toHaveLength(SLOTS);
});

it.each<[string, (changes: RDD<Change>) => Promise<RDD<Change>>]>([
  [
    "map, filter and a cache",
    async (changes) =>
      changes
        .sortBy(byKeyAndVersion)
        .map((change) => ({ ...change }))
        .cache()
        .filter(() => true),
  ],
  [
    "a checkpoint",
    async (changes) => {
      const sorted = changes.sortBy(byKeyAndVersion).localCheckpoint();
      await sorted.count();
      return sorted.map((change) => change);
    },
  ],
  [
    "a DataFrame",
    async (changes) => (await SqlSession.create(vc)).createDataFrame(changes).orderBy("key", "version").rdd(),
  ],
  [
    "a cached DataFrame",
    async (changes) => (await SqlSession.create(vc)).createDataFrame(changes).orderBy("key", "version").cache().rdd(),
  ],
])("the order lasts through %s", async (_, sort) => {
  const { apply, contents } = newStore();
  await (await sort(unorderedFile() as RDD<Change>)).foreach(apply);
  expect(contents()).toEqual(loopsStore);
});

function feed(files: Record<string, string>): string {
  const directory = join(newDirectory(), "feed");
  mkdirSync(directory);
  for (const [name, text] of Object.entries(files)) writeFileSync(join(directory, name), text);
  return directory;
}

async function runToEnd<T>(stream: DataStream<T>, write: (batch: RDD<T>) => Promise<unknown>): Promise<void> {
  const query = await stream.writeStream({ sink: foreachBatch(write), trigger: { availableNow: true } });
  await query.awaitTermination();
}

it("a stream applies the same file in order, and enriches it in every slot", async () => {
  const { apply, contents } = newStore();
  const { enrich, threads } = newEnrichment();
  const changes = readStream(vc, fileSource(feed({ "1.jsonl": LINES }), { format: "json" }));
  await runToEnd(changes.map(enrich), (batch) => batch.foreach(apply));
  expect(contents()).toEqual(loopsStore);
  expect(threads()).toHaveLength(SLOTS);
});

it("an iterable's batch stays whole, also through deduplication", async () => {
  const sizes: number[][] = [];
  const changes = readStream(vc, iterableSource(CHANGES)).dropDuplicates(byKeyAndVersion);
  const query = await changes.writeStream({
    sink: foreachBatch(async (batch) => sizes.push((await batch.glom().collect()).map(({ length }) => length))),
  });
  await query.awaitTermination();
  expect(sizes.flat().reduce((a, b) => a + b)).toBe(CHANGES.length);
  expect(sizes.filter(({ length }) => length > 1)).toEqual([]);
});

it("a large batch keeps its partitions, but none of its small files is divided", async () => {
  const text = (name: string, mebibytes: number) => `${name.padEnd(1023)}\n`.repeat(1024 * mebibytes);
  const lines = readStream(vc, fileSource(feed({ a: text("a", 3), b: text("b", 6), c: text("c", 3) })));
  let partitions: string[] = [];
  await runToEnd(
    lines.map((line) => line.trim()),
    async (batch) => {
      partitions = (await batch.glom().collect()).map((names) => [...new Set(names)].join(""));
    },
  );
  const count = (name: string) => partitions.filter((names) => names.includes(name)).length;
  expect([count("a"), count("c")]).toEqual([1, 1]);
  expect(count("b")).toBeGreaterThan(2);
});
