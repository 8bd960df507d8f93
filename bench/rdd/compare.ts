/**
 * `npm run bench compare -- --workloads w2,w4` compares Volley with Apache Spark (Scala, local[2]), PySpark and plain Node. For
 * each workload, the engines alternate (A B A B) and their results are checked against each other. Select workloads by
 * id or name; the default is all of them.
 *
 * - `--engines volley,spark,node`: also accepts `tuned` (hand-tuned Node, if available), `pyspark`,
 *   `duckdb` and `piscina`. Install the engines other than Volley and Node with `npm run bench peers`.
 * - `--runs 3`: processes per engine
 * - `--against path/to/checkout`: another built checkout, whose Volley takes turns with this one
 * - `--repeat 4`: runs per process, of which the first is cold and the others are warm
 * - `--scale 0.1`: multiplier for data sizes
 * - `--write`: also writes `bench/results/compare-<scale>.md`
 */
import { spawn } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { loadavg } from "node:os";
import { dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { type DataSet, dataPath, generateData } from "../kit/data-set.ts";
import { commitAndMachine } from "../kit/machine.ts";
import { median } from "../kit/median.ts";
import type { Timing } from "../kit/part-timer.ts";
import { usageOfTree } from "../kit/process-tree.ts";
import type { Workload } from "../kit/workload.ts";
import { nodePeerCommand, pysparkCommand, sparkCommand } from "../peers/setup.mjs";
import { WORKLOADS } from "../workloads/list.ts";

const BENCH = join(dirname(fileURLToPath(import.meta.url)), "..");
const SAMPLE_INTERVAL_MS = 50;

interface Command {
  readonly command: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  readonly cwd?: string;
}

/** The measurements of one engine on one workload. Each list has one entry per run or process. */
interface Measured {
  readonly timingsByPart: Map<string, Timing[]>;
  readonly coldByPart: Map<string, Timing[]>;
  readonly answers: string[];
  readonly peakBytes: number[];
  readonly cpuSeconds: number[];
}

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    workloads: { type: "string", default: "" },
    engines: { type: "string", default: "volley,spark,node" },
    against: { type: "string" },
    runs: { type: "string", default: "3" },
    repeat: { type: "string", default: "4" },
    scale: { type: "string", default: "1" },
    write: { type: "boolean", default: false },
  },
});
const runs = Number(options.runs);
const repeat = Number(options.repeat);
const scale = Number(options.scale);
const engines = options.engines.split(",");
const peerFailures = new Set<string>();

/**
 * Returns the command that runs a workload `repeat` times in a new process, or undefined if the engine is not installed
 * or does not implement the workload.
 */
function commandOf(engine: string, workload: Workload): Command | undefined {
  const files = (workload.dataSets ?? []).map((dataSet: DataSet) => dataPath(dataSet, scale));
  const { name, memoryMiB, process: whole } = workload;
  const run = { workload: name, runs: whole === undefined ? repeat : 1, scale, files, memoryMiB };
  switch (engine) {
    case "spark": {
      const command = sparkCommand(run);
      return command && { command };
    }
    case "pyspark":
      return pysparkCommand(run);
    case "duckdb":
    case "piscina":
      return nodePeerCommand(engine, run);
    case "against": {
      const own = options.against === undefined ? undefined : commandOf("volley", workload);
      const cwd = resolve(options.against ?? "", "bench");
      return own && { command: own.command.map((word) => word.replace(BENCH, cwd)), cwd };
    }
    case "volley":
    case "node":
    case "tuned": {
      if (whole !== undefined) {
        return engine === "tuned"
          ? undefined
          : { command: [process.execPath, "--input-type=module", "--eval", whole[engine]] };
      }
      if (workload[engine] === undefined) return undefined;
      const script = join(BENCH, "kit/run-workload.ts");
      return { command: [process.execPath, "--import", "tsx", script, engine, name, String(run.runs), String(scale)] };
    }
    default:
      throw new Error(`unknown engine ${engine}`);
  }
}

/** Runs one process to completion, periodically sampling the resource usage of its process tree. */
async function runOnce(workload: Workload, { command, env, cwd = BENCH }: Command, into: Measured): Promise<void> {
  const [program, ...args] = command;
  if (program === undefined) throw new Error("empty command");
  const start = performance.now();
  const child = spawn(program, args, { stdio: ["ignore", "pipe", "pipe"], cwd, env: { ...process.env, ...env } });
  const output: string[] = [];
  const errorOutput: string[] = [];
  child.stdout.setEncoding("utf8").on("data", (text: string) => output.push(text));
  child.stderr.setEncoding("utf8").on("data", (text: string) => errorOutput.push(text));
  let [cpuSeconds, peakBytes] = [0, 0];
  const sampler = setInterval(() => {
    if (child.pid === undefined) return;
    const usage = usageOfTree(child.pid);
    peakBytes = Math.max(peakBytes, usage.residentBytes);
    cpuSeconds = Math.max(cpuSeconds, usage.cpuSeconds);
  }, SAMPLE_INTERVAL_MS);
  const status = await new Promise<number | null>((done, fail) => child.on("error", fail).on("close", done));
  const wall = performance.now() - start;
  clearInterval(sampler);
  if (status !== 0) throw new Error(`${command.join(" ")}\n${errorOutput.join("")}`);
  into.cpuSeconds.push(cpuSeconds);
  into.peakBytes.push(peakBytes);
  const line = output
    .join("")
    .split("\n")
    .findLast((text) => text.startsWith('{"times"'));
  if (workload.process !== undefined) return addRuns(into, [{ "": { wall, cpu: cpuSeconds * 1000 } }]);
  if (line === undefined) throw new Error(`${command.join(" ")}: no result\n${errorOutput.join("")}`);
  const { times, answer } = JSON.parse(line) as { times: Record<string, Timing>[]; answer: string };
  into.answers.push(answer);
  addRuns(into, times);
}

function addRuns(into: Measured, times: readonly Record<string, Timing>[]): void {
  addTimes(into.coldByPart, times.slice(0, 1));
  addTimes(into.timingsByPart, times.length > 1 ? times.slice(1) : times);
}

function addTimes(partToTimings: Map<string, Timing[]>, times: readonly Record<string, Timing>[]): void {
  for (const parts of times) {
    for (const [part, spent] of Object.entries(parts)) {
      const list = partToTimings.get(part) ?? [];
      partToTimings.set(part, list);
      list.push(spent);
    }
  }
}

async function compare(workload: Workload): Promise<Map<string, Measured>> {
  const results = new Map<string, Measured>();
  // A whole process is one measurement, so it needs more processes for as many measurements.
  const rounds = workload.process === undefined ? runs : runs * Math.max(1, repeat - 1);
  for (let round = 0; round < rounds; round++) {
    for (const engine of [...engines, "against"]) {
      const command = commandOf(engine, workload);
      if (command === undefined) continue;
      const measured = results.get(engine) ?? {
        timingsByPart: new Map(),
        coldByPart: new Map(),
        answers: [],
        peakBytes: [],
        cpuSeconds: [],
      };
      try {
        await runOnce(workload, command, measured);
        results.set(engine, measured);
      } catch (error) {
        if (engine === "volley") throw error;
        // Report a failed peer (for example, out of memory) without discarding the other results.
        console.error(error);
        peerFailures.add(`${engine} failed in ${workload.title}.`);
      }
    }
  }
  checkAnswers(workload, results);
  return results;
}

/** Compares results to seven significant digits, because engines sum doubles in different orders. */
function checkAnswers(workload: Workload, results: ReadonlyMap<string, Measured>): void {
  const normal = (answer: string): string =>
    answer.replace(/-?\d[\d.]*(?:e[+-]?\d+)?/gi, (digits) => Number(digits).toPrecision(7));
  const answers = new Set([...results.values()].flatMap((measured) => measured.answers.map(normal)));
  if (answers.size > 1) throw new Error(`${workload.name}: the engines disagree: ${[...answers].join(" | ")}`);
}

function cell(value: number | undefined, digits = 0): string {
  return value === undefined ? "" : value.toFixed(digits);
}

/** Shows the fastest and the slowest run, so that a reader can tell a difference from noise. */
function rangeCell(timings: readonly Timing[] | undefined): string {
  if (timings === undefined) return "";
  const walls = timings.map(({ wall }) => wall);
  return `${cell(Math.min(...walls))} to ${cell(Math.max(...walls))}`;
}

/** Returns one table row for each part of a workload. */
function rows({ title, goal }: Workload, results: ReadonlyMap<string, Measured>): string[] {
  const parts = [...(results.values().next().value?.timingsByPart.keys() ?? [])];
  const memory = engines.map((engine) => medianCell(results.get(engine)?.peakBytes, 2 ** 20)).join(" / ");
  return parts.map((part, index) => {
    const of = (engine: string, what: keyof Timing = "wall"): number | undefined => {
      const spent = results.get(engine)?.timingsByPart.get(part);
      return spent === undefined ? undefined : median(spent.map((one) => one[what]));
    };
    const ratio = (to: string, what: keyof Timing = "wall"): string => {
      const [own, other] = [of("volley", what), of(to, what)];
      return own === undefined || other === undefined ? "" : (own / Math.max(other, 0.1)).toFixed(2);
    };
    const most = typeof goal === "number" ? goal : goal[part];
    const ms = engines.map((engine) => cell(of(engine), (of(engine) ?? 10) < 10 ? 1 : 0)).join(" | ");
    const cpu = engines.map((engine) => cell(of(engine, "cpu"))).join(" / ");
    const ranges = engines.map((engine) => rangeCell(results.get(engine)?.timingsByPart.get(part))).join(" / ");
    const coldOf = (engine: string) =>
      results
        .get(engine)
        ?.coldByPart.get(part)
        ?.map(({ wall }) => wall);
    const cold = engines.map((engine) => medianCell(coldOf(engine), 1)).join(" | ");
    const name = part === "" ? title : `${title}: ${part}`;
    if (results.has("against"))
      console.log(
        `${name}: ${ratio("against")} of the other checkout's time, and ${ratio("against", "cpu")} of its CPU time`,
      );
    return `| ${name} | ${ms} | ${cold} | ${ratio("spark")} | ${most ?? ""} | ${ratio("node")} | ${ranges} | ${cpu} | ${ratio("spark", "cpu")} | ${index === 0 ? memory : ""} |`;
  });
}

function medianCell(values: readonly number[] | undefined, unit: number): string {
  return values === undefined ? "" : cell(median(values) / unit);
}

async function main(): Promise<void> {
  const wanted = [...positionals, ...options.workloads.split(",")].filter((word) => word !== "");
  const chosen = WORKLOADS.filter(
    ({ id, name }) => wanted.length === 0 || wanted.includes(id) || wanted.includes(name),
  );
  const heads = ["ms", "cold ms"].flatMap((unit) => engines.map((engine) => `${engine} ${unit}`)).join(" | ");
  const all = engines.join(" / ");
  const lines = [
    `| workload | ${heads} | Volley / Spark | goal | Volley / Node | range of the runs in ms, ${all} | CPU ms, ${all} | CPU, Volley / Spark | peak MiB of the tree, ${all} |`,
    `|---|${"---|".repeat(2 * engines.length)}---|---|---|---|---|---|---|`,
  ];
  for (const line of lines) console.log(line);
  const loadBefore = loadavg()[0]!;
  for (const workload of chosen) {
    for (const dataSet of workload.dataSets ?? []) await generateData(dataSet, scale);
    for (const line of rows(workload, await compare(workload))) {
      console.log(line);
      lines.push(line);
    }
    // Write after each workload, so that an interrupted run keeps its results.
    if (options.write) writeResults(lines, loadBefore);
  }
  console.log(loadText(loadBefore));
}

function loadText(before: number): string {
  return `Load average before and after: ${before.toFixed(1)}, ${loadavg()[0]!.toFixed(1)}`;
}

function writeResults(lines: readonly string[], loadBefore: number): void {
  const how = `The data is generated by \`bench/workloads\`, at scale ${scale}. Medians of ${runs} ${runs === 1 ? "process" : "processes"} per engine, interleaved, each with ${repeat} runs. The first run of a process is cold, and is timed after the engine has started; all other figures are of the warm runs. The engine \`node\` is a plain loop on one thread. CPU time is per run; memory is for whole processes. A goal is the ratio to Spark that the project aims for, and not a measurement.`;
  mkdirSync(join(BENCH, "results"), { recursive: true });
  writeFileSync(
    join(BENCH, `results/compare-${scale}.md`),
    `# Volley and other engines\n\n<!-- Written by \`npm run bench compare -- --write\`. -->\n\n${commitAndMachine()}. ${how} ${loadText(loadBefore)}.\n\n${[lines.join("\n"), ...peerFailures].join("\n\n")}\n`,
  );
}

await main();
