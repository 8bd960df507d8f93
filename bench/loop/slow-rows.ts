/**
 * `npm run bench loop slow-rows`: a slow function over 13 ordinary inputs with default options, next to piscina with one call for
 * each row. Both have 16 started threads. The rows block without using a core, so the times hold on a machine with fewer.
 * The last figure is the recipe for a slow function on two real cores. `npm run bench peers` installs piscina.
 */

import { mkdirSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { gzipSync } from "node:zlib";
import { type RDD, VolleyContext } from "volley";
import { SqlSession, udf } from "volley/sql";
import { checkFiles } from "../../examples/format-check.ts";
import { FIGURE_HEADINGS, figureRow } from "../kit/figure.ts";

const THREADS = 16;
const TOTAL_MS = 48_000;
const directory = mkdtempSync(join(tmpdir(), "volley-bench-"));
process.on("exit", () => rmSync(directory, { recursive: true }));

function block(ms: number): number {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
  return ms;
}

function file(name: string, contents: string | Uint8Array): string {
  writeFileSync(join(directory, name), contents);
  return join(directory, name);
}

function costsOf(weights: readonly number[]): number[] {
  const total = weights.reduce((a, b) => a + b);
  return weights.map((weight) => (TOTAL_MS * weight) / total);
}

async function timeOf(run: () => Promise<unknown>): Promise<number> {
  const start = performance.now();
  await run();
  return performance.now() - start;
}

const { Piscina } = createRequire(resolve("bench/.peers/node/package.json"))("piscina");
const pool = new Piscina({
  filename: file("thread.mjs", `export default ${block}`),
  minThreads: THREADS,
  maxThreads: THREADS,
});
const onPool = (costs: readonly number[]) => timeOf(() => Promise.all(costs.map((ms) => pool.run(ms))));
const vc = await VolleyContext.create({ master: `local[${THREADS}]`, executorMemoryMiB: 8_192, progress: false });
const session = await SqlSession.create(vc);
session.udf.register(
  "block",
  udf((ms) => block(ms), { args: ["double"], returns: "double" }),
);

const names = readdirSync("packages/engine/src", { recursive: true, encoding: "utf8" });
const sources = names.filter((name) => name.endsWith(".ts")).map((name) => resolve("packages/engine/src", name));
const even = (rows: number) => costsOf(new Array<number>(rows).fill(1));
const usual = even(300);
const bySize = costsOf(sources.slice(0, 300).map((path) => statSync(path).size));
const growing = costsOf(usual.map((_, index) => index ** 2));
const records = usual.map((ms) => ({ ms }));
const costOf = (row: unknown) => Number((row as { ms: unknown }).ms);
const csv = file(
  "rows.csv",
  `ms,text\n${even(2_000)
    .map((ms) => `${ms},${"x".repeat(1_000)}\n`)
    .join("")}`,
);
const parquet = join(directory, "rows.parquet");
await vc.parallelize(records).saveAsParquetFile(parquet, { singleFile: true });
mkdirSync(join(directory, "small"));
for (const [index, ms] of even(500).entries()) file(`small/${index}.txt`, String(ms));
const cached = vc.range(0, 3_000).cache();
const query = "SELECT 160.0::DOUBLE + 0 * range AS ms FROM range(300)";
const slowly = (costs: RDD<number>) => () => costs.map(block).collect();

const INPUTS: [name: string, costs: readonly number[], run: () => Promise<unknown>][] = [
  ["an array, even", usual, slowly(vc.parallelize(usual))],
  ["an array, by real file sizes", bySize, slowly(vc.parallelize(bySize))],
  ["an array, a growing parameter", growing, slowly(vc.parallelize(growing))],
  ["a list of 300 lines", usual, slowly(vc.textFile(file("list.txt", usual.join("\n"))).map(Number))],
  ["CSV of 2 MB", even(2_000), slowly(vc.csvFile(csv).map(costOf))],
  ["one gzip file", usual, slowly(vc.textFile(file("list.gz", gzipSync(usual.join("\n")))).map(Number))],
  [
    "one JSON array",
    usual,
    slowly(vc.jsonFile(file("rows.json", JSON.stringify(records)), { multiLine: true }).map(costOf)),
  ],
  ["one Parquet row group", usual, slowly(vc.parquetFile(parquet).map(costOf))],
  ["500 small files", even(500), slowly(vc.wholeTextFiles(join(directory, "small")).values().map(Number))],
  ["the last tenth of a cache", usual, slowly(cached.filter((id) => id >= 2_700).map(() => 160))],
  ["48 groups", even(48), slowly(cached.groupBy((id) => id % 48).map(() => 1_000))],
  ["the rows of a query", usual, slowly((await session.sql(query).rdd()).map(costOf))],
  ["a UDF", usual, () => session.sql(`SELECT block(ms) FROM (${query})`).collect()],
];

const warmUp = new Array<number>(10 * THREADS).fill(300);
await Promise.all([onPool(warmUp), slowly(vc.parallelize(warmUp))(), cached.count(), session.sql(query).collect()]);
console.log(FIGURE_HEADINGS.join("\n"));
const usualMs = await onPool(usual);
let product = 1;
for (const [name, costs, run] of INPUTS) {
  const value = (await timeOf(run)) / (costs === usual ? usualMs : await onPool(costs));
  product *= value;
  console.log(figureRow({ name: `${name}, relative to piscina`, value, unit: "times", goal: 1.6 }));
}
console.log(figureRow({ name: "geometric mean", value: product ** (1 / INPUTS.length), unit: "times", goal: 1.25 }));
await Promise.all([vc.stop(), pool.destroy()]);

async function timeOfRecipe(steals: boolean): Promise<number> {
  const optimize = steals || { disable: ["workStealing" as const] };
  await using context = await VolleyContext.create({ master: "local[2]", optimize, progress: false });
  const list = file("sources.gz", gzipSync(sources.join("\n")));
  return await timeOf(() => checkFiles(context, list, join(directory, `report-${steals}`)));
}
const serialMs = await timeOfRecipe(false);
const name = "Prettier over one gzip file on two slots, relative to no stealing";
console.log(
  figureRow({
    name,
    value: (await timeOfRecipe(true)) / serialMs,
    unit: "times",
    goal: 0.65,
    note: `${serialMs.toFixed(0)} ms without`,
  }),
);
