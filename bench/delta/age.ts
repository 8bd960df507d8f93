/**
 * `npm run bench delta age`: the cost of a query for one id and of a streaming batch, in a table with a long generated log,
 * next to a young table and to deltalake. Options: `--commits 50000 --batches 200`, and `--s3` for an S3 server in memory.
 * Each generated commit names two files that no query needs.
 */

import { execFile } from "node:child_process";
import { randomUUID } from "node:crypto";
import { mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs, promisify } from "node:util";
import { VolleyContext } from "volley";
import { fileSystem } from "volley/extend";
import { SqlSession } from "volley/sql";
import { deltaSink, memorySource, readStream } from "volley/streaming";
import { installDeltalake } from "../../test/data/delta/oracles.ts";
import { startMemoryS3 } from "../../test/kit/memory-s3.ts";
import { usageOfTree } from "../kit/process-tree.ts";

const { values } = parseArgs({
  options: {
    commits: { type: "string", default: "50000" },
    batches: { type: "string", default: "200" },
    s3: { type: "boolean", default: false },
    // Each table is measured in a new process, so that the first query is cold and the memory is its own.
    measure: { type: "string" },
  },
});
const EMPTY_COMMIT = Buffer.from('{"commitInfo":{}}\n');
const REPEATS = 5;
const FILES_PER_DAY = 500;
const DELTALAKE = `import os, sys, time
from deltalake import DeltaTable, QueryBuilder
before = time.process_time()
QueryBuilder().register("t", DeltaTable(sys.argv[1])).execute("select * from t where id = 0").read_all()
print(time.process_time() - before, flush=True)
os._exit(0)`;

const start = () => VolleyContext.create({ master: "local[1]", progress: false });
const commitName = (version: number) => `_delta_log/${String(version).padStart(20, "0")}.json`;
const rounded = (value: number) => Number(value.toPrecision(3));

/** Returns the average of `count` runs. */
async function cpuSeconds(action: () => Promise<unknown>, count = 1): Promise<number> {
  const before = usageOfTree(process.pid).cpuSeconds;
  for (let run = 0; run < count; run++) await action();
  return rounded((usageOfTree(process.pid).cpuSeconds - before) / count);
}

/** Replaying so many commits would take a minute, so the checkpoint is made from ten commits with the same files. */
async function generate(vc: VolleyContext, table: string, commits: number): Promise<void> {
  const rows = vc.parallelize([{ id: 0n, day: "0", name: "first" }], 1);
  const append = () => rows.saveAsDeltaTable(table, { mode: "append", partitionBy: "day" });
  await append();
  const firstCommit = readFileSync(join(table, commitName(0)), "utf8");
  const { add } = JSON.parse(firstCommit.trim().split("\n").at(-1)!);
  const line = (id: number) => {
    const day = String(Math.ceil(id / FILES_PER_DAY));
    const stats = add.stats.replaceAll('Values":{"id":0', `Values":{"id":${id}`);
    const path = `day=${day}/part-${randomUUID()}.parquet`;
    return `${JSON.stringify({ add: { ...add, path, partitionValues: { day }, stats } })}\n`;
  };
  const pathOf = (version: number, ending = "json") => join(table, commitName(version).replace(/json$/, ending));
  const contents = Array.from({ length: commits - 1 }, (_, index) => line(2 * index + 1) + line(2 * index + 2));
  writeFileSync(pathOf(1), contents.join(""));
  for (let version = 2; version < 10; version++) writeFileSync(pathOf(version), EMPTY_COMMIT);
  await append();
  for (const ending of ["json", "checkpoint.parquet"]) renameSync(pathOf(10, ending), pathOf(commits, ending));
  for (const [index, text] of contents.entries()) writeFileSync(pathOf(index + 1), text);
  const last = join(table, "_delta_log/_last_checkpoint");
  writeFileSync(last, JSON.stringify({ ...JSON.parse(readFileSync(last, "utf8")), version: commits }));
}

async function measure(table: string) {
  const vc = await start();
  const session = await SqlSession.create(vc);
  // Like the import of deltalake, the start of the executor and of DuckDB is not counted.
  await session.sql("select 1").collect();
  const find = () => session.sql`from ${session.read.delta(table)} where id = 0`.collect();
  const [first, repeated] = [await cpuSeconds(find), await cpuSeconds(find, REPEATS)];
  const queryMiB = peakMiB();
  const stream = await measureStream(vc, table);
  await vc.stop();
  return { first, repeated, queryMiB, ...stream, streamMiB: peakMiB() };
}

function peakMiB(): number {
  return Math.round(Number(/VmHWM:\s+(\d+)/.exec(readFileSync("/proc/self/status", "utf8"))?.[1]) / 1024);
}

async function measureStream(vc: VolleyContext, table: string) {
  const batches = Number(values.batches);
  const files = fileSystem(vc);
  const log = files.directory(`${table}/_delta_log`);
  const logBytes = async () => (await files.listTableFiles(log)).reduce((sum, { size }) => sum + size, 0);
  const lastCheckpoint = async (): Promise<{ version: number; sizeInBytes: number }> =>
    JSON.parse(new TextDecoder().decode(await log.read("_last_checkpoint")));
  const source = memorySource<object>();
  const query = await readStream(vc, source).writeStream({ sink: deltaSink(table) });
  const runBatch = () => {
    source.addData([{ id: 1n, day: "today", name: "later" }]);
    return query.processAllAvailable();
  };
  const [bytesBefore, before] = [await logBytes(), await lastCheckpoint()];
  let batch = await cpuSeconds(runBatch, batches);
  let bytes = ((await logBytes()) - bytesBefore) / batches;
  // A large checkpoint is rarer than the measured batches. Empty commits lead to the next one, and its share is added.
  let after = await lastCheckpoint();
  while (after.version === before.version) {
    const recent = await files.listAfter(log, String(before.version).padStart(20, "0"));
    const latest = Math.max(...recent.map((name) => Number.parseInt(name, 10) || 0));
    for (let version = latest + 1; version % 10 !== 0; version++)
      await files.directory(table).create(commitName(version), EMPTY_COMMIT);
    const seconds = await cpuSeconds(runBatch);
    after = await lastCheckpoint();
    if (after.version === before.version) continue;
    batch += seconds / (after.version - before.version);
    bytes += after.sizeInBytes / (after.version - before.version);
  }
  await query.stop();
  return { batch: rounded(batch), logGbPerDay: rounded((bytes * 86_400) / 1e9) };
}

async function compare(directory: string): Promise<void> {
  const python = installDeltalake();
  const vc = await start();
  await generate(vc, join(directory, "young"), 10);
  await generate(vc, join(directory, "old"), Number(values.commits));
  await vc.stop();
  const s3 = values.s3 ? await startMemoryS3() : undefined;
  if (s3 !== undefined)
    for (const name of readdirSync(directory, { recursive: true, encoding: "utf8" }))
      if (/\.json$|\.parquet$|_last_checkpoint$/.test(name)) await s3.put(name, readFileSync(join(directory, name)));
  const env = { ...process.env, ...s3?.env, AWS_REGION: "us-east-1", AWS_ALLOW_HTTP: "true" };
  const run = async (program: string, args: string[], table: string) =>
    JSON.parse((await promisify(execFile)(program, [...args, `${s3?.root ?? directory}/${table}`], { env })).stdout);
  const args = [...process.execArgv, import.meta.filename, "--batches", values.batches, "--measure"];
  const deltalake = rounded(await run(python, ["-c", DELTALAKE], "old"));
  const [young, old] = [await run(process.execPath, args, "young"), await run(process.execPath, args, "old")];
  await s3?.stop();
  console.table({ young, old, deltalake: { first: deltalake } });
  console.table([
    { measure: "CPU time of a first query / deltalake's", value: rounded(old.first / deltalake), target: 3 },
    { measure: "CPU time of a repeated query, old / young", value: rounded(old.repeated / young.repeated), target: 2 },
    { measure: "peak MiB of the driver, after the queries", value: old.queryMiB, target: 300 },
    { measure: "peak MiB of the driver, after the stream", value: old.streamMiB, target: 300 },
    { measure: "CPU time of a batch, old / young", value: rounded(old.batch / young.batch), target: 2 },
    { measure: "GB of log for a day of one batch a second", value: old.logGbPerDay, target: 1 },
  ]);
}

if (values.measure !== undefined) console.log(JSON.stringify(await measure(values.measure)));
else {
  const directory = mkdtempSync(join(tmpdir(), "volley-bench-"));
  await compare(directory).finally(() => rmSync(directory, { recursive: true }));
}
