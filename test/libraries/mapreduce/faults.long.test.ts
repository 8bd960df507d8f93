import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { mapReduce } from "volley/mapreduce";
import { liveHeapBytes } from "../../kit/live-bytes.ts";
import { startCluster } from "../../kit/local-cluster.js";
import { CallCounter } from "../../kit/marker-files.ts";

const directory = mkdtempSync(join(tmpdir(), "volley-mapreduce-"));
afterAll(() => rmSync(directory, { recursive: true }));

it("counts a map task once if it runs again after its executor was killed", { timeout: 120_000 }, async () => {
  const vc = await startCluster({ logLevel: "silent" }, 1);
  const marker = join(directory, "killed");
  const mapperCalls = new CallCounter();
  const job = mapReduce({
    mapper(key: number, value: number) {
      mapperCalls.add();
      return [[key % 10, value]];
    },
    reducer(key, values) {
      if (!existsSync(marker)) {
        writeFileSync(marker, "");
        process.kill(process.pid, "SIGKILL");
      }
      return [[key, [...values].length]];
    },
    numReduceTasks: 2,
  });
  const { rows, counters } = await job.collect(vc.range(0, 1000, 1, 4).map((n) => [n, 1]));
  expect(mapperCalls.value).toBe(2000);
  expect(rows.map(([, count]) => count)).toEqual(new Array(10).fill(100));
  expect(counters.task).toMatchObject({ MAP_INPUT_RECORDS: 1000, REDUCE_INPUT_RECORDS: 1000, REDUCE_INPUT_GROUPS: 10 });
});

it("reduces one key with 600 MB of values on an executor with 256 MiB", { timeout: 300_000 }, async () => {
  const vc = await startCluster({}, 1);
  const job = mapReduce({
    mapper: (n: number) => [["key", String(n).padEnd(2000, "x")]],
    reducer(key, values) {
      let [characters, peakBytes] = [0, 0];
      for (const value of values) {
        characters += value.length;
        if (characters % 2e7 === 0) peakBytes = Math.max(peakBytes, liveHeapBytes());
      }
      return [[key, { characters, peakBytes }]];
    },
  });
  const { rows } = await job.collect(vc.range(0, 300_000, 1, 4).map((n) => [n, null]));
  expect(rows[0]?.[1].characters).toBe(600e6);
  expect(rows[0]?.[1].peakBytes).toBeLessThan(256 << 20);
});
