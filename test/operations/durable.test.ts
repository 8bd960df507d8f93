/** `durable`, `idempotencyKey` and `taskTimeoutMs`. The fuzzer's reruns cover the lineages, and the nightly test real kills. */

import { appendFileSync, existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type RDD, VolleyContext } from "volley";
import { SqlSession } from "volley/sql";
import { warningsOf } from "../kit/warnings.ts";

const root = mkdtempSync(join(tmpdir(), "volley-durable-"));
let paths = 0;
const newPath = () => join(root, `path-${paths++}`);
let vc: VolleyContext;
let other: VolleyContext;

beforeAll(async () => {
  vc = await VolleyContext.create({ master: "local[2]", defaultParallelism: 4 });
  other = await VolleyContext.create({ master: "local[1]", defaultParallelism: 3 });
});
afterAll(async () => {
  await Promise.all([vc.stop(), other.stop()]);
  rmSync(root, { recursive: true });
});

describe("durable", () => {
  it("computes only the missing partitions, with the splits and the variables of the call", async () => {
    const path = newPath();
    let offset = 0;
    const run = (context: VolleyContext) => {
      const calls = context.longAccumulator();
      const shifted = (id: number) => {
        calls.add(1);
        return id + offset;
      };
      return { calls, stored: context.range(0, 8).map(shifted).durable(path) };
    };
    await run(vc).stored;
    for (const name of ["part-00002", "_SUCCESS"]) rmSync(join(path, name));
    await expect(vc.objectFile(path).count()).rejects.toMatchObject({ code: "INPUT_INCOMPLETE" });
    const warnings = warningsOf(other);
    const { calls, stored } = run(other);
    offset = 100;
    expect(await (await stored).glom().collect()).toEqual([
      [0, 1],
      [2, 3],
      [4, 5],
      [6, 7],
    ]);
    expect([Number(calls.value), warnings]).toEqual([2, []]);
  });

  it.each([
    ["a number", 1, 2],
    ["a flag", true, false],
    ["a date", new Date(1), new Date(2)],
    ["a set", new Set(["a"]), new Set(["b"])],
    ["a key", { a: 1 }, { b: 1 }],
  ])("warns if %s that a function captures has changed", async (_, before, after) => {
    const path = newPath();
    const run = (value: unknown) =>
      vc
        .range(0, 4)
        .map(() => typeof value)
        .durable(path);
    const warnings = warningsOf(vc);
    await run(before);
    await run(structuredClone(before));
    expect(warnings).toEqual([]);
    await run(after);
    expect(warnings).toEqual([expect.stringContaining("has changed")]);
  });

  it.each([false, true])("rejects a changed input, with a shuffle: %s", async (isShuffled) => {
    const [input, path] = [newPath(), newPath()];
    const run = () => (isShuffled ? vc.textFile(input).distinct() : vc.textFile(input)).durable(path);
    writeFileSync(input, "a\nb\n");
    await run();
    appendFileSync(input, "c\n");
    await expect(run()).rejects.toMatchObject({
      code: "OUTPUT_EXISTS",
      message: expect.stringContaining(`${input} has changed`),
    });
  });

  it("rejects other rows, other splits and foreign files", async () => {
    const [array, range, foreign] = [newPath(), newPath(), newPath()];
    await vc.parallelize([1, 2]).durable(array);
    await vc.range(0, 8, 1, 2).durable(range);
    mkdirSync(foreign);
    writeFileSync(join(foreign, "part-00000"), "");
    const exists = { code: "OUTPUT_EXISTS" };
    await expect(vc.parallelize([1, 3]).durable(array)).rejects.toMatchObject(exists);
    await expect(vc.range(0, 8, 1, 3).durable(range)).rejects.toMatchObject(exists);
    await expect(vc.range(0, 8).durable(foreign)).rejects.toMatchObject(exists);
  });

  it.each([false, true])("lets two drivers overlap, with a shuffle: %s", async (isShuffled) => {
    const path = newPath();
    const run = async (context: VolleyContext) => {
      const ids = context.range(0, 100);
      return (await (isShuffled ? ids.repartition(5) : ids).durable(path)).sum();
    };
    expect(await Promise.all([run(vc), run(other)])).toEqual([4950, 4950]);
  });

  it("keeps the column types of a DataFrame, and reuses its rows without a warning", async () => {
    const path = newPath();
    const input = newPath();
    writeFileSync(input, '{"id":1}\n');
    const warnings = warningsOf(other);
    for (const context of [vc, other]) {
      const [session, copy] = [await SqlSession.create(context), newPath()];
      const rows =
        await session.sql`select 1::smallint as n, date '2026-01-05' as due from ${session.read.json(input)} group by all`.rdd();
      await (await rows.durable(path)).saveAsParquetFile(copy);
      const types = session.sql`select typeof(n) as n, typeof(due) as due from ${session.read.parquet(copy)}`;
      expect(await types.collect()).toEqual([{ n: "SMALLINT", due: "DATE" }]);
    }
    expect(warnings).toEqual([]);
    appendFileSync(input, '{"id":2}\n');
    const changed = await (await SqlSession.create(vc)).read.json(input).rdd();
    await expect(changed.durable(path)).rejects.toMatchObject({ code: "OUTPUT_EXISTS" });
  });

  it.each(["csvFile", "jsonFile"] as const)("keeps single partitions of %s", async (method) => {
    const [input, path] = [newPath(), newPath()];
    mkdirSync(input);
    for (const id of [0, 1, 2, 3])
      writeFileSync(join(input, `${id}.txt`), method === "csvFile" ? `id\n${id}\n` : `{"id":${id}}\n`);
    const run = async (context: VolleyContext) => {
      const calls = context.longAccumulator();
      const rows = context[method as "jsonFile"]<{ id: unknown }>(input).map(({ id }) => {
        calls.add(1);
        return Number(id);
      });
      return [await (await rows.durable(path)).sum(), calls.value];
    };
    expect(await run(vc)).toEqual([6, 4]);
    for (const name of ["part-00002", "_SUCCESS"]) rmSync(join(path, name));
    expect(await run(other)).toEqual([6, 1]);
  });

  it.each<[string, (pairs: RDD<[number, number]>, isChanged: boolean) => RDD<unknown>]>([
    ["join", (pairs, isChanged) => (isChanged ? pairs.leftOuterJoin(pairs) : pairs.join(pairs))],
    ["direction", (pairs, isChanged) => pairs.sortByKey({ ascending: !isChanged })],
    ["zero", (pairs, isChanged) => pairs.foldByKey(isChanged ? 1 : 0, Math.max)],
  ])("warns of another %s, but not of other slots", async (_, build) => {
    const [path, warnings] = [newPath(), warningsOf(other)];
    const run = (context: VolleyContext, isChanged: boolean) =>
      build(
        context.range(0, 4).map((id) => [id, id]),
        isChanged,
      ).durable(path);
    await run(vc, false);
    await run(other, false);
    expect(warnings).toEqual([]);
    await run(other, true);
    expect(warnings).toHaveLength(1);
  });

  it.each(["array", "RDD"])("warns only if the %s of a DataFrame has changed", async (kind) => {
    await using context = await VolleyContext.create({ master: "local[1]" });
    const [path, warnings, session] = [newPath(), warningsOf(context), await SqlSession.create(context)];
    const counts: number[] = [];
    for (const id of [1, 1, 2]) {
      const frame = session.createDataFrame(kind === "array" ? [{ id }] : context.range(0, 1).map(() => ({ id })));
      await (await frame.rdd()).durable(path);
      counts.push(warnings.length);
    }
    expect(counts).toEqual([0, 0, 1]);
  });
});

describe("idempotencyKey", () => {
  const rowsOf = (context: VolleyContext) => context.range(0, 10, 1, 1).map((id) => ({ id }));

  it.each(["append", "errorIfExists", "overwrite"] as const)(
    "lets one of several saves with the mode %s commit",
    async (mode) => {
      const [table, options] = [newPath(), { mode, idempotencyKey: "monday" }];
      const commits = await Promise.all([vc, other].map((context) => rowsOf(context).saveAsDeltaTable(table, options)));
      const failing = rowsOf(vc).filter(() => JSON.parse("a task has run"));
      const warnings = warningsOf(vc);
      commits.push(await failing.saveAsDeltaTable(table, options));
      commits.push(await (await SqlSession.create(vc)).sql`select 1.5 as id`.write.delta(table, options));
      expect(commits).toEqual(Array(4).fill({ version: 0 }));
      expect(warnings).toEqual(Array(2).fill(expect.stringContaining("saves nothing")));
      expect(readdirSync(table).filter((name) => name.endsWith(".parquet"))).toHaveLength(1);
      await rowsOf(vc).saveAsDeltaTable(table, { mode: "append", idempotencyKey: "tuesday" });
      expect(await vc.deltaTable(table).count()).toBe(20);
    },
  );
});

it("taskTimeoutMs repeats a task that hangs, and fails the job if it always does", async () => {
  const options = { taskTimeoutMs: 2_000, maxTaskAttempts: 2 };
  await using context = await VolleyContext.create({ master: "local[2]", ...options });
  const marker = newPath();
  const hangs = (isAlways: boolean) => async (id: number) => {
    if (existsSync(marker) && !isAlways) return id;
    writeFileSync(marker, "");
    return new Promise<number>((resolve) => setTimeout(resolve, 600_000, id).unref());
  };
  expect(await context.range(0, 1, 1, 1).mapAsync(hangs(false)).count()).toBe(1);
  await expect(context.range(0, 1, 1, 1).mapAsync(hangs(true)).count()).rejects.toMatchObject({
    code: "TASK_TIMEOUT",
    message: expect.stringMatching(/partition 0.*durable\.test\.ts:\d+/s),
  });
});
