/** A task that waits in its 150th of 600 rows is a quarter done, wherever those rows come from. */

import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, beforeAll, expect, it } from "vitest";
import { type RDD, VolleyContext, type VolleyEvent } from "volley";
import { SqlSession } from "volley/sql";

const directory = mkdtempSync(join(tmpdir(), "progress-"));
const ROWS = Array.from({ length: 600 }, (_, at) => ({ id: 1000 + at }));
const LINES = ROWS.map((row) => `${JSON.stringify(row)}\n`).join("");
let vc: VolleyContext;
let session: SqlSession;
let reports: Extract<VolleyEvent, { kind: "taskProgress" }>[] = [];

beforeAll(async () => {
  // The gate counts its calls in the task's copy of a variable.
  const warnings = { CAPTURE_MODIFIED: "ignore" } as const;
  vc = await VolleyContext.create({
    master: "local[1]",
    eventLogDir: join(directory, "events"),
    logLevel: "error",
    warnings,
  });
  vc.addListener({ onEvent: (event) => void (event.kind === "taskProgress" && reports.push(event)) });
  session = await SqlSession.create(vc);
  await vc.parallelize(ROWS).saveAsParquetFile(join(directory, "parquet"));
});
afterAll(async () => {
  await vc.stop();
  rmSync(directory, { recursive: true });
});

function file(name: string, contents: string | Uint8Array): string {
  writeFileSync(join(directory, name), contents);
  return join(directory, name);
}

/** Each row takes a moment, so that the task meets several ticks. */
function gateAt(path: string) {
  let calls = 0;
  return () => {
    calls++;
    const cell = new Int32Array(new SharedArrayBuffer(4));
    if (calls <= 150) Atomics.wait(cell, 0, 0, 1);
    while (calls === 151 && !existsSync(path)) Atomics.wait(cell, 0, 0, 10);
  };
}

type Counted = Pick<RDD<never>, "count">;

const array = (partitions = 1) => vc.parallelize(ROWS, partitions);
const pairs = () => array().keyBy(({ id }) => id);

it.each<[string, (gate: () => void) => Counted | Promise<Counted>]>([
  ["an array", (gate) => array().map(gate)],
  ["a range", (gate) => vc.range(600).map(gate)],
  ["a gzip file", (gate) => vc.textFile(file("rows.txt.gz", gzipSync(LINES))).map(gate)],
  ["a CSV file", (gate) => vc.csvFile(file("rows.csv", `id\n${ROWS.map(({ id }) => id).join("\n")}`)).map(gate)],
  ["compressed JSON", (gate) => vc.jsonFile(file("rows.json.gz", gzipSync(LINES))).map(gate)],
  ["a Parquet file", (gate) => vc.parquetFile(join(directory, "parquet")).map(gate)],
  ["coalesced partitions", (gate) => array(6).coalesce(1).map(gate)],
  ["a cache", (gate) => array().cache().map(gate)],
  ["groups", (gate) => pairs().groupByKey().map(gate)],
  ["a join", (gate) => pairs().join(pairs()).map(gate)],
  ["a sort", (gate) => pairs().sortByKey().map(gate)],
  ["a query", async (gate) => (await session.sql("select * from range(600)").rdd()).map(gate)],
  ["mapPartitions", (gate) => array().mapPartitions((rows) => Array.from(rows, gate))],
  [
    "filtered calls",
    (gate) =>
      vc
        .range(1200)
        .filter((n) => n % 2 > 0)
        .mapAsync(async () => gate(), { concurrency: 1 }),
  ],
])("reports the rows and the share of %s", async (name, build) => {
  reports = [];
  const counted = (await build(gateAt(join(directory, name)))).count();
  try {
    await expect.poll(() => reports.at(-1)?.rowsDone, { timeout: 20_000 }).toBe(150);
    expect(reports.at(-1)?.share).toBeCloseTo(0.25, 1);
  } finally {
    file(name, "");
    await counted;
  }
});

it("reports the progress of DuckDB, and stores no report", async () => {
  reports = [];
  const controller = new AbortController();
  const query = session.sql("select max(md5(range::varchar)) from range(2000000000)");
  const cancelled = expect(query.collect({ signal: controller.signal })).rejects.toMatchObject({ code: "CANCELLED" });
  await expect.poll(() => new Set(reports.map(({ share }) => share).filter(Boolean)).size).toBeGreaterThan(1);
  controller.abort();
  await cancelled;
  await vc.stop();
  const [log = ""] = readdirSync(join(directory, "events"));
  const text = readFileSync(join(directory, "events", log), "utf8");
  expect([text.includes("taskEnd"), text.includes("taskProgress")]).toEqual([true, false]);
});
