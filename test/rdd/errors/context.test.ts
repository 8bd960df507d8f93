/** Invalid masters and options, and use of a stopped context. */

import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type RDD, VolleyContext } from "volley";
import { PACKAGE_ENTRY } from "../../kit/script-process.ts";
import { checkError, type ExpectedError, errorOf } from "./kit.ts";

const FILE = fileURLToPath(import.meta.url);

const wrong = (value: unknown) => value as never;

describe("create rejects", () => {
  it("a process that is not permitted to spawn child processes", () => {
    const permission = ["--permission", "--experimental-permission"].find((flag) =>
      process.allowedNodeEnvironmentFlags.has(flag),
    ) as string;
    const script = `const { VolleyContext } = await import(${JSON.stringify(PACKAGE_ENTRY)}); await VolleyContext.create();`;
    const args = [permission, "--allow-fs-read=*", "--input-type=module", "--eval", script];
    const { stderr } = spawnSync(process.execPath, args, { encoding: "utf8", env: { PATH: process.env["PATH"] } });
    expect(stderr).toMatch(/VolleyError \[NO_EXECUTORS\]: .*grant permission \(--allow-child-process/);
  });

  const cases: readonly (readonly [string, Record<string, unknown>, ExpectedError])[] = [
    ["an unknown master", { master: "mesos://host" }, { code: "INVALID_OPTION", says: /mesos.*local\[n\]/s }],
    ["a misspelled master", { master: "locl[2]" }, { code: "INVALID_OPTION", says: /did you mean local\[2\]\?/ }],
    ["no slots", { master: "local[0]" }, { code: "INVALID_OPTION", says: /local\[0\]/ }],
    ["a fractional slot count", { master: "local[1.5]" }, { code: "INVALID_OPTION", says: /local\[1.5\]/ }],
    [
      "a cluster without executors",
      { master: "local-cluster[0,1,512]" },
      { code: "INVALID_OPTION", says: /local-cluster\[0,1,512\]/ },
    ],
    [
      "a local-cluster with only two numbers",
      { master: "local-cluster[2,1]" },
      { code: "INVALID_OPTION", says: /local-cluster\[executors,coresEach,memoryMiBEach\]/ },
    ],
    ["external executors without a secret", { master: "external" }, { code: "INVALID_OPTION", says: /needs a secret/ }],
    ["a master that is a number", { master: 4 }, { code: "INVALID_OPTION", says: /master/ }],
    [
      "a misspelled option",
      { defaultParalelism: 3 },
      { code: "INVALID_OPTION", says: /defaultParalelism.*defaultParallelism/s },
    ],
    ["a Spark-style option", { spark: true }, { code: "INVALID_OPTION", says: /"?spark"?/ }],
    ["a parallelism of 0", { defaultParallelism: 0 }, { code: "INVALID_OPTION", says: /defaultParallelism/ }],
    ["a parallelism of 1.5", { defaultParallelism: 1.5 }, { code: "INVALID_OPTION", says: /defaultParallelism/ }],
    ["a string instead of a number", { maxResultSizeMiB: "1g" }, { code: "INVALID_OPTION", says: /maxResultSizeMiB/ }],
    ["options that are not an object", wrong("local[2]"), { code: "INVALID_OPTION", says: /options/ }],
  ];
  it.each(cases)("%s", async (_, options, expected) => {
    checkError(await errorOf(() => VolleyContext.create(options)), expected, FILE);
  });
});

describe("a stopped context rejects", () => {
  let vc: VolleyContext;
  let rdd: RDD<number>;
  let pairs: RDD<[string, number]>;
  beforeAll(async () => {
    vc = await VolleyContext.create({ master: "local[1]" });
    rdd = vc.range(0, 9);
    pairs = vc.parallelize([["a", 1]] as [string, number][]);
    expect(await rdd.count()).toBe(9);
    await vc.stop();
  });
  afterAll(() => vc.stop());

  const calls: Readonly<Record<string, () => unknown>> = {
    parallelize: () => vc.parallelize([1]),
    range: () => vc.range(0, 1),
    emptyRDD: () => vc.emptyRDD(),
    textFile: () => vc.textFile("x"),
    wholeTextFiles: () => vc.wholeTextFiles("x"),
    binaryFiles: () => vc.binaryFiles("x"),
    binaryRecords: () => vc.binaryRecords("x", 1),
    objectFile: () => vc.objectFile("x"),
    fromAsyncIterable: () => vc.fromAsyncIterable([1]),
    union: () => vc.union([rdd]),
    broadcast: () => vc.broadcast(1),
    longAccumulator: () => vc.longAccumulator(),
    resource: () => vc.resource(() => 1),
    register: () => vc.collectionAccumulator(),
    addFile: () => vc.addFile(FILE),
    addPackage: () => vc.addPackage("volley"),
    runJob: () => vc.runJob(rdd, (rows) => [...rows].length),
    map: () => rdd.map((x) => x),
    mapPartitions: () => rdd.mapPartitions((rows) => rows),
    distinct: () => rdd.distinct(),
    sortBy: () => rdd.sortBy((x) => x),
    sample: () => rdd.sample(false, 0.5),
    zipWithIndex: () => rdd.zipWithIndex(),
    mapAsync: () => rdd.mapAsync(async (x) => x),
    barrier: () => rdd.barrier(),
    pipe: () => rdd.pipe("cat"),
    reduceByKey: () => pairs.reduceByKey((a, b) => a + b),
    join: () => pairs.join(pairs),
    cogroup: () => pairs.cogroup(pairs),
    sortByKey: () => pairs.sortByKey(),
    cache: () => rdd.cache(),
    checkpoint: () => rdd.checkpoint(),
    localCheckpoint: () => rdd.localCheckpoint(),
    collect: () => rdd.collect(),
    count: () => rdd.count(),
    first: () => rdd.first(),
    take: () => rdd.take(1),
    takeOrdered: () => rdd.takeOrdered(1),
    takeSample: () => rdd.takeSample(false, 1),
    reduce: () => rdd.reduce((a, b) => a + b),
    aggregate: () =>
      rdd.aggregate(
        0,
        (a, b) => a + b,
        (a, b) => a + b,
      ),
    treeReduce: () => rdd.treeReduce((a, b) => a + b),
    foreach: () => rdd.foreach(() => 1),
    foreachAsync: () => rdd.foreachAsync(async () => 1),
    sum: () => rdd.sum(),
    histogram: () => rdd.histogram(2),
    countApprox: () => rdd.countApprox(100),
    lookup: () => pairs.lookup("a"),
    countByKey: () => pairs.countByKey(),
    saveAsTextFile: () => rdd.saveAsTextFile("never"),
    toLocalIterator: () => rdd.toLocalIterator().next(),
    toArrow: () => rdd.toArrow(),
    getNumPartitions: () => rdd.getNumPartitions(),
    toDebugString: () => rdd.toDebugString(),
    explain: () => rdd.explain(),
    dependencies: () => rdd.map,
  };
  it.each(Object.entries(calls).filter(([name]) => name !== "dependencies"))("%s", async (_, call) => {
    checkError(
      await errorOf(call),
      { code: "CONTEXT_STOPPED", says: /stopped; (create|make) (another|a new) one/ },
      FILE,
    );
  });

  it("an action that was not awaited", async () => {
    const other = await VolleyContext.create({ master: "local[1]" });
    const forgotten = errorOf(() => other.range(0, 9).foreach(() => undefined));
    await other.stop();
    checkError(await forgotten, { code: "CONTEXT_STOPPED", says: /before this action had started; `await` it/ }, FILE);
  });

  it("but can be stopped again, and allows calls that need no job", async () => {
    await vc.stop();
    expect(rdd.id).toBeTypeOf("number");
    expect(rdd.getStorageLevel().name).toBe("NONE");
    await expect(rdd.unpersist()).resolves.toBe(rdd);
  });
});
