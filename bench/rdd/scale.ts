/**
 * `npm run bench scale` measures what large inputs and skew cost, in CPU time. Arguments select parts; the default is
 * the first three.
 *
 * - `reducers`: one map task that writes 35 MB for 30,000 reducers, relative to 4
 * - `checks`: a group-by in SQL over Parquet with a zod schema that has an enum and a minimum, relative to no schema
 * - `skew`: the largest task of a SQL join with a frequent or a null key, relative to the mean
 * - `sort`, `etl`: a sort and W17 on `--gigabytes` (4) of input, with two executors of 512 MiB and default options
 *
 * `--scale 0.1` shrinks the first three.
 */
import { mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { VolleyContext } from "volley";
import { SqlSession } from "volley/sql";
import { z } from "zod";
import { warmCpuSeconds } from "../kit/cpu-seconds.ts";
import { type DataSet, dataPath, generateData } from "../kit/data-set.ts";
import { FIGURE_HEADINGS, type Figure, figureRow } from "../kit/figure.ts";
import { usageOfTree } from "../kit/process-tree.ts";
import { sized } from "../kit/workload.ts";
import { EVENT, enrichedEvents } from "../workloads/everyday.ts";

/** The sizes of the data sets at scale 1. */
const LINES_GIGABYTES = 0.1;
const EVENTS_GIGABYTES = 0.245;
const SMALL_CLUSTER = "local-cluster[2,1,512]";

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    scale: { type: "string", default: "1" },
    gigabytes: { type: "string", default: "4" },
  },
});
const scale = Number(options.scale);
const directory = mkdtempSync(join(tmpdir(), "volley-bench-"));
const seconds = (...values: number[]) => `${values.map((value) => value.toFixed(1)).join(" and ")} CPU s`;

async function generated(dataSet: DataSet, size: number): Promise<string> {
  await generateData(dataSet, size);
  return dataPath(dataSet, size);
}

async function reducers(): Promise<Figure[]> {
  await using vc = await VolleyContext.create({ master: "local-cluster[1,1,512]" });
  const pairs = vc
    .range(0, sized(350_000, scale), 1, 1)
    .map((id): [number, string] => [id, String(id).padEnd(92, "x")]);
  // One reducer is enough to run the whole map stage.
  const cost = (count: number) => warmCpuSeconds(() => pairs.partitionBy(count).lookup(0));
  const [few, many] = [await cost(4), await cost(30_000)];
  const name = "a map task for 30,000 reducers, relative to 4";
  return [{ name, value: many / few, unit: "times", goal: 2.5, note: seconds(many, few) }];
}

async function checks(): Promise<Figure[]> {
  const path = await generated("events.parquet", scale);
  await using vc = await VolleyContext.create({ master: "local[2]" });
  const session = await SqlSession.create(vc);
  const schema = EVENT.extend({ device: z.enum(["phone", "desktop", "tablet"]), quantity: z.int().min(0) });
  // Each run reads the files again, because a DataFrame remembers that its files have passed the check.
  const cost = (isChecked: boolean) =>
    warmCpuSeconds(() => {
      (isChecked ? session.read.parquet(path, { schema }) : session.read.parquet(path)).createOrReplaceTempView(
        "events",
      );
      const totals = session.sql(`SELECT country, sku, sum(quantity * price) AS revenue FROM events
        WHERE quantity > 0 AND device <> 'tablet' GROUP BY country, sku`);
      return totals.write.csv(join(directory, "totals"), { mode: "overwrite" });
    });
  const [plain, checked] = [await cost(false), await cost(true)];
  const name = "a SQL group-by with a checked schema, relative to none";
  return [{ name, value: checked / plain, unit: "times", goal: 1.5, note: seconds(checked, plain) }];
}

async function skew(): Promise<Figure[]> {
  await using vc = await VolleyContext.create({ master: SMALL_CLUSTER });
  const maxPartitionBytes = Math.ceil(2 ** 22 * Math.min(1, scale));
  const session = await SqlSession.create(vc, {
    autoBroadcastJoinThreshold: -1,
    shufflePartitions: 16,
    maxPartitionBytes,
  });
  const rows = sized(2_000_000, scale);
  session.range(0, rows).repartition(16).createOrReplaceTempView("facts");
  session.range(0, rows / 20).createOrReplaceTempView("keys");
  const stageToReads = new Map<number, number[]>();
  vc.addListener({
    onTaskEnd({ stageId, metrics }) {
      stageToReads.set(stageId, [...(stageToReads.get(stageId) ?? []), metrics["shuffleBytesRead"] ?? 0]);
    },
  });
  const figures: Figure[] = [];
  for (const key of ["7", "NULL"]) {
    const facts = `SELECT id, CASE WHEN hash(id) % 2 = 0 THEN ${key} ELSE id % ${rows / 20} END AS k FROM facts`;
    // The filter leaves no rows, and needs both sides, so the join is the last stage.
    await session
      .sql(`SELECT f.id FROM (${facts}) f LEFT JOIN keys ON f.k = keys.id WHERE f.id + coalesce(keys.id, 0) < 0`)
      .collect();
    const reads = stageToReads.get(Math.max(...stageToReads.keys()))!;
    const value = (Math.max(...reads) * reads.length) / reads.reduce((sum, bytes) => sum + bytes);
    const name = `the largest task of a SQL join in which half of the keys are ${key}, relative to the mean`;
    figures.push({ name, value, unit: "times", goal: 2, note: `${reads.length} tasks` });
  }
  return figures;
}

/** Runs a job that saves as many rows as its input has lines. `count` reads them back, which is not measured. */
async function largeJob(
  name: string,
  input: string,
  save: (vc: VolleyContext, output: string) => Promise<unknown>,
  count: (vc: VolleyContext, output: string) => Promise<number>,
  expected: number,
): Promise<Figure[]> {
  await using vc = await VolleyContext.create({ master: SMALL_CLUSTER });
  const [output, before, start] = [join(directory, "output"), usageOfTree(process.pid), performance.now()];
  await save(vc, output);
  const [wall, after] = [(performance.now() - start) / 1000, usageOfTree(process.pid)];
  const rows = await count(vc, output);
  if (rows !== expected) throw new Error(`${name} saved ${rows} rows instead of ${expected}`);
  rmSync(output, { recursive: true });
  const size = `${(statSync(input).size / 1e9).toFixed(2)} GB`;
  const memory = `peaks of the driver and both executors: ${Math.round(after.peakBytes / 2 ** 20)} MiB in total`;
  const note = `${wall.toFixed(0)} s, ${seconds(after.cpuSeconds - before.cpuSeconds)}; ${memory}`;
  return [
    {
      name: `${name} of ${size} with 512 MiB executors`,
      value: vc.summary().tasksFailed,
      unit: "failed tasks",
      goal: 0,
      note,
    },
  ];
}

function scaleFor(gigabytesAtOne: number): number {
  return Math.ceil((100 * Number(options.gigabytes)) / gigabytesAtOne) / 100;
}

async function sort(): Promise<Figure[]> {
  const size = scaleFor(LINES_GIGABYTES);
  const lines = await generated("lines", size);
  const save = (vc: VolleyContext, output: string) =>
    vc
      .textFile(lines)
      .sortBy((line) => line)
      .saveAsTextFile(output);
  return largeJob("a sort", lines, save, (vc, output) => vc.textFile(output).count(), Math.ceil(1_000_000 * size));
}

async function etl(): Promise<Figure[]> {
  const size = scaleFor(EVENTS_GIGABYTES);
  const [events, users] = [await generated("events.json", size), await generated("users.json", size)];
  const save = (vc: VolleyContext, output: string) => enrichedEvents(vc, events, users).saveAsParquetFile(output);
  return largeJob("the ETL job", events, save, (vc, output) => vc.parquetFile(output).count(), sized(1_000_000, size));
}

const PARTS = new Map(Object.entries({ reducers, checks, skew, sort, etl }));

try {
  console.log(FIGURE_HEADINGS.join("\n"));
  for (const name of positionals.length > 0 ? positionals : ["reducers", "checks", "skew"]) {
    const measure = PARTS.get(name);
    if (measure === undefined) throw new Error(`unknown part ${name}; the parts are ${[...PARTS.keys()].join(", ")}`);
    console.log((await measure()).map(figureRow).join("\n"));
  }
} finally {
  rmSync(directory, { recursive: true, force: true });
}
