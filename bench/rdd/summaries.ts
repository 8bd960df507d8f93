/**
 * Measures `summarizeByKey` beside the same job by hand and on Spark's RDDs, `countDistinct` beside a loop, and what the check
 * of reducers costs. The flights are generated, with the columns of nycflights13. `--spark` names a Python with PySpark.
 */

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { VolleyContext } from "volley";
import { Flight, writeFlights } from "../../test/data/formats/flights.ts";
import { warmCpuSeconds } from "../kit/cpu-seconds.ts";
import { inDirectory } from "../kit/in-directory.ts";
import { median } from "../kit/median.ts";

const { values } = parseArgs({
  options: {
    mebibytes: { type: "string", default: "128" },
    runs: { type: "string", default: "5" },
    spark: { type: "string" },
  },
});
const RUNS = Number(values.runs);

type Job = () => Promise<unknown>;

/** Returns the median seconds of each job. They take turns, and the first round warms them up. */
async function warmSeconds(...jobs: Job[]): Promise<number[]> {
  const times = jobs.map((): number[] => []);
  for (let run = 0; run <= RUNS; run++) {
    for (const [at, job] of jobs.entries()) {
      const start = performance.now();
      await job();
      times[at]!.push((performance.now() - start) / 1000);
    }
  }
  return times.map((each) => median(each.slice(1)));
}

function report(name: string, [seconds = 0, baseline = 0]: readonly number[], target: number): void {
  const ratio = (seconds / baseline).toFixed(2);
  console.log(`| ${name} | ${seconds.toFixed(2)} s | ${baseline.toFixed(2)} s | ${ratio} | ${target} |`);
}

await using vc = await VolleyContext.create({ logLevel: "error" });
await inDirectory(async (directory) => {
  const path = join(directory, "flights.csv");
  writeFlights(path, Number(values.mebibytes));
  const flights = vc.csvFile(path, { schema: Flight, nullValue: "NA" });
  const byCarrier = flights.keyBy((f) => f.carrier);
  type Row = Awaited<ReturnType<typeof flights.first>>;

  const summarized = () =>
    byCarrier
      .summarizeByKey((s) => ({
        n: s.count(),
        delay: s.mean((f) => f.dep_delay),
        p90: s.quantile(0.9, (f) => f.dep_delay),
        planes: s.countDistinct((f) => f.tailnum),
        worst: s.top(3, (f) => f.dep_delay),
      }))
      .collectAsMap();
  const worstOf = (rows: Row[]) => rows.sort((a, b) => b.dep_delay! - a.dep_delay!).slice(0, 3);
  const byHand = () =>
    byCarrier
      .aggregateByKey(
        { n: 0, delays: [] as number[], planes: new Set<string>(), worst: [] as Row[] },
        (all, f) => {
          all.n++;
          all.planes.add(f.tailnum);
          if (f.dep_delay === null) return all;
          all.delays.push(f.dep_delay);
          if (f.dep_delay > (all.worst[2]?.dep_delay ?? -Infinity)) all.worst = worstOf([...all.worst, f]);
          return all;
        },
        (a, b) => ({
          n: a.n + b.n,
          delays: a.delays.concat(b.delays),
          planes: a.planes.union(b.planes),
          worst: worstOf([...a.worst, ...b.worst]),
        }),
      )
      .mapValues(({ n, delays, planes, worst }) => {
        const sorted = new Float64Array(delays).sort();
        const at = 0.9 * (sorted.length - 1);
        const p90 = sorted[Math.floor(at)]! * (1 - (at % 1)) + sorted[Math.ceil(at)]! * (at % 1);
        return { n, delay: sorted.reduce((a, b) => a + b) / sorted.length, p90, planes: planes.size, worst };
      })
      .collectAsMap();
  const rounded = async (job: typeof summarized) =>
    new Map([...(await job())].map(([carrier, all]) => [carrier, { ...all, p90: all.p90?.toFixed(6) }]));
  assert.deepEqual(await rounded(summarized), await rounded(byHand));

  console.log("| Job and baseline | Job | Baseline | Ratio | Target |\n|---|---|---|---|---|");
  const [seconds = 0, handSeconds = 0] = await warmSeconds(summarized, byHand);
  report("carriers, aggregateByKey by hand", [seconds, handSeconds], 1);
  if (values.spark !== undefined) {
    const script = join(import.meta.dirname, "../peers/summaries.py");
    const printed = execFileSync(values.spark, [script, path, String(RUNS)], { encoding: "utf8" });
    report("carriers, PySpark's RDDs", [seconds, Number(printed.trim().split("\n").at(-1))], 0.5);
  }

  const planes = flights.map((f): [string, string] => [f.carrier, f.tailnum]).cache();
  const pairs = await planes.collect();
  const distinct = () => planes.summarizeByKey((s) => ({ planes: s.countDistinct() })).collect();
  const loop = async () => {
    const carrierToPlanes = new Map<string, Set<string>>();
    for (const [carrier, plane] of pairs) carrierToPlanes.getOrInsertComputed(carrier, () => new Set()).add(plane);
  };
  report("countDistinct, a loop (CPU)", [await warmCpuSeconds(distinct, RUNS), await warmCpuSeconds(loop, RUNS)], 3);
});

// The check skips a function that rounds. That branch is never taken.
const totals = vc.range(0, Number(values.mebibytes) * 200_000).map((n): [number, number] => [n % 1000, n]);
const checked = () => totals.reduceByKey((a, b) => (a < 0 ? a : a + b)).count();
const unchecked = () => totals.reduceByKey((a, b) => (a < 0 ? Math.round(a) : a + b)).count();
report("reduceByKey, without its check", await warmSeconds(checked, unchecked), 1.03);
