/** The parts of `npm run bench durable` in which files change between runs. All times are on the clock. */

import { execFileSync } from "node:child_process";
import { mkdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { gzipSync } from "node:zlib";
import { VolleyContext } from "volley";
import { median } from "../kit/median.ts";

/** A new parser for each line makes csv-parse a slow package. */
const SHARED = `
import { parse } from "csv-parse/sync";
export function hitOf(line) {
  const [{ user, minute }] = parse(line, { columns: ["user", "minute", "page"], cast: true });
  return [user, minute];
}
export const sessionsOf = (times) => times.toSorted((a, b) => a - b).filter((at, i, all) => !(at - all[i - 1] <= 30)).length;
`;

const WITH_VOLLEY = `
import { VolleyContext } from "volley";
import { hitOf, sessionsOf } from "./shared.mjs";
const vc = await VolleyContext.create({ logLevel: "error" });
const hits = await vc.textFile("logs").map(hitOf).durable("kept");
await hits.groupByKey(2).map(([user, times]) => user + " " + sessionsOf(times)).saveAsTextFile("report", { mode: "overwrite" });
await vc.stop();
`;

/** One thread for each core takes the next file. */
const WITH_POOL = `
import { once } from "node:events";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { isMainThread, parentPort, Worker } from "node:worker_threads";
import { gunzipSync } from "node:zlib";
import { hitOf, sessionsOf } from "./shared.mjs";
if (isMainThread) {
  const [names, userToTimes] = [readdirSync("logs"), new Map()];
  await Promise.all(Array.from({ length: availableParallelism() }, async () => {
    const worker = new Worker(import.meta.filename);
    while (names.length > 0) {
      worker.postMessage(names.pop());
      for (const [user, minute] of (await once(worker, "message"))[0]) userToTimes.getOrInsert(user, []).push(minute);
    }
    await worker.terminate();
  }));
  writeFileSync("report.txt", Array.from(userToTimes, ([user, times]) => user + " " + sessionsOf(times)).join("\\n"));
} else {
  const linesOf = (name) => String(gunzipSync(readFileSync("logs/" + name))).split("\\n");
  parentPort.on("message", (name) => parentPort.postMessage(linesOf(name).map(hitOf)));
}
`;

async function secondsOf(run: () => unknown): Promise<number> {
  const start = performance.now();
  await run();
  return (performance.now() - start) / 1000;
}

/** Times whole scripts, from the start of Node to its exit. */
export async function afterNewDay(cwd: string, days: number, lines: number): Promise<void> {
  mkdirSync(join(cwd, "logs"), { recursive: true });
  symlinkSync(resolve("node_modules"), join(cwd, "node_modules"));
  for (const [name, text] of Object.entries({ shared: SHARED, volley: WITH_VOLLEY, pool: WITH_POOL }))
    writeFileSync(join(cwd, `${name}.mjs`), text);
  const addDay = (day: number) => {
    const text = Array.from({ length: lines }, (_, at) => `u${at % 500},${1440 * day + ((at * 7) % 1440)},/page/${at}`);
    writeFileSync(join(cwd, "logs", `${1000 + day}.log.gz`), gzipSync(text.join("\n")));
  };
  const run = (name: string) => secondsOf(() => execFileSync(process.execPath, [`${name}.mjs`], { cwd }));
  for (let day = 0; day < days; day++) addDay(day);
  const first = await run("volley");
  addDay(days);
  const [rerun, pool] = [await run("volley"), await run("pool")];
  console.log(
    `first run ${first.toFixed(2)} s, rerun after a new day ${rerun.toFixed(2)} s, pool ${pool.toFixed(2)} s`,
  );
  console.log(
    `rerun / first run: ${(rerun / first).toFixed(2)}, rerun / pool: ${(rerun / pool).toFixed(2)} (targets: at most 0.2)`,
  );
}

/** The time includes the listing, and storing the one new file. Each run has a context of its own, whose executor has started. */
export async function amongSmallFiles(directory: string, files: number): Promise<void> {
  const input = join(directory, "in");
  mkdirSync(input, { recursive: true });
  const add = (id: number) => writeFileSync(join(input, `${1e6 + id}.json`), `{"id":${id}}\n`);
  const run = async () => {
    await using vc = await VolleyContext.create({ logLevel: "error" });
    await vc.range(0, 1).count();
    return await secondsOf(() => vc.jsonFile(input).durable(join(directory, "kept")));
  };
  for (let id = 0; id < files; id++) add(id);
  await run();
  add(files);
  console.log(`a rerun with ${files} unchanged small files: ${(await run()).toFixed(2)} s (target: under 2)`);
}

/** The oldest day goes when a new one comes, so the rows stay as many, and only the history grows. */
export async function afterManyNights(directory: string, nights: number): Promise<void> {
  const DAYS = 10;
  const input = join(directory, "in");
  mkdirSync(input, { recursive: true });
  await using vc = await VolleyContext.create({ logLevel: "error" });
  const times: number[] = [];
  for (let night = 0; night < nights; night++) {
    writeFileSync(join(input, `${1000 + night}.gz`), gzipSync(`${night}\n`));
    rmSync(join(input, `${1000 + night - DAYS}.gz`), { force: true });
    times.push(await secondsOf(() => vc.textFile(input).durable(join(directory, "kept"))));
  }
  const ratio = median(times.slice(-DAYS)) / median(times.slice(2 * DAYS, 3 * DAYS));
  console.log(`a rerun after ${nights} nights / after ${3 * DAYS}: ${ratio.toFixed(2)} (target: about 1)`);
}
