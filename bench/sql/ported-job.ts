/**
 * `npm run bench sql ported-job` measures the CPU time of the driver in a job of 35 `withColumn` steps and ten actions. The
 * baseline is the time that the first action needs to resolve the types of those steps.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { VolleyContext } from "volley";
import { SqlSession } from "volley/sql";
import { cleanEarthquakes, runEarthquakeJob, writeEarthquakes } from "../../test/sql/spark/earthquake-job.ts";
import { FIGURE_HEADINGS, figureRow } from "../kit/figure.ts";

async function driverSeconds(run: () => Promise<unknown>): Promise<number> {
  const before = process.cpuUsage();
  await run();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1e6;
}

const directory = mkdtempSync(join(tmpdir(), "volley-bench-"));
await using vc = await VolleyContext.create({ master: "local[1]", progress: false });
try {
  writeEarthquakes(directory);
  const job = await driverSeconds(async () => runEarthquakeJob(await SqlSession.create(vc), directory));
  const events = cleanEarthquakes(await SqlSession.create(vc), directory);
  const first = await driverSeconds(() => events.columns());
  const again = await driverSeconds(() => events.columns());
  console.log(FIGURE_HEADINGS.join("\n"));
  for (const [name, seconds, goal] of [
    ["the whole job", job, 5],
    ["resolving the steps again", again, 0.25],
  ] as const) {
    const note = `${seconds.toFixed(2)} and ${first.toFixed(2)} CPU s`;
    console.log(
      figureRow({
        name: `${name}, relative to the first resolution`,
        value: seconds / first,
        unit: "times",
        goal,
        note,
      }),
    );
  }
} finally {
  rmSync(directory, { recursive: true, force: true });
}
