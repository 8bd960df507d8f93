/** `durable`, `idempotencyKey` and `taskTimeoutMs`. The fuzzer's reruns cover the lineages, and the nightly test real kills. */

import {
  appendFileSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { tableFromArrays } from "apache-arrow";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { type BadRecord, type RDD, VolleyContext } from "volley";
import { currentDate, type DataFrame, SqlSession } from "volley/sql";
import { z } from "zod";
import { warningsOf, warningWith } from "../kit/warnings.ts";
import { CallLog } from "./durable-kit.ts";

const root = mkdtempSync(join(tmpdir(), "volley-durable-"));
const REUSED = expect.stringMatching(/reuses .* partitions in .* not compared.*new revision/);
let paths = 0;
const newPath = () => join(root, `path-${paths++}`);
const rowsIn = (path: string) => join(path, String(readdirSync(path)[0]));
/** Leaves what a driver leaves that is killed before its last partition. */
function interrupt(path: string): void {
  for (const name of ["part-00002", "_SUCCESS"]) rmSync(join(rowsIn(path), name));
}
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
    const calls = new CallLog(newPath());
    const shifted = (id: number) => {
      calls.add();
      return id + offset;
    };
    const run = (context: VolleyContext) => context.range(0, 8).map(shifted).durable(path);
    await run(vc);
    interrupt(path);
    const warnings = warningsOf(other);
    const stored = run(other);
    offset = 100;
    expect(await (await stored).glom().collect()).toEqual([
      [0, 1],
      [2, 3],
      [4, 5],
      [6, 7],
    ]);
    expect([calls.value, warnings]).toEqual([8 + 2, [expect.stringContaining("reuses 3 of 4 partitions")]]);
  });

  it.each([
    ["a number", 1, 2],
    ["a flag", true, false],
    ["a date", new Date(1), new Date(2)],
    ["a set", new Set(["a"]), new Set(["b"])],
    ["a key", { a: 1 }, { b: 1 }],
    ["a large array", new Float64Array(200_000).fill(1), new Float64Array(200_000).fill(2)],
  ])("computes the rows again if %s that a function captures has changed", async (_, before, after) => {
    const path = newPath();
    const run = async (value: unknown) =>
      (
        await vc
          .range(0, 1)
          .map(() => ({ value }))
          .durable(path)
      ).collect();
    const warnings = warningsOf(vc);
    await run(before);
    await run(structuredClone(before));
    expect([warnings, readdirSync(path).length]).toEqual([[REUSED], 1]);
    expect(await run(after)).toEqual([{ value: after }]);
    expect(await run(after)).toEqual([{ value: after }]);
    expect(warnings).toEqual([REUSED, expect.stringMatching(/because map .*durable\.test\.ts.*has changed/), REUSED]);
  });

  it("keeps the finished partitions for the revision that its warning gives", async () => {
    const path = newPath();
    const warnings = warningsOf(vc);
    const calls = new CallLog(newPath());
    const ids = vc.range(0, 4, 1, 4);
    await ids.map((id) => id).durable(path);
    interrupt(path);
    const fixed = ids.map((id) => {
      calls.add();
      return id + 10;
    });
    expect(await (await fixed.durable(path)).collect()).toEqual([10, 11, 12, 13]);
    const revision = /revision: "(\w+)"/.exec(String(warnings[0]))?.[1];
    expect(await (await fixed.durable(path, { revision })).collect()).toEqual([0, 1, 12, 3]);
    expect([calls.value, warnings.length]).toEqual([4 + 1, 1]);
  });

  it("compares broadcasts, and the values with which a cache was filled", async () => {
    const path = newPath();
    const run = async (sent: number, cachedWith: number) => {
      const broadcast = vc.broadcast({ sent });
      let offset = cachedWith;
      const rows = vc
        .range(0, 1)
        .map(() => broadcast.value.sent + offset)
        .cache();
      await rows.count();
      offset = 0;
      return (await rows.durable(path)).sum();
    };
    expect([await run(1, 10), await run(1, 10), await run(2, 10), await run(2, 20)]).toEqual([11, 11, 12, 22]);
    expect(readdirSync(path)).toHaveLength(3);
  });

  it("compares the values with which an earlier action has written a shuffle", async () => {
    const path = newPath();
    const run = async (writtenWith: number) => {
      let factor = writtenWith;
      const sums = vc
        .range(0, 3)
        .map((id): [number, number] => [0, id * factor])
        .reduceByKey((a, b) => a + b);
      await sums.count();
      factor = 0;
      return (await sums.durable(path)).values().sum();
    };
    expect([await run(1), await run(1), await run(100), readdirSync(path).length]).toEqual([3, 3, 300, 2]);
  });

  const Rates = z.object({ DURABLE_RATE_EUR: z.string() });
  const variables = process.env;
  it.each<[string, (currency: string) => string | undefined, "known" | "unknown"]>([
    ["names it", () => process.env["DURABLE_RATE_EUR"], "known"],
    ["names it through an alias", () => variables["DURABLE_RATE_EUR"], "known"],
    ["builds its name", (currency) => process.env[`DURABLE_RATE_${currency}`], "unknown"],
    ["builds its name for an alias", (currency) => variables[`DURABLE_RATE_${currency}`], "unknown"],
    ["parses the environment", () => Rates.parse(process.env).DURABLE_RATE_EUR, "unknown"],
  ])("sees a changed variable in a function that %s", async (_, read, name) => {
    onTestFinished(() => void vi.unstubAllEnvs());
    const path = newPath();
    const warnings = warningsOf(vc);
    for (const [index, rate] of ["1", "1", "2"].entries()) {
      vi.stubEnv("DURABLE_RATE_EUR", rate).stubEnv("DURABLE_OTHER", String(index));
      expect(await (await vc.parallelize(["EUR"]).map(read).durable(path)).collect()).toEqual([rate]);
    }
    expect(readdirSync(path)).toHaveLength(name === "known" ? 2 : 3);
    expect(warnings[name === "known" ? 1 : 0]).toMatch(
      name === "known" ? /DURABLE_RATE_EUR has changed/ : /environment variables.*revision/,
    );
  });

  it("sees a change in what a loaded module imports or reads", async () => {
    onTestFinished(() => void vi.unstubAllEnvs());
    const path = newPath();
    const module = join(root, "convert.cjs");
    const code =
      'exports.inputs = `in/*.csv`; exports.rate = require("./rate.cjs") * process.env.DURABLE_FEE; /** Done. */';
    writeFileSync(module, code);
    const convert = new Function("require", `return () => require(${JSON.stringify(module)}).rate`)(
      createRequire(module),
    );
    const counts: number[] = [];
    for (const [rate, fee] of ["11", "11", "21", "22"]) {
      writeFileSync(join(root, "rate.cjs"), `module.exports = ${rate};`);
      vi.stubEnv("DURABLE_FEE", fee);
      await vc.range(0, 1).map(convert).durable(path);
      counts.push(readdirSync(path).length);
    }
    expect(counts).toEqual([1, 1, 2, 3]);
  });

  it("warns that it stores the results of onError", async () => {
    const warnings = warningsOf(vc);
    const call = async (id: number) => (id === 1 ? Promise.reject(new Error("unavailable")) : id);
    await vc
      .range(0, 4, 1, 1)
      .mapAsync(call, { onError: () => -1 })
      .durable(newPath());
    expect(warnings).toContainEqual(expect.stringContaining("durable stores the results of onError"));
  });

  it("reuses the rows of a cursor only with a revision", async () => {
    const run = async (path: string, value: number, revision?: string) => {
      const rows = vc.fromAsyncIterable(Readable.from([value]));
      return (await rows.durable(path, { revision })).sum();
    };
    const [plain, promised] = [newPath(), newPath()];
    const warnings = warningsOf(vc);
    expect([await run(promised, 1, "v1"), await run(promised, 2, "v1"), warnings]).toEqual([1, 1, []]);
    expect([await run(plain, 1), await run(plain, 2)]).toEqual([1, 2]);
    expect(warnings).toEqual(Array(2).fill(expect.stringContaining("cannot compare the rows of fromAsyncIterable")));
  });

  it.each([false, true])("computes the rows of a changed input again, with a shuffle: %s", async (isShuffled) => {
    const [input, path] = [newPath(), newPath()];
    const warnings = warningsOf(vc);
    const run = async () =>
      (
        await (isShuffled ? vc.textFile(input).distinct() : vc.textFile(input)).durable(path, { revision: "v1" })
      ).count();
    writeFileSync(input, "a\nb\n");
    expect(await run()).toBe(2);
    appendFileSync(input, "c\n");
    expect([await run(), warnings]).toEqual([3, [warningWith("RESULTS_NOT_REUSED", `${input} has changed`)]]);
  });

  it("tells a correction with the old size and modification time from a restored input", async () => {
    const [input, path, calls] = [newPath(), newPath(), new CallLog(newPath())];
    async function runWith(text: string) {
      writeFileSync(`${input}.new`, text);
      utimesSync(`${input}.new`, 1000, 1000);
      renameSync(`${input}.new`, input);
      const rows = vc.textFile(input, 1).map((line) => {
        calls.add();
        return line;
      });
      return [await (await rows.durable(path, { revision: "v1" })).collect(), calls.value];
    }
    expect(await runWith("a")).toEqual([["a"], 1]);
    expect(await runWith("a")).toEqual([["a"], 1]);
    expect(await runWith("b")).toEqual([["b"], 2]);
  });

  it.each([2 ** 20, 2 ** 28 + 1])("sees a correction of one byte in a file of %i bytes", async (size) => {
    const [input, path] = [newPath(), newPath()];
    for (const letter of "ab") {
      writeFileSync(input, `${"x\n".repeat(10_000)}${letter}\n`);
      truncateSync(input, size);
      utimesSync(input, 1000, 1000);
      const firstLines = vc.textFile(input, 1).mapPartitions(() => [0]);
      await firstLines.durable(path, { revision: "v1" });
    }
    expect(readdirSync(path)).toHaveLength(2);
  });

  it("sees that a path is listed twice", async () => {
    const input = `${newPath()}.csv`;
    writeFileSync(input, "n\n1\n");
    const session = await SqlSession.create(vc);
    const routes = [
      async (paths: string[]) => vc.textFile(paths).repartition(1),
      (paths: string[]) => session.read.csv(paths).rdd(),
    ];
    for (const read of routes) {
      const path = newPath();
      for (const paths of [[input], [input, input]]) {
        const rows: RDD<unknown> = await read(paths);
        expect(await (await rows.durable(path, { revision: "v1" })).count()).toBe(await rows.count());
      }
    }
  });

  it("tells apart other rows, other splits and swapped inputs, even with the same revision", async () => {
    const [path, a, b] = [newPath(), newPath(), newPath()];
    writeFileSync(a, "1\n2\n");
    writeFileSync(b, "2\n3\n");
    const rdds: RDD<unknown>[] = [
      vc.parallelize([1, 2], 1),
      vc.parallelize([1, 3], 1),
      vc.fromArrow(tableFromArrays({ id: [1] }), 1),
      vc.fromArrow(tableFromArrays({ id: [2] }), 1),
      vc.range(0, 8, 1, 2),
      vc.range(0, 8, 1, 3),
      vc.textFile(a).subtract(vc.textFile(b)),
      vc.textFile(b).subtract(vc.textFile(a)),
    ];
    for (const rdd of rdds)
      expect(await (await rdd.durable(path, { revision: "v1" })).glom().collect()).toEqual(await rdd.glom().collect());
  });

  it("rejects foreign files, and an invalid revision", async () => {
    const foreign = newPath();
    mkdirSync(foreign);
    writeFileSync(join(foreign, "part-00000"), "");
    await expect(vc.range(0, 8).durable(foreign)).rejects.toMatchObject({ code: "OUTPUT_EXISTS" });
    await expect(vc.range(0, 8).durable(newPath(), { revision: "" })).rejects.toMatchObject({
      code: "INVALID_ARGUMENT",
    });
  });

  it.each<[string, (part: string, sibling: string, ofOtherPlan: string) => void]>([
    ["another partition", (part, sibling) => copyFileSync(sibling, part)],
    ["another plan", (part, _, ofOtherPlan) => copyFileSync(ofOtherPlan, part)],
    ["a truncated copy", (part) => truncateSync(part, statSync(part).size - 8)],
  ])("does not read a part that is %s", async (_, damage) => {
    const [path, otherPath] = [newPath(), newPath()];
    await vc.range(0, 8).durable(path);
    await vc.range(8, 16).durable(otherPath);
    damage(join(rowsIn(path), "part-00001"), join(rowsIn(path), "part-00002"), join(rowsIn(otherPath), "part-00001"));
    await expect((await vc.range(0, 8).durable(path)).collect()).rejects.toMatchObject({ code: "FILE_DAMAGED" });
  });

  it("keeps the partitions of paid calls on a list, with other slots and another concurrency", async () => {
    const [path, calls] = [newPath(), new CallLog(newPath())];
    const run = async (context: VolleyContext, concurrency: number) => {
      const call = async (id: number) => {
        calls.add();
        return id;
      };
      const answers = context.parallelize([0, 1, 2, 3, 4, 5, 6, 7]).mapAsync(call, { concurrency, maxCalls: 100 });
      return [await (await answers.durable(path)).sum(), calls.value];
    };
    expect(await run(vc, 8)).toEqual([28, 8]);
    interrupt(path);
    expect(await run(other, 2)).toEqual([28, 8 + 2]);
  });

  it.each([false, true])("reports the bad records of reused rows, with a shuffle: %s", async (isShuffled) => {
    const [input, path] = [newPath(), newPath()];
    mkdirSync(input);
    for (const id of [0, 1, 2, 3]) writeFileSync(join(input, `${id}.json`), `{"id":${id}}\n{"id":"bad ${id}"}\n`);
    const run = async (context: VolleyContext) => {
      const badRecords = context.collectionAccumulator<BadRecord>();
      const rows = context.jsonFile(input, { schema: z.object({ id: z.number() }), badRecords });
      await (isShuffled ? rows.repartition(2) : rows).durable(path);
      return badRecords.value.map(({ text }) => text).sort();
    };
    const first = await run(vc);
    expect(first).toHaveLength(4);
    if (!isShuffled) interrupt(path);
    expect([await run(other), await run(vc), readdirSync(path).length]).toEqual([first, first, 1]);
  });

  it.each([false, true])("compares the options of a DataFrame's reader, behind a cache: %s", async (isCached) => {
    const [input, path] = [`${newPath()}.csv`, newPath()];
    writeFileSync(input, "name,city\nAda,NA\nBo,Oslo\n");
    const run = async (context: VolleyContext, options: { nullValue?: string }) => {
      const people = (await SqlSession.create(context)).read.csv(input, options).where((c) => c["city"]!.isNotNull());
      return (await (await (isCached ? people.cache() : people).rdd()).durable(path)).count();
    };
    expect([await run(vc, {}), await run(other, {}), await run(vc, { nullValue: "NA" })]).toEqual([2, 2, 1]);
    expect(readdirSync(path)).toHaveLength(2);
  });

  it.each<[string, (session: SqlSession) => DataFrame<object>]>([
    ["now()", (session) => session.sql`select year(now()) t`],
    ["current_date in a filter", (session) => session.sql`from range(1) where current_date > date '2020-01-01'`],
    ["Spark's unix_timestamp()", (session) => session.sparkSql`select unix_timestamp() + 1 t`],
    ["currentDate", (session) => session.range(1).select(() => ({ t: currentDate() }))],
    ["random()", (session) => session.sql`select random() t`],
    ["a sample without a seed", (session) => session.sql`from range(100) using sample 5`],
    ["now() behind a cache", (session) => session.sql`select year(now()) t`.cache()],
  ])("reuses the rows of a query with %s only with a revision", async (_, query) => {
    const runTwice = async (revision?: string) => {
      const path = newPath();
      for (let run = 0; run < 2; run++)
        await (await query(await SqlSession.create(vc)).rdd()).durable(path, { revision });
      return readdirSync(path).length;
    };
    const warnings = warningsOf(vc);
    expect(await runTwice("v1")).toBe(1);
    expect(warnings).toEqual([]);
    expect(await runTwice()).toBe(2);
    expect(warnings).toEqual(Array(2).fill(expect.stringMatching(/cannot compare .* reads the clock/)));
  });

  it("says that it reuses rows, unless it has a revision", async () => {
    const file = newPath();
    writeFileSync(file, "2");
    const context = await VolleyContext.create({ master: "local[1]" });
    onTestFinished(() => context.stop());
    const warnings = warningsOf(context);
    const warningsOfRerun = async (rows: RDD<number>, revision?: string) => {
      const path = newPath();
      await rows.durable(path, { revision });
      expect(warnings).toEqual([]);
      await rows.durable(path, { revision });
      return warnings.splice(0);
    };
    const warning = [REUSED];
    const read = context.range(0, 3).map((id) => id * Number(readFileSync(file, "utf8")));
    expect(await warningsOfRerun(read)).toEqual(warning);
    expect(await warningsOfRerun(read, "v1")).toEqual([]);
    const rates = await context.setup(() => ({ euro: Number(readFileSync(file, "utf8")) }));
    const converted = context.range(0, 3).map((id) => id * rates.euro);
    expect(await warningsOfRerun(converted)).toEqual(warning);
    context.addFile(file);
    expect(await warningsOfRerun(converted)).toEqual(warning);
  });

  it("recognizes a query of an RDD, although other slots plan it in another way", async () => {
    const path = newPath();
    for (const context of [vc, other]) {
      const session = await SqlSession.create(context);
      const ids = session.createDataFrame(context.range(0, 9).map((id) => ({ id })));
      await (await ids.join(session.createDataFrame([{ id: 1 }]), "id").rdd()).durable(path);
    }
    expect(readdirSync(path)).toHaveLength(1);
  });

  it("counts only the files of a table that a query reads", async () => {
    const [table, path] = [newPath(), newPath()];
    const session = await SqlSession.create(vc);
    const ingest = (day: string) =>
      vc
        .parallelize(
          [1, 2].map((id) => ({ day, id })),
          1,
        )
        .saveAsDeltaTable(table, { mode: "append", partitionBy: ["day"] });
    const run = async () => {
      const monday = session.sql`select * from ${session.read.delta(table)} where day = 'monday'`;
      return [await (await (await monday.rdd()).durable(path)).count(), readdirSync(path).length];
    };
    await ingest("monday");
    expect(await run()).toEqual([2, 1]);
    await ingest("tuesday");
    expect(await run()).toEqual([2, 1]);
    await ingest("monday");
    expect(await run()).toEqual([4, 2]);
  });

  it.each([false, true])("lets two drivers overlap, with a shuffle: %s", async (isShuffled) => {
    const path = newPath();
    const run = async (context: VolleyContext) => {
      const ids = context.range(0, 100);
      return (await (isShuffled ? ids.repartition(5) : ids).durable(path)).sum();
    };
    expect(await Promise.all([run(vc), run(other)])).toEqual([4950, 4950]);
  });

  it("keeps the column types of a DataFrame, and reuses its rows", async () => {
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
    expect(warnings).toEqual([REUSED]);
    appendFileSync(input, '{"id":2}\n');
    const changed = await (await SqlSession.create(vc)).read.json(input).rdd();
    expect(await (await changed.durable(path)).count()).toBe(2);
  });

  it.each(["csvFile", "jsonFile"] as const)("keeps single partitions of %s", async (method) => {
    const [input, path] = [newPath(), newPath()];
    mkdirSync(input);
    for (const id of [0, 1, 2, 3])
      writeFileSync(join(input, `${id}.txt`), method === "csvFile" ? `id\n${id}\n` : `{"id":${id}}\n`);
    const calls = new CallLog(newPath());
    const run = async (context: VolleyContext) => {
      const rows = context[method as "jsonFile"]<{ id: unknown }>(input).map(({ id }) => {
        calls.add();
        return Number(id);
      });
      return [await (await rows.durable(path)).sum(), calls.value];
    };
    expect(await run(vc)).toEqual([6, 4]);
    interrupt(path);
    expect(await run(other)).toEqual([6, 4 + 1]);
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
    expect(warnings).toEqual([REUSED]);
    await run(other, true);
    expect(warnings).toHaveLength(2);
  });

  it.each(["array", "RDD"])("warns only if the %s of a DataFrame has changed", async (kind) => {
    await using context = await VolleyContext.create({ master: "local[1]" });
    const [path, warnings, session] = [newPath(), warningsOf(context), await SqlSession.create(context)];
    const counts: number[] = [];
    for (const id of [1, 1, 2]) {
      const frame = session.createDataFrame(kind === "array" ? [{ id }] : context.range(0, 1).map(() => ({ id })));
      await (await frame.rdd()).durable(path);
      counts.push(warnings.filter((text) => text.includes("computes all rows again")).length);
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
      expect(commits).toMatchObject(Array(4).fill({ version: 0 }));
      expect(commits.map(({ rows }) => rows).sort()).toEqual([0, 0, 0, 10]);
      expect(warnings).toEqual(Array(2).fill(warningWith("SAVE_SKIPPED", "saves nothing")));
      expect(readdirSync(table).filter((name) => name.endsWith(".parquet"))).toHaveLength(1);
      await rowsOf(vc).saveAsDeltaTable(table, { mode: "append", idempotencyKey: "tuesday" });
      expect(await vc.deltaTable(table).count()).toBe(20);
    },
  );

  it("is not used up by an append without rows", async () => {
    const [table, schema] = [newPath(), z.object({ id: z.number() })];
    const options = { schema, mode: "append", idempotencyKey: "monday" } as const;
    const none = rowsOf(vc).filter(() => false);
    for (const rows of [none, none, rowsOf(vc), rowsOf(vc)]) await rows.saveAsDeltaTable(table, options);
    expect(await vc.deltaTable(table).count()).toBe(10);
  });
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
