/** The cursors that an application passes to `fromAsyncIterable`, and the results that it streams. */

import { once } from "node:events";
import { readdirSync, rmSync, statSync } from "node:fs";
import { createInterface } from "node:readline";
import { Readable } from "node:stream";
import { finished } from "node:stream/promises";
import { globSync } from "tinyglobby";
import { afterAll, describe, expect, it, onTestFinished } from "vitest";
import { type RDD, VolleyContext } from "volley";
import { killExecutor } from "../../kit/disturb.ts";
import { temporaryDirectory } from "../../kit/marker-files.ts";

const vc = await VolleyContext.create({ master: "local[2]" });
afterAll(() => vc.stop());

it("keeps the lines that arrive before the first action", async () => {
  const input = Readable.from(["one\ntwo\n", "three\n"]);
  const lines = vc.fromAsyncIterable(createInterface({ input }));
  await finished(input);
  expect(await lines.collect()).toEqual(["one", "two", "three"]);
});

it("fails every action once its source has thrown", async () => {
  const cause = new Error("503 Service Unavailable");
  async function* pages() {
    yield 1;
    throw cause;
  }
  const rows = vc.fromAsyncIterable(pages());
  for (const _ of [1, 2]) await expect(rows.count()).rejects.toMatchObject({ code: "USER_FUNCTION_FAILED", cause });
});

it("calls a function again after a failure, and never after a complete read", async () => {
  let calls = 0;
  const rows = vc.fromAsyncIterable(async function* () {
    calls++;
    yield* [1, 2, 3];
    if (calls === 1) throw new Error("connection reset");
  });
  await expect(rows.collect()).rejects.toThrow("connection reset");
  expect([await rows.collect(), await rows.count(), calls]).toEqual([[1, 2, 3], 3, 2]);
});

/** A source that yields one row and then waits for `finish`. */
function stalledSource() {
  const events: string[] = [];
  const { promise: started, resolve: start } = deferred();
  const { promise: finished, resolve: finish } = deferred();
  const open = ({ signal }: { signal?: AbortSignal }): AsyncIterable<number> => {
    signal?.addEventListener("abort", () => events.push("abort"));
    const steps = [async () => ({ value: 1, done: false }), () => finished.then(() => ({ value: 0, done: true }))];
    const next = () => {
      start();
      return steps.shift()!();
    };
    const close = async () => ({ value: events.push("return"), done: true });
    return { [Symbol.asyncIterator]: () => ({ next, return: close }) };
  };
  return { events, started, finish, open };
}

function deferred() {
  let resolve = () => {};
  const promise = new Promise<void>((settle) => (resolve = settle));
  return { promise, resolve };
}

it("goes on reading while one action still waits", async () => {
  const { events, started, finish, open } = stalledSource();
  const [rows, controller] = [vc.fromAsyncIterable(open), new AbortController()];
  const [first, second] = [rows.count({ signal: controller.signal }), rows.count()];
  await started;
  controller.abort();
  await expect(first).rejects.toMatchObject({ code: "CANCELLED" });
  await vc.range(0, 1).count();
  finish();
  expect([await second, events]).toEqual([1, []]);
});

it("closes the source when its last action is cancelled, and does not take its first rows for all", async () => {
  const { events, started, open } = stalledSource();
  const [rows, controller] = [vc.fromAsyncIterable(open({})), new AbortController()];
  const counting = rows.count({ signal: controller.signal });
  await started;
  controller.abort();
  await expect(counting).rejects.toMatchObject({ code: "CANCELLED" });
  await expect.poll(() => events).toEqual(["return"]);
  await expect(rows.count()).rejects.toThrow("pass a function");
});

it("closes its sources when the context stops", async () => {
  const own = await VolleyContext.create({ master: "local" });
  const [reading, unread] = [stalledSource(), stalledSource()];
  const unused = own.fromAsyncIterable(unread.open({}));
  const counting = own.fromAsyncIterable(reading.open).count();
  await reading.started;
  await Promise.all([own.stop(), expect(counting).rejects.toMatchObject({ code: "CANCELLED" })]);
  await expect.poll(() => [reading.events, unread.events]).toEqual([["abort", "return"], ["return"]]);
  await expect(unused.count()).rejects.toMatchObject({ code: "CONTEXT_STOPPED" });
});

it("rejects a row or a result that it cannot use", async () => {
  const functions = vc.fromAsyncIterable([{ f: () => 1 }]);
  for (const _ of [1, 2]) await expect(functions.count()).rejects.toMatchObject({ code: "ROW_NOT_TRANSFERABLE" });
  await expect(vc.fromAsyncIterable((() => 7) as never).count()).rejects.toMatchObject({ code: "INVALID_ARGUMENT" });
});

it.each([0, 1, 7, 30_000])("splits %i rows like parallelize", async (length) => {
  const rows = Array.from({ length }, (_, id) => ({ id, text: `${id}`.repeat(30) }));
  const sizes = (rdd: RDD<{ id: number }>) =>
    rdd
      .glom()
      .map((part) => [part.length, part[0]?.id])
      .collect();
  expect(await sizes(vc.fromAsyncIterable(rows, 5))).toEqual(await sizes(vc.parallelize(rows, 5)));
  const byDefault = Math.max(2, Math.min(length, 8));
  expect(await sizes(vc.fromAsyncIterable(rows))).toEqual(await sizes(vc.parallelize(rows, byDefault)));
});

it("keeps a large source on disk, through a lost executor and a cleaner of temporary files", async () => {
  const localDir = temporaryDirectory();
  const own = await VolleyContext.create({ master: "local-cluster[2,1,256]", localDir, logLevel: "silent" });
  onTestFinished(() => own.stop());
  const rows = own.fromAsyncIterable(function* () {
    for (let id = 0; id < 1000; id++) yield { id, bytes: new Uint8Array(100_000).fill(id) };
  });
  const ids = rows.map(({ id, bytes }) => (bytes[99_999] === id % 256 ? id : -1));
  expect(await ids.collect()).toEqual([...Array(1000).keys()]);
  expect(await ids.getNumPartitions()).toBe(8);
  const [file] = globSync("*/source-*", { cwd: localDir, absolute: true });
  expect(statSync(file!).size).toBeGreaterThan(80e6);
  rmSync(file!);
  await killExecutor(own);
  expect(await ids.sum()).toBe(499_500);
  await own.stop();
  expect(readdirSync(localDir)).toEqual([]);
});

describe("a streamed result", () => {
  function startedPartitions(): number[] {
    const started: number[] = [];
    const listener = { onJobStart: () => void started.push(started.length) };
    vc.addListener(listener);
    onTestFinished(() => vc.removeListener(listener));
    return started;
  }

  it.each([
    ["one partition per slot", () => vc.range(0, 8, 1, 8), 3],
    ["less after a large partition", () => vc.range(0, 4, 1, 4).map(() => new Uint8Array(70 << 20)), 2],
    ["nothing if calls may be paid", () => vc.range(0, 8, 1, 8).mapAsync(async (n) => n, { maxCalls: 100 }), 1],
  ])("computes %s ahead of its reader", async (_, rows, jobs) => {
    await vc.range(0, 2).count();
    const started = startedPartitions();
    for await (const _ of rows()) {
      // A later job has ended only after the earlier ones have started.
      await vc.range(0, 1).count();
      break;
    }
    await expect.poll(() => started).toHaveLength(jobs + 1);
  });

  it("starts on every slot before the first partition has ended, as one computation", async () => {
    // The number of slots is known once the executor has registered.
    await vc.range(0, 1).count();
    const computationIds: unknown[] = [];
    const listener = {
      onJobStart: (job: { computationId?: number | undefined }) => void computationIds.push(job.computationId),
    };
    vc.addListener(listener);
    onTestFinished(() => vc.removeListener(listener));
    const rows = vc
      .range(0, 4, 1, 4)
      .mapAsync(() => new Promise<number>(() => {}))
      .toLocalIterator();
    const first = rows.next();
    await expect.poll(() => computationIds).toHaveLength(2);
    expect(computationIds).toEqual([expect.any(Number), computationIds[0]]);
    await Promise.all([rows.return(), first]);
  });

  it("throws a failure when the reader reaches its partition", async () => {
    const seen: number[] = [];
    const rows = vc.range(0, 6, 1, 6).map((n) => (n === 3 ? JSON.parse("{") : n));
    await expect(Readable.from(rows).forEach((n) => void seen.push(n))).rejects.toThrow("JSON");
    expect(seen).toEqual([0, 1, 2]);
  });

  it("cancels its jobs when the stream is destroyed, also while it waits for one", async () => {
    const stream = Readable.from(
      vc.range(0, 4, 1, 4).mapAsync((n) => (n === 0 ? Promise.resolve(n) : new Promise(() => {}))),
    );
    await once(stream, "data");
    await once(stream.destroy(), "close");
    expect(
      await vc
        .range(0, 2, 1, 2)
        .barrier()
        .mapPartitions((rows) => rows)
        .count(),
    ).toBe(2);
  });
});
