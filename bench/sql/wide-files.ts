/** `npm run bench sql wide-files` reads five rows of CSV with ever more columns of numbers, beside DuckDB alone. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { DuckDBInstance } from "@duckdb/node-api";
import { VolleyContext } from "volley";
import { SqlSession } from "volley/sql";
import { median } from "../kit/median.ts";

const RUNS = 3;

async function medianMs(run: () => Promise<unknown>): Promise<number> {
  const times: number[] = [];
  for (let round = 0; round < RUNS; round++) {
    const start = performance.now();
    await run();
    times.push(performance.now() - start);
  }
  return Math.round(median(times));
}

const directory = mkdtempSync(join(tmpdir(), "volley-wide-"));
const vc = await VolleyContext.create({ master: "local[2]" });
try {
  const session = await SqlSession.create(vc);
  const duckdb = await (await DuckDBInstance.create()).connect();
  console.log("| columns | csvFile, ms | read.csv, ms | DuckDB, ms |\n|---|---|---|---|");
  for (const length of [500, 5000]) {
    const path = join(directory, `${length}.csv`);
    const numbers = Array.from({ length }, (_, at) => at);
    writeFileSync(path, `${numbers.map((at) => `c${at}`)}\n${`${numbers}\n`.repeat(5)}`);
    const rddMs = await medianMs(() => vc.csvFile(path).collect());
    const frameMs = await medianMs(() => session.read.csv(path).collect());
    const aloneMs = await medianMs(async () => (await duckdb.run("FROM read_csv($1)", [path])).getRowObjectsJS());
    console.log(`| ${length} | ${rddMs} | ${frameMs} | ${aloneMs} |`);
  }
} finally {
  await vc.stop();
  rmSync(directory, { recursive: true });
}
