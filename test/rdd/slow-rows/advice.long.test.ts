/** Slow rows that no slot can steal cause a warning while their stage runs. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { gzipSync } from "node:zlib";
import { expect, it } from "vitest";
import { type RDD, VolleyContext } from "volley";
import { mapReduce } from "volley/mapreduce";
import { fileSource, memorySink, readStream } from "volley/streaming";
import { warningsOf, warningWith } from "../../kit/warnings.ts";
import { block, newDirectory, upTo } from "./call-log.ts";

const withMethods = (vc: VolleyContext) => vc.parallelize([150]).flatMap((rows) => upTo(rows).map((id) => () => id));

it.each<[string, (vc: VolleyContext) => RDD<unknown>, string[]]>([
  ["the rows that flatMap makes of one", (vc) => withMethods(vc).map(() => block(90)), ["If flatMap at"]],
  ["busy calls", (vc) => withMethods(vc).mapAsync(async () => block(90)), ["repartition(12)"]],
  ["calls that wait", (vc) => withMethods(vc).mapAsync(() => delay(160), { concurrency: 2 }), []],
])("gives the right advice for %s", async (_, rows, expected) => {
  await using vc = await VolleyContext.create({ master: "local[4]", logLevel: "silent" });
  const warnings = warningsOf(vc);
  await rows(vc).count();
  expect(warnings).toEqual(expected.map((text) => expect.stringContaining(text)));
});

const slowLines = (vc: VolleyContext) => {
  const path = join(newDirectory(), "lines.txt");
  writeFileSync(path, "line\n".repeat(240));
  return vc.textFile(path, 1);
};
function* eachSlowly<T>(rows: Iterable<T>): Generator<T> {
  for (const row of rows) {
    block(50);
    yield row;
  }
}

it.each<[string, (vc: VolleyContext) => Promise<unknown>, RegExp]>([
  ["a file", (vc) => slowLines(vc).mapPartitions(eachSlowly).count(), /minPartitions: 12 to textFile.*loses the order/],
  [
    "coalesce(1)",
    (vc) =>
      slowLines(vc)
        .map(() => block(50))
        .coalesce(1)
        .count(),
    /singleFile.*toLocalIterator/,
  ],
  [
    "foreach after a sort",
    (vc) =>
      vc
        .range(0, 240)
        .sortBy((n) => n)
        .foreach(() => block(50)),
    /pass \{ concurrency: /,
  ],
  [
    "foreachAsync after a sort",
    (vc) =>
      vc
        .range(0, 240)
        .sortBy((n) => n)
        .foreachAsync(() => delay(50)),
    /pass \{ concurrency: 8/,
  ],
  [
    "a reducer",
    (vc) => {
      const job = mapReduce({
        mapper: (key: number, value: number) => [[key, value]] as [number, number][],
        reducer: (key: number) => [[key, Array.from(eachSlowly([1])).length]] as [number, number][],
        numReduceTasks: 1,
      });
      return job.transform(vc.range(0, 240).map((n): [number, number] => [n, n])).count();
    },
    /numReduceTasks to 12/,
  ],
  [
    "a stream",
    async (vc) => {
      const directory = newDirectory();
      writeFileSync(join(directory, "1.gz"), gzipSync("line\n".repeat(240)));
      const lengths = readStream(vc, fileSource(directory)).map(() => block(50) ?? 0);
      await (await lengths.writeStream({ sink: memorySink(), trigger: { availableNow: true } })).awaitTermination();
    },
    /map at advice\S+:\d+\. Add \.transform\(/,
  ],
])("names the remedy of %s", async (_, run, expected) => {
  await using vc = await VolleyContext.create({ master: "local[4]", logLevel: "silent" });
  const warnings = warningsOf(vc);
  await run(vc);
  expect(warnings).toEqual([warningWith("TOO_FEW_PARTITIONS", expected)]);
});
