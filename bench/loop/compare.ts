/**
 * `npm run bench loop` compares ordinary programs with the plain loops that they replace. Programs over arrays also run
 * on a pool of two threads, if `npm run bench peers` has installed piscina. Each engine has its own process, and the
 * processes take turns round by round.
 *
 * - Arguments select programs by a part of their names: `npm run bench loop -- cache JSON`
 * - `--rounds 6`: the first round is reported as cold, and the median of the later half as warm.
 * - `--against path/to/dist/index.js`: another build of Volley, which takes turns with this one.
 */
import { type ChildProcess, fork } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { median } from "../kit/median.ts";
import { NODE_PEERS } from "../peers/setup.mjs";
import { CLICKS, ORDERS, PROGRAMS, type Program } from "./programs.ts";
import { clickOf, orderOf } from "./rows.ts";

type Engine = "volley" | "against" | "loop" | "pool";

const PISCINA = join(NODE_PEERS, "node_modules/piscina");

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: { engine: { type: "string" }, against: { type: "string" }, rounds: { type: "string", default: "6" } },
});

async function createContext(module = "volley") {
  const { VolleyContext } = (await import(module)) as typeof import("volley");
  return VolleyContext.create({ master: "local[2]" });
}

function onPool({ name, pool: work }: Program) {
  const { Piscina } = createRequire(import.meta.url)(PISCINA);
  const filename = new URL("pool-thread.mjs", import.meta.url).href;
  const pool = new Piscina({ filename, minThreads: 2, maxThreads: 2 });
  const rows = work?.rows() ?? [];
  const chunkRows = work?.chunkRows ?? 1;
  return async () => {
    const results: Promise<unknown[]>[] = [];
    for (let at = 0; at < rows.length; at += chunkRows)
      results.push(pool.run({ name, rows: rows.slice(at, at + chunkRows) }));
    return (await Promise.all(results)).flat();
  };
}

/** Runs the program once for each message from the parent process. */
async function serve(engine: Engine, program: Program, directory: string): Promise<void> {
  const isVolley = engine === "volley" || engine === "against";
  const vc = isVolley ? await createContext(engine === "against" ? options.against : undefined) : undefined;
  const run =
    engine === "pool" ? onPool(program) : await (vc ? program.volley(vc, directory) : program.loop(directory));
  process.on("message", async () => {
    const start = performance.now();
    const answer = await run();
    const ms = performance.now() - start;
    process.send?.({ ms, digest: createHash("md5").update(JSON.stringify(answer)).digest("hex") });
  });
  process.on("disconnect", () => void Promise.resolve(vc?.stop()).then(() => process.exit()));
  process.send?.({});
}

async function answerOf(child: ChildProcess): Promise<{ ms: number; digest: string }> {
  const ended = new AbortController();
  const onExit = () => ended.abort();
  child.once("exit", onExit);
  const [message] = await once(child, "message", { signal: ended.signal });
  child.off("exit", onExit);
  return message;
}

async function measure(program: Program, directory: string): Promise<Map<Engine, number[]>> {
  const engines: Engine[] = ["volley", "loop"];
  if (options.against !== undefined) engines.push("against");
  if (program.pool !== undefined && existsSync(PISCINA)) engines.push("pool");
  const runners: { engine: Engine; child: ChildProcess; times: number[] }[] = [];
  for (const engine of engines) {
    const args = ["--engine", engine, `--against=${options.against}`, program.name, directory];
    const child = fork(fileURLToPath(import.meta.url), args);
    await answerOf(child);
    runners.push({ engine, child, times: [] });
  }
  const digests = new Set<string>();
  for (let round = 0; round < Number(options.rounds); round++) {
    for (const { child, times } of runners) {
      child.send({});
      const { ms, digest } = await answerOf(child);
      times.push(ms);
      digests.add(digest);
    }
  }
  const exits = runners.map(({ child }) => once(child, "exit"));
  for (const { child } of runners) child.disconnect();
  await Promise.all(exits);
  if (digests.size > 1) throw new Error(`${program.name}: the answers differ`);
  return new Map(runners.map(({ engine, times }) => [engine, times]));
}

async function writeFiles(directory: string): Promise<void> {
  const vc = await createContext();
  const orders = vc.range(0, ORDERS, 1, 2).map(orderOf);
  await orders.saveAsParquetFile(join(directory, "orders"));
  await vc.range(0, CLICKS, 1, 1).map(clickOf).saveAsJsonFile(join(directory, "clicks"));
  await vc.stop();
}

async function compareAll(directory: string): Promise<void> {
  const chosen = PROGRAMS.filter(({ name }) => positionals.length === 0 || positionals.some((it) => name.includes(it)));
  const warm = (times: readonly number[] | undefined) => (times ? median(times.slice(times.length >> 1)) : Number.NaN);
  const cold = (times: readonly number[] | undefined) => times?.[0] ?? Number.NaN;
  const text = (value: number) => (Number.isNaN(value) ? "" : value.toFixed(value < 10 ? 2 : 0));
  await writeFiles(directory);
  console.log(
    "| program | Volley cold, ms | warm, ms | loop warm, ms | cold / loop | warm / loop | / pool | / other build |",
  );
  console.log("|---|---|---|---|---|---|---|---|");
  let product = 1;
  for (const program of chosen) {
    const times = await measure(program, directory);
    const [volley, loop] = [times.get("volley"), times.get("loop")];
    const ratios = (["loop", "pool", "against"] as const).map((engine) => warm(volley) / warm(times.get(engine)));
    const cells = [cold(volley), warm(volley), warm(loop), cold(volley) / cold(loop), ...ratios];
    console.log(`| ${program.name} | ${cells.map(text).join(" | ")} |`);
    product *= warm(volley) / warm(loop);
  }
  console.log(`\nGeometric mean of Volley over the loop, warm: ${text(product ** (1 / chosen.length))}`);
}

const served = PROGRAMS.find(({ name }) => name === positionals[0]);
if (options.engine !== undefined && served !== undefined)
  await serve(options.engine as Engine, served, String(positionals[1]));
else {
  const directory = mkdtempSync(join(tmpdir(), "volley-bench-"));
  await compareAll(directory).finally(() => rmSync(directory, { recursive: true }));
}
