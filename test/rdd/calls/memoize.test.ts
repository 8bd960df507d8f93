import { readdirSync, readFileSync, truncateSync, writeFileSync } from "node:fs";
import { open } from "node:fs/promises";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { VolleyContext, type VolleyError, type VolleyOptions } from "volley";
import { onEveryMaster } from "../../kit/masters.ts";
import { expectRefusal, warningsOf, warningWith } from "../../kit/warnings.ts";
import { countingServer, temporaryDirectory, upTo } from "./counting-server.ts";

vi.setConfig({ testTimeout: 120_000 });
const memoAt = (path = temporaryDirectory()) => ({ path, key: (id: number) => id });
const doubled = (ids: number[]) => ids.map((id) => 2 * id);

async function start(options: VolleyOptions = {}): Promise<VolleyContext> {
  const vc = await VolleyContext.create({ master: "local[1]", ...options });
  onTestFinished(() => vc.stop());
  return vc;
}

onEveryMaster("memoize", (context) => {
  it("calls each key once, across samples, actions, inputs and partitionings, and keeps the rows in place", async () => {
    const { call, calls } = await countingServer();
    const [memoize, warnings] = [memoAt(), warningsOf(context())];
    const ids = context().parallelize(
      upTo(900).map((n) => (n % 2 === 0 ? 7 : (n * 31) % 200)),
      5,
    );
    const results = ids.mapAsync(call, { memoize });
    expect(await results.sortBy((n) => n).count()).toBe(900);
    expect(await results.glom().collect()).toEqual((await ids.glom().collect()).map(doubled));
    expect(calls).toHaveLength(100);
    const more = [1, 7].map((partitions) =>
      context().range(0, 300, 1, partitions).mapAsync(call, { memoize }).collect(),
    );
    expect(await Promise.all(more)).toEqual([doubled(upTo(300)), doubled(upTo(300))]);
    expect(calls).toHaveLength(300);
    expect(await context().emptyRDD<number>().mapAsync(call, { memoize }).glom().collect()).toEqual([]);
    expect(warnings).toEqual([]);
  });

  it("keeps the results of a failed job, and does not store those of onError", async () => {
    const { call, calls } = await countingServer((id, n) => (id === 5 && n < 3 ? 500 : 200));
    const [ids, memoize] = [context().range(0, 50, 1, 1), memoAt()];
    await expect(ids.mapAsync(call, { memoize, retry: { attempts: 1 } }).count()).rejects.toThrow("status 500");
    expect((await ids.mapAsync(call, { memoize, onError: () => null }).collect())[5]).toBeNull();
    expect(await ids.mapAsync(call, { memoize }).collect()).toEqual(doubled(upTo(50)));
    expect(calls).toHaveLength(52);
  });

  it("works with every asynchronous method, and with composite keys", async () => {
    const { call, calls } = await countingServer();
    const ids = context().range(4);
    const [a, b, c] = [memoAt(), memoAt(), memoAt()];
    const byParity = { ...memoAt(), key: (id: number) => ({ parity: id % 2, on: new Date(0) }) };
    const vectors = (chunk: number[]) => Promise.all(chunk.map(async (id) => Float32Array.of(await call(id % 2))));
    for (const _ of [1, 2]) {
      expect(await ids.filterAsync(call, { memoize: a }).collect()).toEqual([1, 2, 3]);
      expect(await ids.flatMapAsync(async (id) => new Set([id, await call(id)]), { memoize: b }).collect()).toEqual([
        0, 1, 2, 2, 4, 3, 6,
      ]);
      await ids.foreachAsync(call, { memoize: c });
      expect(await ids.mapChunksAsync(3, vectors, { memoize: byParity }).collect()).toEqual(
        [0, 2, 0, 2].map((n) => Float32Array.of(n)),
      );
    }
    expect(calls).toHaveLength(14);
  });

  it("warns before take or first makes the calls for all rows", async () => {
    const warnings = warningsOf(context());
    const warningsAtCalls: number[] = [];
    const { call } = await countingServer(() => {
      warningsAtCalls.push(warnings.length);
      return 200;
    });
    const memoized = () => context().range(6).mapAsync(call, { memoize: memoAt() });
    const results = memoized().filter((n) => n > 8);
    expect([await results.take(1), await results.first()]).toEqual([[10], 10]);
    expect(warningsAtCalls).toEqual(new Array(6).fill(1));
    await memoized()
      .sortBy((n) => n)
      .take(1);
    expect(warnings).toEqual([
      warningWith("CALLS_REPEATED", /^take at .* mapAsync at memoize.test.ts:\d+ for all rows/),
    ]);
    await memoized().first();
    expect(warnings).toHaveLength(2);
  });

  it("fails if two functions of one job share a path", async () => {
    const options = { memoize: memoAt() };
    const ids = context()
      .range(3)
      .mapAsync(async (id) => id, options);
    const counted = ids.mapAsync(async (id) => id + 100, options).count();
    await expectRefusal("MEMO_OF_OTHER_FUNCTION", counted, "have different functions, but both store their results");
  });

  it("does not return the reduced results of another method", async () => {
    const { call, calls } = await countingServer();
    const [ids, reduced, whole] = [context().range(3), { memoize: memoAt() }, { memoize: memoAt() }];
    await ids.foreachAsync(call, reduced);
    await expect(ids.mapAsync(call, reduced).collect()).rejects.toThrow("were stored by foreachAsync");
    await ids.mapAsync(call, whole).count();
    expect(await ids.filterAsync(call, whole).collect()).toEqual([1, 2]);
    expect(calls).toHaveLength(6);
  });

  it("stores a result under the key that its row had before the call", async () => {
    const { call, calls } = await countingServer();
    const memoize = { ...memoAt(), key: (chat: { messages: number[] }) => chat.messages };
    const chats = context()
      .range(3)
      .map((id) => ({ messages: [id] }));
    for (const _ of [1, 2])
      await chats.mapAsync(async ({ messages }) => messages.push(await call(messages[0]!)), { memoize }).count();
    expect(calls).toHaveLength(3);
  });

  it("does not store a result of flatMapAsync that is not iterable", async () => {
    const { call } = await countingServer((_, attempt) => (attempt === 1 ? 500 : 200));
    const memoize = memoAt();
    const items = (id: number) =>
      call(id).then(
        (n) => [n],
        () => undefined as never,
      );
    const run = () => context().range(4, 5).flatMapAsync(items, { memoize }).collect();
    await expect(run()).rejects.toMatchObject({ code: "NOT_ITERABLE", details: { record: "4" } });
    expect(await run()).toEqual([8]);
  });

  it("reports a truncated file once, although several tasks read it", async () => {
    const [memoize, warnings] = [memoAt(), warningsOf(context())];
    const run = (partitions: number) =>
      context()
        .range(0, 20, 1, partitions)
        .mapAsync(async (id) => id, { memoize })
        .collect();
    await run(1);
    const results = join(memoize.path, "results");
    truncateSync(join(results, readdirSync(results)[0]!), 100);
    expect(await run(4)).toEqual(upTo(20));
    expect(warnings).toEqual([warningWith("STORAGE_PROBLEM", "is damaged")]);
  });

  it("rejects a missing key and a result that cannot be stored", async () => {
    const ids = context().range(3);
    await expect(
      ids.mapAsync(async (id) => id, { memoize: { ...memoAt(), key: () => undefined } }).count(),
    ).rejects.toThrow("memoize.key returned undefined");
    class Label {}
    await expect(ids.mapAsync(async () => new Label(), { memoize: memoAt() }).count()).rejects.toThrow(
      "only plain data",
    );
  });

  it("compacts files, recovers the intact results of a damaged one, and refuses a changed function", async () => {
    const { call, calls } = await countingServer();
    const [memoize, warnings] = [memoAt(), warningsOf(context())];
    const run = (count: number) => context().range(0, count, 1, 1).mapAsync(call, { memoize }).collect();
    for (let count = 10; count <= 80; count += 10) await run(count);
    const files = readdirSync(join(memoize.path, "results")).map((name) => join(memoize.path, "results", name));
    expect(files.length).toBeLessThan(4);
    const bytes = readFileSync(files[0]!);
    bytes[4]! ^= 0xff;
    writeFileSync(files[0]!, bytes);
    expect(await run(80)).toEqual(doubled(upTo(80)));
    expect(calls).toHaveLength(81);
    const changed = context()
      .range(80)
      .mapAsync(async () => 0, { memoize });
    await expectRefusal("MEMO_OF_OTHER_FUNCTION", changed.collect(), "choose a new path");
    expect(warnings).toEqual([expect.stringContaining(`${files[0]} is damaged`)]);
  });
});

it("rejects a second application on a local path until the first has stopped", async () => {
  const memoize = memoAt();
  const run = (vc: VolleyContext) =>
    vc
      .range(3)
      .mapAsync(async (id) => id, { memoize })
      .count();
  const [first, second] = [await start(), await start()];
  await run(first);
  await expect(run(second)).rejects.toMatchObject({ code: "MEMO_IN_USE" });
  await first.stop();
  expect(await run(second)).toBe(3);
});

it("says that a later run reuses results, however the function reads its files", async () => {
  const prompt = join(temporaryDirectory(), "prompt.txt");
  async function readWhole(id: number): Promise<string> {
    return `${readFileSync(prompt, "utf8")} ${id}`;
  }
  async function readByLine(id: number): Promise<string> {
    const lines: string[] = [];
    for await (const line of (await open(prompt)).readLines()) lines.push(line);
    return `${lines.join()} ${id}`;
  }
  /** Returns the warnings and errors of three applications that share a path. The file changes before the last one. */
  async function warningsOfRuns(f: typeof readWhole, isAdded: boolean): Promise<string[][]> {
    const memoize = memoAt();
    const runs: string[][] = [];
    for (const text of ["Translate", "Translate", "Summarize"]) {
      writeFileSync(prompt, text);
      const vc = await start();
      const messages = warningsOf(vc);
      runs.push(messages);
      if (isAdded) vc.addFile(prompt);
      const rows = vc.range(1).mapAsync(f, { memoize });
      const error = await rows.count().catch((thrown: VolleyError) => thrown);
      if (typeof error === "number") expect(await rows.collect()).toEqual(["Translate 0"]);
      else messages.push(`failed with ${error.code}: ${error.message}`);
      await vc.stop();
    }
    return runs;
  }
  const reused = [
    expect.stringMatching(/reuses up to 1 result of an earlier run from .* not compared.*new revision or path/),
  ];
  expect(await warningsOfRuns(readWhole, false)).toEqual([[], reused, reused]);
  expect(await warningsOfRuns(readByLine, false)).toEqual([[], reused, reused]);
  expect(await warningsOfRuns(readWhole, true)).toEqual([
    [],
    reused,
    [expect.stringMatching(/^failed with MEMO_OF_OTHER_FUNCTION: .*has changed since/)],
  ]);
});

it("gives tasks access only to the subdirectory of results", async () => {
  const path = temporaryDirectory();
  const { services } = (await start()).range(1) as unknown as {
    services: { files: { openMemo(memoize: { path: string }, f: unknown, site: object): Promise<unknown> } };
  };
  const site = { operator: "mapAsync" };
  expect(await services.files.openMemo({ path }, "00000000", site)).toMatchObject({
    directory: { path: join(path, "results") },
  });
});
