/** Which partitions `durable` keeps when files change. durable-model.test.ts checks the rows of many more histories. */

import { once } from "node:events";
import {
  globSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { DuckDBInstance } from "@duckdb/node-api";
import { afterAll, describe, expect, it, onTestFinished } from "vitest";
import { Accumulator, type RDD, TaskContext, VolleyContext } from "volley";
import { z } from "zod";
import { field, TestTable } from "../data/iceberg/kit.ts";
import { temporaryDirectory } from "../kit/marker-files.ts";
import { warningsOf, warningWith } from "../kit/warnings.ts";
import { CallLog } from "./durable-kit.ts";

const vc = await VolleyContext.create({ master: "local[2]", defaultParallelism: 2, seed: 7 });
afterAll(() => vc.stop());

function setUp() {
  const root = temporaryDirectory();
  const [input, path, calls] = [join(root, "in"), join(root, "kept"), new CallLog(join(root, "calls"))];
  mkdirSync(input);
  const noted = (row: unknown) => {
    calls.add(typeof row === "object" ? String(Object.values(row!)[0]) : String(row));
    return row;
  };
  return {
    input,
    path,
    warnings: warningsOf(vc),
    write(nameToText: Record<string, string>) {
      for (const [name, text] of Object.entries(nameToText)) writeFileSync(join(input, name), text);
    },
    /** Compares the stored rows with fresh ones, and returns the first field of those that were computed. */
    async computed(read: () => RDD<unknown> | Promise<RDD<unknown>>, revision?: string) {
      const stored = await (await read()).map(noted).durable(path, { revision });
      expect(await stored.collect()).toEqual(await (await read()).collect());
      return calls.take();
    },
  };
}

describe("a rerun", () => {
  it.each([
    ["jsonFile", "saveAsJsonFile"],
    ["csvFile", "saveAsCsvFile"],
    ["parquetFile", "saveAsParquetFile"],
    ["arrowFile", "saveAsArrowFile"],
    ["objectFile", "saveAsObjectFile"],
  ] as const)("of %s computes only a new day, also the second one", async (method, save) => {
    const { input, computed } = setUp();
    const read = () => vc[method as "jsonFile"](`${input}/*`);
    for (const day of ["b", "d", "a"]) {
      await vc.parallelize([{ day }], 1)[save as "saveAsJsonFile"](join(input, day));
      expect(await computed(read)).toEqual([day]);
    }
    rmSync(join(input, "a"), { recursive: true });
    expect(await computed(read)).toEqual([]);
  });

  it("does not miss a field that only the kept files have", async () => {
    const { input, path, write, warnings } = setUp();
    const schema = z.object({ id: z.number().optional() });
    for (const [name, line] of Object.entries({ a: '{"id":1}', b: '{"heartbeat":true}' })) {
      write({ [name]: line });
      await vc.jsonFile(input, { schema }).durable(path, { revision: "1" });
    }
    expect(warnings).toEqual([]);
  });

  it("computes only the new files of a Delta table", async () => {
    const { input, computed } = setUp();
    for (const day of ["a", "b", "c"]) {
      await vc.parallelize([{ day, n: 1 }], 1).saveAsDeltaTable(input, { mode: "append", partitionBy: ["day"] });
      expect(await computed(() => vc.deltaTable(input, { columns: ["day"] }))).toEqual([day]);
    }
  });

  it("computes a table's file again if it has new deletes, and all files if the columns change", async () => {
    const { input, computed } = setUp();
    const duckdb = await DuckDBInstance.create(":memory:");
    onTestFinished(() => duckdb.closeSync());
    const table = new TestTable(input, await duckdb.connect());
    const rerun = async (...fields: object[]) => {
      const metadata = await table.metadata([[field(1, "n", "long"), ...fields]]);
      return computed(() => vc.icebergTable(metadata));
    };
    const first = await table.parquet("select range n from range(3)", "n: 1");
    await table.commit(first);
    expect(await rerun()).toEqual(["0", "1", "2"]);
    await table.commit(await table.parquet("select 7::bigint n", "n: 1"));
    expect(await rerun()).toEqual(["7"]);
    await table.commit(table.deletionVector(first, [1]));
    expect(await rerun()).toEqual(["0", "2"]);
    expect(await rerun(field(2, "added", "string"))).toEqual(["0", "2", "7"]);
  });

  it("keeps the partitions of durable RDDs and of unions, by the place of their reader", async () => {
    const { input, path, write, computed } = setUp();
    write({ a: "a", b: "b" });
    const stored = () => vc.textFile(input, 1).durable(`${path}-first`);
    const read = async () => (await stored()).union(vc.textFile(join(input, "a"), 1).map((line) => `${line}!`));
    expect(await computed(read)).toEqual(["a", "a!", "b"]);
    write({ c: "c" });
    expect(await computed(read)).toEqual(["c"]);
  });

  it("packs small files, and computes those again that no longer follow each other", async () => {
    const { input, path, write, computed, warnings } = setUp();
    const read = () => vc.jsonFile(input);
    write(Object.fromEntries([1, 2, 4, 5, 6, 7].map((n) => [`${n}.json`, `${n}\n`])));
    await computed(read);
    write({ "3.json": "3\n" });
    expect(await computed(read)).toEqual(["1", "2", "3", "4"]);
    expect(warnings).toEqual([
      warningWith("RESULTS_REUSED", /1 of 3 .*1\.json shared a partition .*2 more.*3\.json is new/),
    ]);
    // Kept rows are not copied.
    expect(globSync("*/part-*", { cwd: path })).toHaveLength(2 + 2);
  });

  it("computes all files again if another one gives the order of the columns, or the format of a number", async () => {
    const { input, write, computed, warnings } = setUp();
    write({ "b.csv": "id;price\nb;1\n", "c.csv": "id;price\nc;2\n" });
    await computed(() => vc.csvFile(input));
    write({ "a.csv": "price;id\n3;a\n" });
    expect(await computed(() => vc.csvFile(input))).toEqual(["1", "2", "3"]);
    expect(warnings.at(-1)).toEqual(
      warningWith("RESULTS_NOT_REUSED", "b.csv is now read with other columns or formats"),
    );
    const typed = () => vc.csvFile(input, { schema: z.object({ id: z.string(), price: z.number() }) });
    await computed(typed);
    write({ "d.csv": "id;price\nd;1,5\n" });
    expect(await computed(typed)).toEqual(["a", "b", "c", "d"]);
  });

  it("does not scan kept files, and splits the rest of a partly kept one at its stored boundaries", async () => {
    const { input, path, write, computed } = setUp();
    const ids = Array.from({ length: 40 }, (_, id) => String(10 + id));
    write({ "a.csv": `id,note\n${ids.map((id) => `${id},"x\n${id},y"\n`).join("")}` });
    await computed(() => vc.csvFile(input, { minPartitions: 4 }));
    const [directory] = readdirSync(path);
    for (const name of ["part-00001", "part-00002", "_SUCCESS"]) rmSync(join(path, directory!, name));
    write({ "b.csv": "id,note\n99,z\n" });
    const stages: string[] = [];
    const listener = { onStageSubmitted: ({ name }: { name: string }) => void stages.push(name) };
    vc.addListener(listener);
    onTestFinished(() => vc.removeListener(listener));
    const scansOf = async (rows: RDD<unknown>) => {
      stages.length = 0;
      await rows.count();
      return stages.filter((name) => name.includes("scanCsvQuotes")).length;
    };
    expect(await scansOf(vc.csvFile(input, { minPartitions: 3 }))).toBe(1);
    stages.length = 0;
    const again = await computed(() => vc.csvFile(input, { minPartitions: 3 }));
    expect(again).toEqual([...ids.slice(10, 30), "99"]);
    // The one scan is that of the fresh read.
    expect(stages.filter((name) => name.includes("scanCsvQuotes"))).toHaveLength(1);
  });

  it("computes the kept rows again that have been removed, and a file that is listed twice", async () => {
    const { input, path, write, computed } = setUp();
    const read = () => vc.textFile(input, 1);
    write({ a: "a" });
    await computed(read);
    const [first] = readdirSync(path);
    write({ b: "b" });
    await computed(read);
    rmSync(join(path, first!), { recursive: true });
    expect([await computed(read), await computed(read)]).toEqual([["a"], []]);
    expect(await computed(() => vc.textFile([input, join(input, "b")], 1))).toEqual(["b"]);
  });

  it("keeps rows whose plan a lifecycle rule has removed, and is not stopped by them", async () => {
    const { input, path, write, computed } = setUp();
    for (const name of ["a", "b"]) {
      write({ [name]: name });
      await computed(() => vc.textFile(input, 1));
    }
    rmSync(globSync(`${path}/*-0/_plan`)[0]!);
    write({ c: "c" });
    expect(await computed(() => vc.textFile(input, 1))).toEqual(["c"]);
    expect(await computed(() => vc.textFile(input, 1).map(String))).toEqual(["a", "b", "c"]);
  });

  it("judges a file by its contents beside a large one, and hashes it only if its stamp differs", async () => {
    const { input, path, write, computed } = setUp();
    write({ a: "a", large: "" });
    truncateSync(join(input, "large"), 2 ** 28 + 1);
    const read = () => vc.textFile(input, 1).mapPartitions(() => ["row"]);
    await computed(read);
    write({ a: "a" });
    utimesSync(join(input, "a"), 1000, 1000);
    expect(await computed(read)).toEqual([]);
    // A run that believes this hash takes the file for a changed one.
    for (const plan of globSync(`${path}/*/_plan`)) {
      const stored = JSON.parse(readFileSync(plan, "utf8"));
      stored.localFiles[0][2] = "believed";
      writeFileSync(plan, JSON.stringify(stored));
    }
    expect(await computed(read)).toEqual(["row"]);
  });

  it.each([
    [undefined, ["2"]],
    ['"same"', []],
  ])("reads a URL with the version %s", async (etag, expected) => {
    const { computed } = setUp();
    let body = "1";
    const headers = { "content-range": "bytes 0-0/1", ...(etag && { etag }) };
    const server = createServer((_, response) => response.writeHead(206, headers).end(body)).listen(0, "127.0.0.1");
    onTestFinished(() => server.close().closeAllConnections());
    await once(server, "listening");
    const read = () => vc.textFile(`http://127.0.0.1:${(server.address() as AddressInfo).port}/price.txt`, 1);
    await computed(read, "v1");
    if (etag === undefined) body = "2";
    expect(await computed(read, "v1")).toEqual(expected);
  });

  const isSlow = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5) === "timed-out";
  it.each<[string, (lines: RDD<string>) => RDD<string>, string[]]>([
    ["mapPartitions", (lines) => lines.mapPartitions((rows) => rows), ["b"]],
    ["glom", (lines) => lines.glom().map((rows) => rows.join()), ["b"]],
    ["mapAsync", (lines) => lines.mapAsync(async (line) => line), ["b"]],
    ["mapPartitionsAsync", (lines) => lines.mapPartitionsAsync(async (rows) => [...rows]), ["b"]],
    ["a cache", (lines) => lines.map(String).cache(), ["b"]],
    ["a slow function", (lines) => lines.filter(isSlow), ["b"]],
    ["mapPartitionsWithIndex", (lines) => lines.mapPartitionsWithIndex((_, rows) => rows), ["a", "b"]],
    ["coalesce", (lines) => lines.coalesce(5), ["a", "b"]],
    ["sample", (lines) => lines.sample(false, 1, 1), ["a", "b"]],
    ["partitionId", (lines) => lines.filter(() => TaskContext.get()!.partitionId >= 0), ["a", "b"]],
    ["Math.random under a seed", (lines) => lines.filter(() => Math.random() < 2), ["a", "b"]],
  ])("after %s", async (_, step, expected) => {
    const { input, write, computed } = setUp();
    const read = () => step(vc.textFile(input, 1));
    write({ a: "a" });
    expect([await computed(read), await computed(read)]).toEqual([["a"], []]);
    write({ b: "b" });
    expect(await computed(read)).toEqual(expected);
  });

  it("knows that another slot has read partitionId for a task", async () => {
    const { input, path, write } = setUp();
    write({ b: `first\n${"b\n".repeat(400)}` });
    const owner = `${path}-owner`;
    const idsOfThief = (line: string) => {
      const task = TaskContext.get()!;
      if (line === "first") writeFileSync(owner, task.scratchDirectory("slot"));
      return isSlow() && readFileSync(owner, "utf8") !== task.scratchDirectory("slot") ? [task.partitionId] : [];
    };
    const run = async () => (await vc.textFile(input, 1).flatMap(idsOfThief).durable(path)).glom().collect();
    expect((await run()).flat()).toContain(0);
    write({ a: "a" });
    expect((await run()).flatMap((ids, index) => ids.filter((id) => id !== index))).toEqual([]);
  });

  it("keeps nothing behind a cache of an earlier action whose functions may have read partitionId", async () => {
    const { input, path, write, warnings } = setUp();
    const run = async () => {
      const ids = vc
        .textFile(input, 1)
        .map(() => TaskContext.get()!.partitionId)
        .cache();
      await ids.count();
      return (await ids.durable(path)).collect();
    };
    write({ b: "b" });
    await run();
    write({ a: "a" });
    expect(await run()).toEqual([0, 1]);
    expect(warnings).toEqual([
      warningWith("RESULTS_NOT_REUSED", /a is new, and the rows of map .* only identical inputs/),
    ]);
  });

  it("finds its rows again for an RDD whose cache it has filled, and keeps files behind a cache of their lines", async () => {
    const { input, path, write, computed } = setUp();
    write({ a: "a" });
    const cached = vc.textFile(input, 1).map(String).cache();
    for (const _ of [1, 2]) await cached.durable(path);
    expect(readdirSync(path)).toHaveLength(1);
    const counted = async () => {
      const lines = vc.textFile(input, 1).cache();
      await lines.count();
      return lines;
    };
    await computed(counted);
    write({ b: "b" });
    expect(await computed(counted)).toEqual(["b"]);
  });

  it("warns if a stated revision keeps the rows of other code for other inputs", async () => {
    const { input, write, computed, warnings } = setUp();
    const edited = () => vc.textFile(input, 1).map(String);
    for (const name of ["a", "b"]) {
      write({ [name]: name });
      await computed(() => vc.textFile(input, 1), "v1");
    }
    expect([await computed(edited, "v1"), warnings]).toEqual([
      [],
      [warningWith("RESULTS_REUSED", "but the revision has not")],
    ]);
    write({ c: "c" });
    expect([await computed(edited, "v1"), warnings.length]).toEqual([["c"], 2]);
  });
});

describe("accumulators", () => {
  class Longest {
    line = "";
  }
  class LongestLine extends Accumulator<string, string> {
    longest = new Longest();
    get isZero() {
      return this.longest.line === "";
    }
    get value() {
      return this.longest instanceof Longest ? this.longest.line : "lost its class";
    }
    add(line: string) {
      if (line.length > this.longest.line.length) this.longest = Object.assign(new Longest(), { line });
    }
    merge(other: this) {
      if (other.value.length > this.value.length) this.longest = other.longest;
    }
    reset() {
      this.longest = new Longest();
    }
    copy() {
      return Object.assign(new LongestLine(), { longest: this.longest }) as this;
    }
  }

  it.each([false, true])("have what reused partitions added, with a shuffle: %s", async (isShuffled) => {
    const { input, path, write } = setUp();
    const run = async () => {
      const [lines, longest] = [vc.longAccumulator("lines"), vc.register(new LongestLine())];
      const rows = vc.textFile(input, 1).map((line) => {
        lines.add(1);
        longest.add(line);
        return line;
      });
      await (isShuffled ? rows.repartition(2) : rows).durable(path);
      return [Number(lines.value), longest.value];
    };
    write({ a: "a\nlong", b: "b" });
    expect([await run(), await run()]).toEqual([
      [3, "long"],
      [3, "long"],
    ]);
    write({ c: "c" });
    rmSync(join(input, "b"));
    expect(await run()).toEqual([3, "long"]);
  });

  it("get no counts of another name or class, and a warning says so", async () => {
    const { input, path, write, warnings } = setUp();
    write({ a: "a" });
    const run = async (count: { add(n: number): void; value: unknown }) => {
      await vc
        .textFile(input)
        .map(() => count.add(1))
        .durable(path, { revision: "v1" });
      return Number(count.value);
    };
    expect([await run(vc.longAccumulator("a")), await run(vc.longAccumulator("a")), warnings]).toEqual([1, 1, []]);
    expect([await run(vc.longAccumulator("b")), await run(vc.doubleAccumulator("a"))]).toEqual([0, 0]);
    expect(warnings).toEqual([
      warningWith("COUNTS_NOT_RESTORED", 'LongAccumulator "b"'),
      warningWith("COUNTS_NOT_RESTORED", 'DoubleAccumulator "a"'),
    ]);
  });
});
