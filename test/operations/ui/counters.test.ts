/** The rows and bytes that stages report, compared with inputs of a known size, and the files of the profiler. */

import { readFileSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import type { Profiler } from "node:inspector";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { globSync } from "tinyglobby";
import { expect, it } from "vitest";
import type { RDD } from "volley";
import { ROOT } from "../../../scripts/workspace.mjs";
import { startFixture } from "../../data/formats/kit.ts";
import { temporaryDirectory } from "../../kit/marker-files.ts";
import { runVolley } from "../../kit/volley-command.ts";

const { vc, put, newPath } = await startFixture();
const ROWS = 150_000;
const lines = (line: (index: number) => string) =>
  Array.from({ length: ROWS }, (_, index) => `${line(index)}\n`).join("");
const text = lines((index) => `${index},some words of a line`);

/** Returns what the tasks of one action have read. The partitions are planned first, which can take a job. */
async function readBy(rdd: RDD<unknown>) {
  await rdd.getNumPartitions();
  const before = vc.summary();
  const { rowsRead, bytesRead } = { ...before };
  await rdd.foreach((row) => void JSON.stringify(row));
  return { rows: vc.summary().rowsRead - rowsRead, bytes: vc.summary().bytesRead - bytesRead };
}

it.each([
  ["plain.txt", text, (path: string) => vc.textFile(path, 7)],
  ["zipped.txt.gz", gzipSync(text), (path: string) => vc.textFile(path)],
  ["plain.csv", text, (path: string) => vc.csvFile(path, { header: false, minPartitions: 7 })],
  [
    "plain.json",
    lines((id) => JSON.stringify({ id, name: "a name" })),
    (path: string) => vc.jsonFile(path, { minPartitions: 7 }),
  ],
] as const)("counts the rows and bytes of %s once, also while filling a cache", async (name, contents, read) => {
  const path = put(name, contents);
  const rdd: RDD<unknown> = read(path);
  for (const { rows, bytes } of [await readBy(rdd), await readBy(rdd.cache())]) {
    expect(rows).toBe(ROWS);
    // Each task of CSV or JSON also reads the first 16 KiB of the file, to describe it. One reads the last 64 KiB of CSV, for totals.
    const { size } = statSync(path);
    const extraMax = /\.(csv|json)$/.test(name) ? (7 * 16 + (name.endsWith("csv") ? 64 : 0)) * 1024 : size / 100;
    expect(bytes - size).toSatisfy((extra: number) => extra >= 0 && extra <= extraMax);
  }
  expect(await readBy(rdd)).toEqual({ rows: ROWS, bytes: 0 });
});

it("counts no more bytes than Parquet files have", async () => {
  const path = newPath();
  await vc
    .range(0, ROWS, 1, 1)
    .map((id) => ({ id, random: Math.random() }))
    .saveAsParquetFile(path, { compression: "none" });
  const { size } = statSync(globSync("*.parquet", { cwd: path, absolute: true })[0]!);
  const { rows, bytes } = await readBy(vc.parquetFile(path, { minPartitions: 1 }));
  expect(rows).toBe(ROWS);
  expect(bytes / size).toBeCloseTo(1, 1);
});

it("volley run --profile writes a report, and profileFile a profile with the lines of TypeScript", async () => {
  const cwd = temporaryDirectory();
  symlinkSync(join(ROOT, "node_modules"), join(cwd, "node_modules"));
  const script = `import { VolleyContext } from "volley";
interface Removed { lines: number }
function spin(milliseconds: number) {
  let turns = 0;
  for (const end = Date.now() + milliseconds; Date.now() < end; ) turns++;
  return turns;
}
const vc = await VolleyContext.create({ master: "local[2]" });
await vc.range(0, 4, 1, 4).map(() => spin(100)).collect();
await vc.stop();`;
  writeFileSync(join(cwd, "main.mts"), script);
  const { stderr } = await runVolley(["run", "--profile", "main.mts"], {
    cwd,
    env: { ...process.env, VOLLEY_EVENT_LOG_DIR: "logs" },
  });
  expect(stderr).toContain("volley-report.html");
  expect(readFileSync(join(cwd, "volley-report.html"), "utf8")).toMatch(
    /"name":"spin","file":"[^"]*main.mts","line":3,/,
  );

  await runVolley(["run", "main.mts"], { cwd, env: { ...process.env, VOLLEY_PROFILE_FILE: "run.cpuprofile" } });
  const {
    nodes,
    samples = [],
    timeDeltas = [],
  }: Profiler.Profile = JSON.parse(readFileSync(join(cwd, "run.cpuprofile"), "utf8"));
  const spins = nodes
    .filter(({ callFrame }) => callFrame.functionName === "spin")
    .flatMap(({ id, children = [] }) => [id, ...children]);
  const microseconds = samples.reduce((sum, id, at) => sum + (spins.includes(id) ? timeDeltas[at + 1]! : 0), 0);
  expect(microseconds).toBeGreaterThan(200_000);
});
