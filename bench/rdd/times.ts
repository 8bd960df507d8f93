/** Measures sorts and groupings by Dates with microseconds and by Temporal values, beside Dates of whole milliseconds. */

import assert from "node:assert/strict";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { type RDD, VolleyContext } from "volley";
import { z } from "zod";
import { warmCpuSeconds } from "../kit/cpu-seconds.ts";
import { inDirectory } from "../kit/in-directory.ts";

const { values } = parseArgs({
  options: { rows: { type: "string", default: "1000000" }, runs: { type: "string", default: "5" } },
});
const ROWS = Number(values.rows);
const MICROSECONDS_PER_YEAR = 31_536e9;

type Rows = RDD<{ id: number; at: unknown }>;

const JOBS = {
  sortBy: async (rows: Rows) => {
    // Every sorted row is created, as for a function or a writer.
    const count = await rows
      .sortBy(({ at }) => at)
      .aggregate(
        0,
        (n, row) => n + Number(row.at !== null),
        (a, b) => a + b,
      );
    assert.equal(count, ROWS);
  },
  reduceByKey: (rows: Rows) =>
    rows
      .map(({ at }) => [at, 1] as const)
      .reduceByKey((a, b) => a + b)
      .count(),
};

await using vc = await VolleyContext.create({ logLevel: "error" });
await inDirectory(async (directory) => {
  /** Returns cached rows whose times are scattered over a year, and are multiples of `step` microseconds. */
  async function rowsOf(name: string, step: number, at: z.ZodType = z.date()): Promise<Rows> {
    const path = join(directory, name);
    const microsecondsOf = (id: number) =>
      Math.floor((((id * 0.618033988749895) % 1) * MICROSECONDS_PER_YEAR) / step) * step;
    await vc
      .range(ROWS)
      .map((id) => ({ id, at: new Temporal.Instant(BigInt(1_767_225_600e6 + microsecondsOf(id)) * 1000n) }))
      .saveAsParquetFile(path);
    return vc.parquetFile(path, { schema: z.object({ id: z.number(), at }) }).cache();
  }

  const whole = await rowsOf("whole", 1000);
  const exact = await rowsOf("exact", 1);
  const instants = await rowsOf("instants", 1, z.instanceof(Temporal.Instant));
  const midnights = await rowsOf("midnights", 86_400e6);
  const days = await rowsOf("days", 86_400e6, z.instanceof(Temporal.PlainDate));
  console.log("| Job | Key | CPU | With whole Dates | Ratio | Target |\n|---|---|---|---|---|---|");
  for (const [job, key, rows, baseline, target] of [
    ["sortBy", "Dates with microseconds", exact, whole, 1.3],
    ["sortBy", "Instants", instants, whole, 3],
    ["reduceByKey", "Dates with microseconds", exact, whole, ""],
    ["reduceByKey", "PlainDates", days, midnights, ""],
  ] as const) {
    const usual = await warmCpuSeconds(() => JOBS[job](baseline), Number(values.runs));
    const seconds = await warmCpuSeconds(() => JOBS[job](rows), Number(values.runs));
    console.log(
      `| ${job} | ${key} | ${seconds.toFixed(2)} s | ${usual.toFixed(2)} s | ${(seconds / usual).toFixed(2)} | ${target} |`,
    );
  }
});
