/**
 * Shows what more slots cost: the CPU time of a first run by kind of thread, and the peak memory, for 2, 8 and 16 slots. The
 * slots need no real cores, because wall time is not measured. Linux only.
 *
 * `npm run bench machines -- [scale] [part of a job's name]`. At scale 1, each job takes about five CPU seconds on two slots.
 */
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { VolleyContext } from "volley";
import { dataPath, generateData } from "../kit/data-set.ts";
import { FIGURE_HEADINGS, figureRow } from "../kit/figure.ts";
import { cpuSecondsByThread, usageOfTree } from "../kit/process-tree.ts";

const SLOTS = [2, 8, 16];
const MEMORY_MIB = 8_192;
const [scaleText = "1", only = "", slotsText] = process.argv.slice(2);
const scale = Number(scaleText);
const sized = (rows: number) => Math.round(rows * scale);

const pairs = (vc: VolleyContext, rows: number, keys: number, step: number) =>
  vc.range(0, rows).map((id): [number, number] => [(id * step) % keys, id]);

/** No job chooses its partitions, so they grow with the slots as a user's would. */
const JOBS: Record<string, (vc: VolleyContext) => Promise<unknown>> = {
  "word count": (vc) =>
    vc
      .textFile(dataPath("words", 2 * scale))
      .flatMap((line) => line.split(" "))
      .map((word): [string, number] => [word, 1])
      .reduceByKey((a, b) => a + b)
      .count(),
  "many keys": (vc) =>
    pairs(vc, sized(20e6), sized(5e6), 7_919)
      .reduceByKey((a, b) => a + b)
      .count(),
  sort: (vc) =>
    pairs(vc, sized(12e6), 20_000_003, 7_919)
      .sortByKey()
      .map(([key]) => key)
      .sum(),
  join: (vc) =>
    pairs(vc, sized(5e6), sized(5e6), 31)
      .join(pairs(vc, sized(5e6), sized(5e6), 17))
      .count(),
  iterations: (vc) => {
    const pages = sized(300_000);
    const links = pairs(vc, 8 * pages, pages, 7_919)
      .mapValues((id) => Math.floor(id / 8))
      .groupByKey()
      .cache();
    let ranks = links.mapValues(() => 1);
    for (let round = 0; round < 10; round++) {
      ranks = links
        .join(ranks)
        .flatMap(([, [targets, rank]]) => targets.map((target): [number, number] => [target, rank / targets.length]))
        .reduceByKey((a, b) => a + b);
    }
    return ranks.count();
  },
  collect: (vc) =>
    vc
      .range(0, sized(6e6))
      .map((id): [string, number] => [`key-${id}`, id / 2])
      .collect(),
  "JSON to Parquet": async (vc) => {
    const output = mkdtempSync(join(tmpdir(), "bench-"));
    await vc.jsonFile(dataPath("events.json", scale)).saveAsParquetFile(join(output, "events"));
    rmSync(output, { recursive: true });
  },
};

interface Usage {
  readonly seconds: Record<"driver" | "main" | "slots" | "v8" | "other", number>;
  readonly peakMiB: number;
}

/** Runs a job on a new context, and returns what its driver and executors have used. */
async function measure(master: string, job: (vc: VolleyContext) => Promise<unknown>): Promise<Usage> {
  const before = process.cpuUsage();
  const vc = await VolleyContext.create({ master, executorMemoryMiB: MEMORY_MIB, progress: false });
  await job(vc);
  const { user, system } = process.cpuUsage(before);
  const seconds = { driver: (user + system) / 1e6, main: 0, slots: 0, v8: 0, other: 0 };
  let peakMiB = 0;
  for (const { pid = 0 } of vc.driver.executors()) {
    peakMiB += usageOfTree(pid).peakBytes / 2 ** 20;
    for (const thread of cpuSecondsByThread(pid)) {
      if (thread.id === pid) seconds.main += thread.seconds;
      else if (/^slot|WorkerThread/.test(thread.name)) seconds.slots += thread.seconds;
      else seconds[thread.name.includes("V8Worker") ? "v8" : "other"] += thread.seconds;
    }
  }
  await vc.stop();
  return { seconds, peakMiB };
}

/** Uses a new process, so that the driver's code is cold too. */
function measureFirstRun(name: string, slots: number): Usage {
  const args = [...process.execArgv, process.argv[1]!, scaleText, name, String(slots)];
  return JSON.parse(execFileSync(process.execPath, args, { encoding: "utf8", stdio: ["ignore", "pipe", "inherit"] }));
}

function printRow(name: string, slots: number, { seconds, peakMiB }: Usage): number {
  const total = Object.values(seconds).reduce((sum, each) => sum + each, 0);
  const cells = [...Object.values(seconds), total].map((each) => each.toFixed(2));
  console.log(`| ${name} | ${slots} | ${cells.join(" | ")} | ${peakMiB.toFixed(0)} |`);
  return total;
}

async function compare(): Promise<void> {
  const names = Object.keys(JOBS).filter((name) => name.includes(only));
  if (names.includes("word count")) await generateData("words", 2 * scale);
  if (names.includes("JSON to Parquet")) await generateData("events.json", scale);
  console.log("| job | slots | driver, s | main thread | slots | V8 | other | total | executors' peak, MiB |");
  console.log("|---|---|---|---|---|---|---|---|---|");
  const ratios = names.map((name) => {
    const totals = SLOTS.map((slots) => printRow(name, slots, measureFirstRun(name, slots)));
    return totals.at(-1)! / totals[0]!;
  });
  const figures = [];
  if (ratios.length > 0) {
    const value = ratios.reduce((sum, ratio) => sum + ratio, 0) / ratios.length;
    const note = ratios.map((ratio, at) => `${names[at]} ${ratio.toFixed(2)}`).join(", ");
    figures.push({ name: "CPU time of 16 slots, relative to 2", value, unit: "times", goal: 2.2, note });
  }
  if ("wide shuffle".includes(only)) {
    const partitions = Math.round(3_000 * Math.sqrt(scale));
    const usage = await measure("local-cluster[2,1,1024]", (vc) =>
      vc
        .range(0, sized(10e6), 1, partitions)
        .map((id): [number, number] => [id, 1])
        .reduceByKey((a, b) => a + b)
        .count(),
    );
    printRow(`wide shuffle of ${partitions} by ${partitions} on two executors`, 2, usage);
    const value = usage.seconds.main / usage.seconds.slots;
    figures.push({ name: "wide shuffle: main threads, relative to slots", value, unit: "times", goal: 1 });
  }
  console.log(["", ...FIGURE_HEADINGS, ...figures.map(figureRow)].join("\n"));
}

if (slotsText === undefined) await compare();
else console.log(JSON.stringify(await measure(`local[${slotsText}]`, JOBS[only]!)));
