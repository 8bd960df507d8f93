/** One short job for each library, from the bundles and on a real executor. The slow tier has the details. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { startReplica } from "volley/consensus";
import { Graph } from "volley/graph";
import { mapReduce } from "volley/mapreduce";
import { linearRegression } from "volley/ml";
import { SqlSession, sum } from "volley/sql";
import { memorySink, memorySource, readStream } from "volley/streaming";
import { sharedContext } from "volley/testing";
import { freePort } from "../kit/free-port.ts";
import { allRows } from "../streaming/kit.ts";

const shared = sharedContext({ beforeAll, afterAll });
const directory = mkdtempSync(join(tmpdir(), "volley-first-jobs-"));
afterAll(() => rmSync(directory, { recursive: true }));

const ORDERS = [
  { country: "FR", total: 12.5 },
  { country: "DE", total: 40 },
  { country: "FR", total: 30 },
];
const TOTALS = [
  ["DE", 40],
  ["FR", 42.5],
];
const csv = join(directory, "orders.csv");
writeFileSync(csv, `country,total\n${ORDERS.map(({ country, total }) => `${country},${total}\n`).join("")}`);

it("an RDD is cached, shuffled and sorted", async () => {
  const pairs = shared.vc
    .parallelize(ORDERS, 2)
    .map(({ country, total }) => [country, total])
    .cache();
  expect(await pairs.count()).toBe(3);
  expect(
    await pairs
      .reduceByKey((a, b) => a + b)
      .sortByKey()
      .collect(),
  ).toEqual(TOTALS);
});

it("rows are saved as Parquet and read again", async () => {
  await shared.vc.parallelize(ORDERS, 2).saveAsParquetFile(join(directory, "orders"));
  expect(await shared.vc.parquetFile(join(directory, "orders")).collect()).toEqual(ORDERS);
});

it("a DataFrame totals a CSV file", async () => {
  const session = await SqlSession.create(shared.vc);
  const totals = session.read
    .csv(csv)
    .groupBy("country")
    .agg((c) => ({ total: sum(c.total) }));
  expect((await totals.orderBy("country").collect()).map(Object.values)).toEqual(TOTALS);
});

it("a stream passes each row on once", async () => {
  const source = memorySource();
  const sink = memorySink();
  const stream = readStream(shared.vc, source).map(({ total }) => 2 * total);
  const query = await stream.writeStream({ sink, checkpointLocation: join(directory, "checkpoint") });
  source.addData(ORDERS);
  await query.processAllAvailable();
  await query.stop();
  expect(allRows(sink).toSorted()).toEqual([25, 60, 80]);
});

it("MapReduce totals by key", async () => {
  const job = mapReduce({
    mapper: (_, { country, total }) => [[country, total]],
    reducer: (country, totals) => [[country, [...totals].reduce((a, b) => a + b)]],
  });
  expect((await job.collect(shared.vc.parallelize([...ORDERS.entries()], 2))).rows.sort()).toEqual(TOTALS);
});

it("a graph has its components", async () => {
  const edges = shared.vc.parallelize(
    [
      { srcId: 1, dstId: 2, attr: 0 },
      { srcId: 4, dstId: 3, attr: 0 },
    ],
    2,
  );
  const { vertices } = await Graph.from(shared.vc.parallelize([], 1), edges, 0).connectedComponents();
  expect((await vertices.collect()).sort().join(" ")).toBe("1,1 2,1 3,3 4,3");
});

it("a regression finds a line", async () => {
  const points = shared.vc.range(0, 20).map((x) => ({ features: [x], label: 3 * x + 1 }));
  const model = await linearRegression().fit(points);
  expect(model.toFunction()({ features: [100] }).prediction).toBeCloseTo(301);
});

it("a replica applies commands", async () => {
  const replica = await startReplica({
    id: "a",
    peers: { a: `http://127.0.0.1:${await freePort()}` },
    dir: join(directory, "replica"),
    secret: "shared by the replicas",
    stateMachine: { initial: () => [], apply: (state, command) => ({ state, result: state.push(command) }) },
  });
  const lengths = [await replica.propose("x"), await replica.propose("y")];
  await replica.close();
  expect(lengths).toEqual([1, 2]);
});
