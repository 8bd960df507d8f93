/** Batches, block shuffles, sources and sinks of `volley/extend`, on real executors. */
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { afterAll, describe, expect, it } from "vitest";
import { HashPartitioner, TaskContext, VolleyError } from "volley";
import {
  compareKeys,
  createSource,
  createSourceAsync,
  deserialize,
  KeyMap,
  mapBatches,
  mapBatchesAsync,
  partitionOfKey,
  replicate,
  requirePeer,
  saveFiles,
  serialize,
  shuffleBlocks,
  userFunctionError,
} from "volley/extend";
import { pidsOf, removed, sharedCluster } from "../../kit/local-cluster.ts";

const cluster = sharedCluster();
const root = mkdtempSync(join(tmpdir(), "volley-extend-"));
afterAll(() => rmSync(root, { recursive: true, force: true }));

const isView = (array: ArrayBufferView) => array.buffer.byteLength > array.byteLength;

describe("mapBatches", () => {
  const block = (id: number) => ({
    id,
    values: Float64Array.from({ length: 50_000 + id }, (_, i) => i + id),
    csr: { offsets: Int32Array.of(0, id), bins: [new Uint8Array(100).fill(id)] },
  });
  const describeBlock = ({ id, values, csr }: ReturnType<typeof block>) => ({
    content: [id, values.length, values[7], csr.offsets[1], csr.bins[0]![99]],
    views: [values, csr.offsets, csr.bins[0]!].map(isView),
  });
  const expected = (ids: number[], view: boolean) =>
    ids.map((id) => ({ content: [id, 50_000 + id, 7 + id, id, id], views: [view, view, view] }));

  it("passes views of a cached parent, and the rows themselves otherwise", async () => {
    const blocks = (await cluster()).range(0, 3, 1, 2).map(block);
    const read = () => mapBatches(blocks, (batches) => [...batches].flatMap((b) => b.rows().map(describeBlock)));
    expect(await read().collect()).toEqual(expected([0, 1, 2], false));
    blocks.cache();
    expect(await read().collect()).toEqual(expected([0, 1, 2], true));
    expect(await read().collect()).toEqual(expected([0, 1, 2], true));
    expect(await blocks.map(describeBlock).collect()).toEqual(expected([0, 1, 2], false));
    expect(await mapBatches(blocks, (batches) => [...batches].flatMap((b) => b.rows())).collect()).toEqual(
      [0, 1, 2].map(block),
    );
  });

  it("works with asynchronous functions and asynchronous parents", async () => {
    const blocks = (await cluster()).range(0, 3, 1, 2).mapAsync(async (id) => block(id));
    const inAsync = () =>
      mapBatchesAsync(blocks, async function* (batches) {
        for await (const batch of batches) yield* batch.rows().map(describeBlock);
      }).collect();
    const inSync = () =>
      mapBatches(blocks, (batches) => [...batches].flatMap((b) => b.rows().map(describeBlock))).collect();
    for (const isCached of [false, true]) {
      if (isCached) blocks.cache();
      expect(await inAsync()).toEqual(expected([0, 1, 2], isCached));
      expect(await inSync()).toEqual(expected([0, 1, 2], isCached));
    }
  });

  it("zips several parents, passes the partition index, and bounds the size of a batch", async () => {
    const vc = await cluster();
    const zipped = mapBatches(
      [vc.parallelize(["a", "b"], 2).cache(), vc.range(0, 3000, 1, 2)],
      (left, right, index) => [
        [index, [...left][0]!.rows()[0]!.toUpperCase(), [...right].map((batch) => batch.rowCount)],
      ],
    );
    expect(await zipped.collect()).toEqual([
      [0, "A", [1024, 476]],
      [1, "B", [1024, 476]],
    ]);
    const unequal = mapBatches([vc.range(0, 2, 1, 1), vc.range(0, 2, 1, 2)], () => []);
    await expect(unequal.count()).rejects.toMatchObject({ code: "UNEQUAL_PARTITIONS" });
  });
});

describe("shuffleBlocks", () => {
  it("runs the map stage once, reports sizes, delivers views in order, and survives a lost executor", async () => {
    const vc = await cluster();
    const written = vc.longAccumulator();
    const blocks = vc.range(0, 4, 1, 4).flatMap((id): [number, Uint8Array][] => {
      written.add(1);
      return [
        [0, new Uint8Array(100).fill(id)],
        [7, new Uint8Array(100_000).fill(id)],
      ];
    });
    const { rdd, runMapStage } = shuffleBlocks(blocks, 8);
    const sizes = await runMapStage();
    expect(sizes.map((size) => Math.round(size / 100_000))).toEqual([0, 0, 0, 0, 0, 0, 0, 4]);
    expect(sizes.map((size) => size > 0)).toEqual([true, false, false, false, false, false, false, true]);

    const read = () =>
      rdd
        .map((bytes) => [bytes.length, bytes[99], isView(bytes)])
        .glom()
        .collect();
    const of = (length: number) => [0, 1, 2, 3].map((id) => [length, id, true]);
    const expected = [of(100), [], [], [], [], [], [], of(100_000)];
    expect(await read()).toEqual(expected);
    expect(written.value).toBe(4);

    await rdd.cache().count();
    const lost = removed(vc);
    process.kill(pidsOf(vc)[0]!, "SIGKILL");
    await lost;
    expect(await runMapStage()).toEqual(sizes);
    await rdd.unpersist();
    expect(await read()).toEqual(expected);
  });

  it("handles a parent without partitions, and rejects a partition that is out of range", async () => {
    const vc = await cluster();
    expect(await shuffleBlocks(vc.emptyRDD<[number, string]>(), 2).runMapStage()).toEqual([0, 0]);
    const wrong = shuffleBlocks(vc.parallelize<[number, string]>([[2, "x"]]), 2);
    await expect(wrong.runMapStage()).rejects.toMatchObject({ code: "INVALID_PARTITIONER" });
  });
});

describe("sources", () => {
  it("reads each split in its own task", async () => {
    const vc = await cluster();
    const source = createSource(vc, [{ word: "a" }, { word: "b" }], function* ({ word }, partition) {
      yield [word, partition, TaskContext.get()?.partitionId];
    });
    expect(await source.collect()).toEqual([
      ["a", 0, 0],
      ["b", 1, 1],
    ]);
    expect(await createSource(vc, [], () => [1]).count()).toBe(0);
  });

  it("lists splits lazily and once, and reads them asynchronously", async () => {
    let listings = 0;
    const list = async () => {
      listings++;
      return [1, 2, 3];
    };
    const source = createSourceAsync(await cluster(), list, async (count) => new Array<number>(count).fill(count));
    expect(listings).toBe(0);
    expect(await source.glom().collect()).toEqual([[1], [2, 2], [3, 3, 3]]);
    expect(await source.count()).toBe(6);
    expect(listings).toBe(1);
  });

  it("does not retry INVALID_DATA", async () => {
    const source = createSource(await cluster(), [1], () => {
      throw new VolleyError("INVALID_DATA", "bad record");
    });
    await expect(source.count()).rejects.toMatchObject({ code: "INVALID_DATA", details: { attempt: 0 } });
  });
});

describe("saveFiles", () => {
  it("commits the files and results of accepted attempts only", async () => {
    const target = join(root, "saved");
    const results = await saveFiles((await cluster()).range(0, 4, 1, 2), target, async (batches, output) => {
      const attempt = TaskContext.get()!.attemptNumber;
      for await (const batch of batches) {
        for (const row of batch.rows())
          output.create({ directory: `attempt=${attempt}/a b`, extension: ".txt" }).write(Buffer.from(`${row}`), 1);
      }
      const reused = Buffer.from("x");
      const compressed = output.create({ compression: "gzip" });
      compressed.write(reused);
      compressed.write(reused.fill("y"));
      compressed.close();
      if (attempt === 0) throw new Error("the first attempt fails after writing");
      return [output.partition, attempt];
    });
    expect(results).toEqual([
      [0, 1],
      [1, 1],
    ]);
    expect(readdirSync(target).sort()).toEqual(["_SUCCESS", "attempt=1", "part-00000.gz", "part-00001.gz"]);
    const names = ["part-00000.txt", "part-00000.1.txt", "part-00001.txt", "part-00001.1.txt"];
    expect(names.map((name) => readFileSync(join(target, "attempt=1/a b", name), "utf8"))).toEqual([
      "0",
      "1",
      "2",
      "3",
    ]);
    expect(String(gunzipSync(readFileSync(join(target, "part-00001.gz"))))).toBe("xy");
    expect(JSON.parse(readFileSync(join(target, "_SUCCESS"), "utf8")).rows).toBe(4);
    await expect(saveFiles((await cluster()).range(0, 1), target, () => 0)).rejects.toMatchObject({
      code: "OUTPUT_EXISTS",
    });
  });

  it.each(["../outside", "/absolute", "_temporary"])(
    "rejects the directory %s and leaves nothing",
    async (directory) => {
      const target = join(root, "rejected");
      const saved = saveFiles((await cluster()).range(0, 1), target, (_, output) => void output.create({ directory }));
      await expect(saved).rejects.toMatchObject({ code: "INVALID_ARGUMENT" });
      expect(existsSync(target)).toBe(false);
    },
  );
});

describe("helpers", () => {
  it("keys and values have the core's semantics in tasks", async () => {
    const keys = ["a", 7, [1, "x"], new Date(5)];
    const pairs = (await cluster()).parallelize(keys.map((key): [unknown, number] => [key, 0]));
    const checks = pairs.partitionBy(new HashPartitioner(5)).map(([key]) => {
      const copy = deserialize(serialize(key));
      return [
        partitionOfKey(key, 5) === TaskContext.get()?.partitionId,
        new KeyMap().set(key, 1).has(copy),
        compareKeys(key, copy),
      ];
    });
    expect(await checks.collect()).toEqual(keys.map(() => [true, true, 0]));
  });

  it("a missing peer is PACKAGE_UNAVAILABLE with the install command", async () => {
    const loaded = (await cluster()).range(0, 1).map(() => requirePeer("no-such-peer", "the test", "no-such-peer@2"));
    await expect(loaded.collect()).rejects.toMatchObject({
      code: "PACKAGE_UNAVAILABLE",
      message: expect.stringContaining("npm install no-such-peer@2"),
    });
  });

  it("userFunctionError points at the user's code on the driver", () => {
    const cause = new Error("boom");
    expect(userFunctionError("foreachBatch", cause)).toMatchObject({
      code: "USER_FUNCTION_FAILED",
      cause,
      details: { operator: "foreachBatch", place: { file: expect.stringContaining("operators.test.ts") } },
    });
  });
});

describe("replicate", () => {
  it("gives every partition all rows in order", async () => {
    const vc = await cluster();
    const partitions = await replicate(vc.range(0, 5, 1, 3), 2)
      .glom()
      .collect();
    expect(partitions).toEqual([
      [0, 1, 2, 3, 4],
      [0, 1, 2, 3, 4],
    ]);
  });
});
