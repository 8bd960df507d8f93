import { mkdirSync, readdirSync, readFileSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { expect, it } from "vitest";
import {
  type CustomSource,
  fileSink,
  fileSource,
  foreachBatch,
  iterableSink,
  iterableSource,
  memorySink,
  memorySource,
  readStream,
} from "volley/streaming";
import { warningsOf } from "../kit/warnings.ts";
import { AVAILABLE_NOW, addFile, allRows, gate, savedLines, sharedContext, temporaryDirectories } from "./kit.ts";

const context = sharedContext();
const newDirectory = temporaryDirectories();

async function* numbers(from: number, to: number, onRead = (_: number) => {}) {
  for (let number = from; number < to; number++) {
    onRead(number);
    yield number;
  }
}

it("fileSource reads visible files oldest first, within its limit", async () => {
  const input = newDirectory();
  mkdirSync(join(input, "subdirectory"));
  const files = { "z.txt": "1\n2\n", "a,b [1].txt": "3", "m.gz": gzipSync("4\n"), "*.txt": "5", ".x": "0", _y: "0" };
  for (const [index, [name, contents]] of Object.entries({ ...files, "subdirectory/file": "0" }).entries()) {
    writeFileSync(join(input, name), contents);
    utimesSync(join(input, name), 1000 + index, 1000 + index);
  }
  const sink = memorySink<string>();
  const lines = readStream(context(), fileSource(input, { maxFilesPerTrigger: 2 }));
  await (await lines.writeStream({ sink, trigger: AVAILABLE_NOW })).awaitTermination();
  expect(sink.batches.map((batch) => batch.rows.join(" "))).toEqual(["1 2 3", "4 5"]);
});

it("fileSource remembers files across restarts and log compaction, and fileSink writes each batch once", async () => {
  const [input, output, checkpointLocation] = [newDirectory(), newDirectory(), newDirectory()];
  const lines = readStream(context(), fileSource(input, { maxFilesPerTrigger: 1 }));
  let count = 0;
  for (const total of [19, 22, 22, 23]) {
    for (; count < total; count++) addFile(input, String(count).padStart(2, "0"), [count]);
    const options = { sink: fileSink(output), checkpointLocation, trigger: AVAILABLE_NOW, numPartitions: 1 };
    await (await lines.writeStream(options)).awaitTermination();
  }
  const all = Array.from({ length: 23 }, (_, index) => String(index));
  expect(savedLines(output)).toEqual(all);
  expect(readdirSync(output).sort()).toEqual(["_QUERY", ...all.map((id) => `batch-${id.padStart(8, "0")}`)]);
});

it("fileSink continues a directory without a format, and refuses one of a later format", async () => {
  const [source, output, checkpointLocation] = [memorySource<number>(), newDirectory(), newDirectory()];
  const write = async () => {
    source.addData([1]);
    const options = { sink: fileSink(output), checkpointLocation, trigger: AVAILABLE_NOW };
    await (await readStream(context(), source).writeStream(options)).awaitTermination();
  };
  const setFormat = (text: string) =>
    writeFileSync(join(output, "_QUERY"), readFileSync(join(output, "_QUERY"), "utf8").replace(/ 1$/, text));
  await write();
  setFormat("");
  await write();
  setFormat(" 2");
  await expect(write()).rejects.toThrow("newer version of Volley");
  expect(savedLines(output)).toEqual(["1", "1"]);
});

it("availableNow follows a custom source's limits, and ignores rows that arrive later", async () => {
  let size = 7;
  const source: CustomSource<number, { next: number }> = {
    latestOffset: (start) => ({ next: Math.min((start?.next ?? 0) + 3, size) }),
    getBatch: (vc, start, end) => vc.range(start?.next ?? 0, end.next),
  };
  const batches: number[][] = [];
  const sink = foreachBatch<number>(async (rdd) => {
    size = 100;
    batches.push(await rdd.collect());
  });
  await (await readStream(context(), source).writeStream({ sink, trigger: AVAILABLE_NOW })).awaitTermination();
  expect(batches).toEqual([[0, 1, 2], [3, 4, 5], [6]]);
});

it("a slow loop over iterableSink holds iterableSource at most two batches ahead", async () => {
  let read = 0;
  const sink = iterableSink<number>();
  const source = iterableSource(
    numbers(0, 45, () => read++),
    { maxRowsPerTrigger: 10 },
  );
  const query = await readStream(context(), source).writeStream({ sink });
  const rows: number[] = [];
  for await (const batch of sink) {
    await context().range(1).count();
    expect(read).toBeLessThanOrEqual(rows.length + 20);
    expect(query.lastProgress?.batchId ?? -1).toBe(batch.batchId - 1);
    rows.push(...batch.rows);
  }
  expect(rows).toEqual(Array.from({ length: 45 }, (_, index) => index));
  expect(query.isActive).toBe(false);
});

it("leaving the loop stops the query, and a restart repeats the open batch from the log", async () => {
  const checkpointLocation = newDirectory();
  const first = iterableSink<number>();
  const endless = iterableSource(numbers(0, Number.POSITIVE_INFINITY), { maxRowsPerTrigger: 2 });
  const query = await readStream(context(), endless).writeStream({ sink: first, checkpointLocation });
  for await (const { batchId } of first) if (batchId === 1) break;
  expect(query.isActive).toBe(false);

  const sink = memorySink<number>();
  const rest = readStream(context(), iterableSource(numbers(100, 101)));
  await (await rest.writeStream({ sink, checkpointLocation })).awaitTermination();
  expect(sink.batches).toEqual([
    { batchId: 1, rows: [2, 3] },
    { batchId: 2, rows: [4, 5, 100] },
  ]);
});

it("an iterable's error fails the query and the loop, after the rows before it", async () => {
  const cause = new Error("disconnected");
  async function* failing() {
    yield 1;
    throw cause;
  }
  const sink = iterableSink<number>();
  await readStream(context(), iterableSource(failing())).writeStream({ sink });
  const rows: number[] = [];
  const loop = async () => {
    for await (const batch of sink) rows.push(...batch.rows);
  };
  await expect(loop()).rejects.toMatchObject({ code: "USER_FUNCTION_FAILED", cause });
  expect(rows).toEqual([1]);
});

it("a union runs when any of its sources has rows, and a sink also gets empty batches", async () => {
  const [left, right] = [memorySource<number>(), memorySource<string>()];
  const sink = memorySink<number | string>();
  const both = readStream(context(), left).union(readStream(context(), right));
  const query = await both.filter((row) => row !== "skip").writeStream({ sink });
  for (const add of [() => left.addData([1]), () => right.addData(["skip"]), () => right.addData(["a"])]) {
    add();
    await query.processAllAvailable();
  }
  await query.stop();
  expect([sink.batches.length, allRows(sink)]).toEqual([3, [1, "a"]]);
});

it("stopping a query does not wait for an iterable's pending row, and ignores a later failure of its cleanup", async () => {
  const [waiting, released, closed] = [gate(), gate(), gate()];
  const rows: AsyncIterableIterator<number> = {
    [Symbol.asyncIterator]: () => rows,
    next: () => new Promise(waiting.open),
    async return() {
      closed.open();
      await released.opened;
      throw new Error("disconnected");
    },
  };
  const query = await readStream(context(), iterableSource(rows)).writeStream({ sink: memorySink() });
  await waiting.opened;
  await Promise.all([query.stop(), closed.opened]);
  released.open();
  await expect(query.awaitTermination()).resolves.not.toBeInstanceOf(Error);
});

it("stop() waits only a few seconds for a sink, and says that it leaves the rows of an iterable behind", async () => {
  const [isCalled, warnings] = [gate(), warningsOf(context())];
  const sink = foreachBatch(() => new Promise(() => isCalled.open()));
  const query = await readStream(context(), iterableSource(new Set([1]))).writeStream({ sink });
  await isCalled.opened;
  await query.stop();
  expect(warnings).toEqual([expect.stringContaining("stop({ drain: true })")]);
});
