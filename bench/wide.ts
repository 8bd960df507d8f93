/**
 * `npm run bench wide` compares short programs, scans of cached rows and shuffles with plain loops that use a Map. It
 * covers keys, values and closures that `workloads/` does not, and lists the worst results first.
 *
 * - Arguments select jobs by a substring of their names: `npm run bench wide -- join sort`
 * - `--repeat 5`: runs per process. Reports the first run and the fastest of the others.
 * - `--scale 5`: multiplier for data sizes
 */
import { execFile } from "node:child_process";
import { fileURLToPath } from "node:url";
import { parseArgs, promisify } from "node:util";
import { VolleyContext } from "volley";
import { dataPath, generateData } from "./kit/data-set.ts";
import { usageOfTree } from "./kit/process-tree.ts";
import { WIDE_JOBS } from "./wide/list.ts";
import type { ScanJob, TextJob, WideJob } from "./wide/wide-job.ts";

type Engine = "volley" | "node";

interface RunResult {
  readonly ms: readonly number[];
  /** CPU time per run, excluding the first run. */
  readonly cpuMs: number;
  readonly peakMiB: number;
  readonly answer: string;
}

const TEXT_SCALE = 0.1;

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    run: { type: "string" },
    repeat: { type: "string", default: "5" },
    scale: { type: "string", default: "1" },
  },
});
const [repeat, scale] = [Number(options.repeat), Number(options.scale)];

/** Runs the job in this child process and prints the results as a line of JSON. */
async function runInProcess(engine: Engine, name: string): Promise<void> {
  const job = WIDE_JOBS.find((candidate) => candidate.name === name);
  if (job === undefined) throw new Error(`no job ${name}`);
  const vc = engine === "volley" ? await VolleyContext.create({ master: "local[2]" }) : undefined;
  const run = "rowOf" in job ? await scanOf(job, vc) : () => runJob(job, vc);
  const ms: number[] = [];
  let answer: unknown;
  let cpuBefore = 0;
  for (let at = 0; at < repeat; at++) {
    if (at === 1) cpuBefore = usageOfTree(process.pid).cpuSeconds;
    const start = performance.now();
    answer = await run();
    ms.push(performance.now() - start);
  }
  const { peakBytes, cpuSeconds } = usageOfTree(process.pid);
  const cpuMs = ((cpuSeconds - cpuBefore) * 1000) / (repeat - 1);
  await vc?.stop();
  console.log(JSON.stringify({ ms, cpuMs, peakMiB: peakBytes / 2 ** 20, answer: JSON.stringify(answer) }));
}

function runJob(job: TextJob | WideJob, vc: VolleyContext | undefined): unknown {
  if ("dataSet" in job) {
    const path = dataPath(job.dataSet, TEXT_SCALE * scale);
    return vc === undefined ? job.node(path) : job.volley(vc, path);
  }
  const rows = Math.round(job.rows * scale);
  return vc === undefined ? job.node(rows) : job.volley(vc, rows);
}

/** Loads the rows and returns a function that scans them. */
async function scanOf<T>({ rows, rowOf, volley, node }: ScanJob<T>, vc: VolleyContext | undefined) {
  const count = Math.round(rows * scale);
  if (vc === undefined) {
    const held = Array.from({ length: count }, (_, index) => rowOf(index));
    return () => node(held);
  }
  const cached = vc
    .range(0, count, 1, 2)
    .map((index) => rowOf(index))
    .cache();
  await cached.count();
  return () => volley(cached);
}

async function runInSubprocess(engine: Engine, name: string): Promise<RunResult> {
  const script = fileURLToPath(import.meta.url);
  const args = ["--import", "tsx", script, "--run", engine, name, "--repeat", String(repeat), "--scale", String(scale)];
  const { stdout } = await promisify(execFile)(process.execPath, args);
  return JSON.parse(stdout.trim().split("\n").at(-1) as string) as RunResult;
}

function warmOf({ ms }: RunResult): number {
  return Math.min(...ms.slice(1));
}

function tableRow(name: string, volley: RunResult, node: RunResult): string {
  const [first, warm] = [volley.ms[0]! / node.ms[0]!, warmOf(volley) / warmOf(node)];
  const times = [volley.ms[0]!, warmOf(volley), node.ms[0]!, warmOf(node)].map((ms) => ms.toFixed(0));
  return `| ${[name, ...times, first.toFixed(2), warm.toFixed(2), (volley.cpuMs / node.cpuMs).toFixed(2), volley.peakMiB.toFixed(0)].join(" | ")} |`;
}

async function compareAll(): Promise<void> {
  const isChosen = (name: string) => positionals.length === 0 || positionals.some((part) => name.includes(part));
  await generateData("words", TEXT_SCALE * scale);
  const rows: { readonly ratio: number; readonly text: string }[] = [];
  for (const { name } of WIDE_JOBS.filter((job) => isChosen(job.name))) {
    const [volley, node] = [await runInSubprocess("volley", name), await runInSubprocess("node", name)];
    if (volley.answer !== node.answer) throw new Error(`${name}: Volley says ${volley.answer}, Node ${node.answer}`);
    // The table comes at the end, and all jobs together take ten minutes.
    console.error(`${name}: ${(warmOf(volley) / warmOf(node)).toFixed(2)}`);
    rows.push({ ratio: warmOf(volley) / warmOf(node), text: tableRow(name, volley, node) });
  }
  console.log(
    "| job | volley first, ms | warm | node first, ms | warm | first / first | warm / warm | processor time | MiB |",
  );
  console.log("|---|---|---|---|---|---|---|---|---|");
  for (const { text } of rows.sort((a, b) => b.ratio - a.ratio)) console.log(text);
}

if (options.run === undefined) await compareAll();
else await runInProcess(options.run as Engine, positionals[0]!);
