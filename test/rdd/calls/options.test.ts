import { appendFileSync, existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, vi } from "vitest";
import { TaskContext, VolleyContext } from "volley";
import { onEveryMaster } from "../../kit/masters.ts";
import { warningsOf } from "../../kit/warnings.ts";
import { countingServer, temporaryDirectory, upTo } from "./counting-server.ts";

vi.setConfig({ testTimeout: 60_000 });
const retry = { minDelayMs: 1, maxDelayMs: 5 };

onEveryMaster("the options of asynchronous functions", (context) => {
  it("retries only the failed calls, and waits for retryAfterMs", async () => {
    const { call, calls, timesOf } = await countingServer((id, n) =>
      id === 7 && n === 1 ? 429 : id % 10 === 0 && n < 3 ? 500 : 200,
    );
    expect(await context().range(100).mapAsync(call, { retry }).collect()).toEqual(upTo(100).map((id) => 2 * id));
    expect(calls).toHaveLength(121);
    expect(timesOf(7)[1]! - timesOf(7)[0]!).toBeGreaterThanOrEqual(300);
  });

  it("fails the job with the row after the last attempt, and does not retry the task", async () => {
    const { call, timesOf } = await countingServer((id) => (id === 13 ? 500 : 200));
    const failure = { code: "USER_FUNCTION_FAILED", details: { record: "13" }, cause: { message: "status 500" } };
    await expect(context().range(20).mapAsync(call, { retry }).count()).rejects.toMatchObject(failure);
    expect(timesOf(13)).toHaveLength(5);
  });

  it("passes errors that are not retried, and timeouts, to onError", async () => {
    const { call, timesOf } = await countingServer((id) => (id === 1 ? 400 : id === 2 ? undefined : 200));
    const results = context()
      .range(4)
      .mapAsync((id) => (id === 2 ? new Promise<number>(() => {}) : call(id)), {
        timeoutMs: 1_500,
        retry: { ...retry, attempts: 2, when: (error) => error.status !== 400 },
        onError: (error, id) => `${id}: ${error.status ?? error.code}`,
      });
    expect(await results.collect()).toEqual([0, "1: 400", "2: CALL_TIMED_OUT", 6]);
    expect(timesOf(1)).toHaveLength(1);
  });

  it("fails the job if `when` throws, instead of passing that error to onError", async () => {
    const { call, calls } = await countingServer(() => 500);
    const options = { retry: { when: (error: { response: Response }) => !error.response.ok }, onError: () => null };
    await expect(context().range(1).mapAsync(call, options).collect()).rejects.toThrow("reading 'ok'");
    expect(calls).toHaveLength(1);
  });

  it("applies the options to flatMapAsync, filterAsync and foreachAsync", async () => {
    const { call, calls } = await countingServer((id, n) => (id === 1 || n % 2 === 1 ? 500 : 200));
    const ids = context().range(3);
    const twice = async function* (id: number) {
      yield id;
      yield await call(id);
    };
    expect(await ids.flatMapAsync(twice, { retry, onError: () => ["x"] }).collect()).toEqual([0, 0, "x", 2, 4]);
    expect(await ids.filterAsync(call, { retry, onError: () => true }).collect()).toEqual([1, 2]);
    await ids.foreachAsync(call, { retry, onError: () => {} });
    expect(calls).toHaveLength(3 * (2 + 5 + 2));
  });

  it("calls once per chunk, and onError once per row", async () => {
    const { call, calls } = await countingServer((id) => (id === 4 ? 500 : 200));
    const ids = context().range(0, 10, 1, 1);
    const f = (chunk: number[]) => call(chunk[0]!).then(() => chunk.splice(0));
    expect(await ids.mapChunksAsync(4, f, { retry, onError: (_, id) => -id }).collect()).toEqual([
      0, 1, 2, 3, -4, -5, -6, -7, 8, 9,
    ]);
    expect(calls).toHaveLength(7);
    await expect(ids.mapChunksAsync(4, async (chunk) => chunk.slice(1)).count()).rejects.toThrow(
      /length 3 for a chunk of length 4/,
    );
  });

  it("shares one rate limit among executors and jobs, and counts retries", async () => {
    const { call, calls } = await countingServer((id, n) => (id % 2 === 0 && n === 1 ? 500 : 200));
    const options = { retry, rateLimit: { calls: 50, perMs: 1_000 } };
    const start = performance.now();
    await Promise.all(
      [0, 50].map((from) =>
        context()
          .range(from, from + 50)
          .mapAsync(call, options)
          .count(),
      ),
    );
    expect(calls).toHaveLength(150);
    // A busy machine delays calls, but none can arrive before its turn.
    for (const [index, { atMs }] of calls.entries()) expect(atMs - start).toBeGreaterThanOrEqual(20 * index);
  });

  it.each([{ retry: { minDelayMs: 600_000 } }, { rateLimit: { calls: 1, perMs: 600_000 }, onError: () => 0 }])(
    "interrupts the waits of %j when the job is cancelled",
    async (options) => {
      const { call, calls, received } = await countingServer(() => 500);
      const ended = join(temporaryDirectory(), "ended");
      const controller = new AbortController();
      const ids = context().range(0, 2, 1, 1);
      // An upstream generator is closed only if the operator ends, and not if its slot is terminated.
      const endless = ids.mapPartitions(function* () {
        try {
          for (let id = 0; ; id++) yield id;
        } finally {
          appendFileSync(ended, "x");
        }
      });
      const job = endless.mapAsync(call, { ...options, concurrency: 1 }).count({ signal: controller.signal });
      await received(1);
      controller.abort();
      await expect(job).rejects.toMatchObject({ code: "CANCELLED" });
      await vi.waitUntil(() => existsSync(ended), 20_000);
      expect(calls).toHaveLength(1);
    },
  );

  it("reports rows while a task runs", async () => {
    const { call } = await countingServer((id) => (id === 0 ? 500 : id === 5 ? undefined : 200));
    const controller = new AbortController();
    context().addListener({
      onEvent(event) {
        if (
          event.kind === "taskProgress" &&
          event.rowsDone === 4 &&
          event.rowsFailed === 1 &&
          Math.round(5 / (event.share ?? 0)) === 900
        )
          controller.abort();
      },
    });
    const f = (id: number) =>
      id === 5 ? new Promise((resolve) => TaskContext.get()!.signal.addEventListener("abort", resolve)) : call(id);
    const job = context()
      .range(0, 900, 1, 1)
      .foreachAsync(f, { concurrency: 1, onError: () => {}, signal: controller.signal });
    await expect(job).rejects.toMatchObject({ code: "CANCELLED" });
  });

  it("warns once, with the user's line, about calls that are made twice", async () => {
    const warnings = warningsOf(context());
    const ids = context().range(30);
    await ids
      .mapAsync(async (id) => ({ id }))
      .cache()
      .sortBy(({ id }) => id)
      .collect();
    await ids.mapAsync(async (id) => id).take(25);
    expect(warnings).toEqual([]);
    const negated = ids.mapAsync(async (id) => -id);
    await negated.sortBy((id) => id).collect();
    expect(warnings).toEqual([]);
    for (const _ of [1, 2]) await negated.collect();
    expect(warnings).toEqual([
      expect.stringMatching(/mapAsync at options.test.ts:\d+ is called twice.*cache\(\).*memoize/),
    ]);
    await ids.mapAsync(async (id) => ({ id })).saveAsParquetFile(join(temporaryDirectory(), "out"));
    expect(warnings).toHaveLength(1);
  });

  it.each([
    { retry: { attempts: 0 } },
    { retry: { minDelayMs: 2, maxDelayMs: 1 } },
    { retry: 3 },
    { timeoutMs: 0 },
    { rateLimit: { calls: 1 } },
    { onError: "skip" },
    { memoize: { path: "memo", key: "id" } },
    { memoize: { path: "https://example.com", key: String } },
  ])("rejects %j", (options) => {
    expect(() =>
      context()
        .range(1)
        .mapAsync(async (id) => id, options as never),
    ).toThrow(expect.objectContaining({ code: "INVALID_ARGUMENT" }));
  });
});

it("creates a resource once per slot, again after a failure, and disposes of it", async () => {
  const log = join(temporaryDirectory(), "log");
  const vc = await VolleyContext.create({ master: "local[1]", logLevel: "error", maxTaskAttempts: 2 });
  const model = vc.resource(
    async () => {
      const isFirst = !existsSync(log);
      appendFileSync(log, "create ");
      if (isFirst) throw new Error("not yet");
      return { factor: 3 };
    },
    ({ factor }) => appendFileSync(log, `dispose ${factor}`),
  );
  const sum = () =>
    vc
      .range(0, 40, 1, 4)
      .mapAsync(async (n) => n * (await model.get()).factor, { retry, onError: () => 0 })
      .sum();
  expect([await sum(), await sum()]).toEqual([2340, 2340]);
  expect(() => model.get()).toThrow(/only on executors/);
  await vc.stop();
  expect(readFileSync(log, "utf8")).toBe("create create dispose 3");
});
