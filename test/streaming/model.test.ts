/**
 * A query's result depends neither on how its input falls into batches, nor on restarts. Each round writes changes of the
 * table and then rows, and the rows must see those changes. `SEEDS=7` or `1-2000` selects the programs.
 */

import { mkdirSync, renameSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Prng } from "@volley/engine/lib/math/prng.js";
import { beforeAll, expect } from "vitest";
import type { RDD } from "volley";
import { type DataFrame, SqlSession } from "volley/sql";
import { type DataStream, fileSource, readStream, type Sink, type StreamingDataFrame } from "volley/streaming";
import { itEachSeed } from "../kit/each-seed.ts";
import { chooseSeeds } from "../kit/seeds.ts";
import { warningsOf } from "../kit/warnings.ts";
import { drawFrameProgram } from "./frame-model.ts";
import { AVAILABLE_NOW, addFile, sharedContext, sorted, temporaryDirectories } from "./kit.ts";
import {
  contentsAfter,
  DELAY_MS,
  drawProgram,
  END,
  LOGS,
  type Output,
  type Program,
  type Row,
  randomRounds,
  SINKS,
} from "./model.ts";

// The keys have many types, so the first few of a join's two sides may have none in common.
const context = sharedContext({ master: "local[1]", maxTaskAttempts: 1, warnings: { TYPES_DIFFER: "warn" } });
const newDirectory = temporaryDirectories();
const seeds = chooseSeeds("1-6");
let session: SqlSession;
beforeAll(async () => {
  session = await SqlSession.create(context(), { warehouse: newDirectory(), timeZone: "UTC" });
});
const INPUTS = ["changes", "rows", "right"] as const;
type Input = (typeof INPUTS)[number];
const perInput = <T>(create: (input: Input) => T) =>
  Object.fromEntries(INPUTS.map((input) => [input, create(input)])) as Record<Input, T>;

const sortedByFields = (rows: readonly Row[]) =>
  sorted(rows.map(({ id, key, time, value, round }) => [id, key, time, value, round]));

/** Makes the next commit of a batch fail. Returns the function that undoes this. */
function blockCommits(checkpointLocation: string): () => void {
  const commits = join(checkpointLocation, "commits");
  const moved = join(newDirectory(), "commits");
  mkdirSync(commits, { recursive: true });
  renameSync(commits, moved);
  writeFileSync(commits, "");
  return () => {
    rmSync(commits);
    renameSync(moved, commits);
  };
}

async function check({ steps, ending, settings: program }: Program): Promise<void> {
  const { seed, outputMode, effect, rounds, destination } = program;
  const [directory, random] = [newDirectory(), Prng.fromParts(seed, 1)];
  const data = perInput(() => randomRounds(random, rounds.length, program.hasLargeState));
  const fixed = randomRounds(random, 1).flat();
  const logs = perInput((input) =>
    LOGS[program.logs[input].kind]!(join(directory, input), program.logs[input].numPartitions),
  );
  const target = SINKS[program.sink]!.open(context(), join(directory, "output"), effect);
  const checkpointLocation = join(directory, "checkpoint");
  const table = `output_${seed}`;

  async function run(settings: (typeof rounds)[0][0], allowChanges: readonly ("numPartitions" | "stateType")[]) {
    const { limits, numPartitions, isAvailableNow, crash, crashAfter } = settings;
    let batches = 0;
    const reach = (point: typeof crash) => {
      if (point === crash && batches === crashAfter) throw new Error("a planned crash");
    };
    const read = perInput((input) => logs[input].read(context(), limits[input]).name(input));
    const timed = (rows: DataStream<Row>) =>
      rows.withWatermark((row) => row.time, DELAY_MS).filter(({ id }) => id >= 0);
    let unblockCommits: (() => void) | undefined;
    let inputOfBatch: RDD<Row> = context().emptyRDD();
    // A union of two streams of one source would have no order, which toTable needs.
    const withEnd = (rows: DataStream<Row>) =>
      rows.transform(async (rdd) => {
        const ends = await inputOfBatch.filter(({ id }) => id < 0).collect();
        return ends.length === 0 ? rdd : rdd.union(context().parallelize(ends, 1));
      });
    const start = read.rows.transform((rdd) => {
      inputOfBatch = rdd;
      reach("computing");
      if (destination === "table") {
        // The sink of a named table cannot be wrapped, so the crash after it is a commit that fails.
        reach("beforeSink");
        if (crash === "afterSink" && batches === crashAfter) unblockCommits = blockCommits(checkpointLocation);
        batches++;
      }
      return rdd;
    });
    const others = {
      context: context(),
      session,
      fixed,
      timed,
      withEnd,
      changes: () => read.changes,
      right: () => timed(read.right),
    };
    const rows = steps.reduce((stream, step) => step.stream(stream, others), timed(start));
    const sink: Sink<Output> = {
      ...target.sink,
      async addBatch(...batch) {
        reach("beforeSink");
        await target.sink.addBatch(...batch);
        reach("afterSink");
        batches++;
      },
    };
    const foreachBatch = async (batch: DataFrame<Output>, batchId: number) =>
      sink.addBatch(await batch.rdd(), batchId, undefined as never);
    const destinations = { sink: { sink }, table: { table }, foreachBatch: { foreachBatch } };
    // The other kinds of output only get `sink`, which they take in the same way.
    const output = ending.stream(rows, others) as StreamingDataFrame<Output>;
    await using query = await output.writeStream({
      ...destinations[destination],
      outputMode,
      numPartitions,
      allowChanges,
      checkpointLocation,
      trigger: isAvailableNow ? AVAILABLE_NOW : undefined,
    });
    await query
      .processAllAvailable()
      .catch((error: Error) => {
        const isPlanned = error.message.includes(unblockCommits === undefined ? "a planned crash" : "commits");
        if (!isPlanned) throw new Error(JSON.stringify(program), { cause: error });
      })
      .finally(() => unblockCommits?.());
  }

  for (const [round, runs] of rounds.entries()) {
    for (const input of INPUTS) {
      const ends = input !== "changes" && round === rounds.length - 1;
      await logs[input].write([...data[input][round]!, ...(ends ? [END] : [])], context());
    }
    for (const settings of runs) {
      await run(settings, ["numPartitions"]).catch((error: Error) => {
        // The first keys after a restart may have no type in common with the stored ones. Do what the error advises.
        if (!String(error.cause).includes("Keys of different types never match")) throw error;
        return run(settings, ["numPartitions", "stateType"]);
      });
      if (!program.correctsFiles || settings !== rounds.at(-1)![0]) continue;
      for (const input of INPUTS) logs[input].correct?.();
    }
  }

  const others = { session, fixed, changes: data.changes.flat(), right: data.right.flat() };
  let rows: readonly Row[] = data.rows.flat();
  for (const step of steps) {
    const ofDataFrame = await step.dataFrame?.(rows, others);
    rows = step.array(rows, others);
    if (ofDataFrame !== undefined)
      expect(sortedByFields(ofDataFrame), JSON.stringify(program)).toEqual(sortedByFields(rows));
  }
  const arrange = ending.isOrdered && SINKS[program.sink]!.keepsOrder ? (output: Output[]) => output : sorted<Output>;
  const expected = contentsAfter([ending.array(rows, others)], effect);
  const actual = destination === "table" ? await session.table<Output>(table).collect() : await target.read();
  expect(arrange(actual), JSON.stringify(program)).toEqual(arrange(expected));
  const ofDataFrame = await ending.dataFrame?.(rows, others);
  if (ofDataFrame !== undefined) expect(sorted(actual), JSON.stringify(program)).toEqual(sorted(ofDataFrame));
  rmSync(directory, { recursive: true });
}

itEachSeed(seeds, "the program of the seed %i has the answer of arrays", (seed) => check(drawProgram(seed)));

itEachSeed(chooseSeeds("1-3"), "the DataFrames of the seed %i have the answers of arrays and of all input", (seed) =>
  check(drawFrameProgram(seed)),
);

itEachSeed(seeds, "the file of the seed %i, which is replaced between crashes, is stored once", async (seed) => {
  const [input, directory, random] = [newDirectory(), newDirectory(), Prng.fromParts(seed, 2)];
  const history = [random.nextInt(4) === 0 ? "delta" : "files"];
  const target = SINKS[history[0]!]!.open(context(), join(directory, "output"), "adds");
  const warnings = warningsOf(context());
  let key = "";
  let time = 1;
  function deliver(change: "replace" | "restore"): void {
    history.push(change);
    if (change === "replace") {
      key = String(history.length).padStart(2);
      time += random.nextInt(2);
    }
    addFile(input, "a.json", [JSON.stringify({ key, value: null })]);
    utimesSync(join(input, "a.json"), time, time);
  }
  async function run(crash: "beforeSink" | "afterSink" | "retried" | "none"): Promise<void> {
    history.push(crash);
    let refusedKey: string | undefined;
    const sink: Sink<Output> = {
      async addBatch(rdd, ...rest) {
        if (crash === "retried") {
          refusedKey ??= key;
          if ((await rdd.collect())[0]?.key === refusedKey) throw new Error("a refused row");
        }
        if (crash !== "beforeSink") await target.sink.addBatch(rdd, ...rest);
        if (crash.endsWith("Sink")) throw new Error("a planned crash");
      },
    };
    const correct = () => {
      deliver("replace");
      return true;
    };
    const retry = crash === "retried" ? { attempts: 2, minDelayMs: 1, when: correct } : undefined;
    const rows = readStream(context(), fileSource<Output>(input, { format: "json" }));
    const checkpointLocation = join(directory, "checkpoint");
    const query = await rows.writeStream({ sink, retry, checkpointLocation, trigger: AVAILABLE_NOW });
    await query.awaitTermination().catch((error: Error) => {
      if (!error.message.includes("a planned crash")) throw error;
    });
  }

  const crashes = ["beforeSink", "beforeSink", "afterSink", "afterSink", "afterSink", "retried"] as const;
  for (let count = 2 + random.nextInt(2); count > 0; count--) {
    deliver(key === "" || random.nextInt(4) > 0 ? "replace" : "restore");
    await run(crashes[random.nextInt(crashes.length)]!);
  }
  if (random.nextInt(3) === 0) deliver("replace");
  await run("none");
  deliver("restore");
  await run("none");
  expect(warnings.join("\n"), String(history)).not.toContain("does not read");
  const keys = (await target.read()).map((row) => row.key);
  expect(keys, String(history)).toContain(key);
  expect(keys, String(history)).toEqual([...new Set(keys)]);
});
