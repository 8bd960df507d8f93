/**
 * A query's result depends neither on how its input falls into batches, nor on restarts. Each round writes changes of the
 * table and then rows, and the rows must see those changes. `SEEDS=7` or `1-2000` selects the programs.
 */

import { rmSync, utimesSync } from "node:fs";
import { join } from "node:path";
import { Prng } from "@volley/engine/lib/math/prng.js";
import { expect } from "vitest";
import { type DataStream, fileSource, readStream, type Sink } from "volley/streaming";
import { itEachSeed } from "../kit/each-seed.ts";
import { chooseSeeds } from "../kit/seeds.ts";
import { warningsOf } from "../kit/warnings.ts";
import { AVAILABLE_NOW, addFile, sharedContext, sorted, temporaryDirectories } from "./kit.ts";
import {
  contentsAfter,
  DELAY_MS,
  drawProgram,
  ENDINGS,
  LOGS,
  type Output,
  type Row,
  randomRounds,
  SINKS,
  STEPS,
} from "./model.ts";

const context = sharedContext({ master: "local[1]", maxTaskAttempts: 1 });
const newDirectory = temporaryDirectories();
const seeds = chooseSeeds("1-6");
/** Moves the watermark past every other row. */
const END: Row = { id: -1, key: null, time: 1e8, value: null, round: 0 };
const INPUTS = ["changes", "rows", "right"] as const;
type Input = (typeof INPUTS)[number];
const perInput = <T>(create: (input: Input) => T) =>
  Object.fromEntries(INPUTS.map((input) => [input, create(input)])) as Record<Input, T>;

itEachSeed(seeds, "the program of the seed %i has the answer of arrays", async (seed) => {
  const program = drawProgram(seed);
  const { outputMode, effect, rounds } = program;
  const [steps, ending] = [program.steps.map((name) => STEPS[name]!), ENDINGS[program.ending]!];
  const [directory, random] = [newDirectory(), Prng.fromParts(seed, 1)];
  const data = perInput(() => randomRounds(random, rounds.length, program.hasLargeState));
  const fixed = randomRounds(random, 1).flat();
  const logs = perInput((input) =>
    LOGS[program.logs[input].kind]!(join(directory, input), program.logs[input].numPartitions),
  );
  const target = SINKS[program.sink]!.open(context(), join(directory, "output"), effect);

  async function run({ limits, numPartitions, isAvailableNow, crash, crashAfter }: (typeof rounds)[0][0]) {
    let batches = 0;
    const reach = (point: typeof crash) => {
      if (point === crash && batches === crashAfter) throw new Error("a planned crash");
    };
    const read = perInput((input) => logs[input].read(context(), limits[input]).name(input));
    const timed = (rows: DataStream<Row>) =>
      rows.withWatermark((row) => row.time, DELAY_MS).filter(({ id }) => id >= 0);
    const others = { context: context(), fixed, changes: () => read.changes, right: () => timed(read.right) };
    const start = read.rows.transform((rdd) => {
      reach("computing");
      return rdd;
    });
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
    await using query = await ending.stream(rows, others).writeStream({
      sink,
      outputMode,
      numPartitions,
      allowChanges: ["numPartitions"],
      checkpointLocation: join(directory, "checkpoint"),
      trigger: isAvailableNow ? AVAILABLE_NOW : undefined,
    });
    await query.processAllAvailable().catch((error: Error) => {
      if (!error.message.includes("a planned crash")) throw new Error(JSON.stringify(program), { cause: error });
    });
  }

  for (const [round, runs] of rounds.entries()) {
    for (const input of INPUTS) {
      const ends = input !== "changes" && round === rounds.length - 1;
      await logs[input].write([...data[input][round]!, ...(ends ? [END] : [])], context());
    }
    for (const settings of runs) {
      await run(settings);
      if (!program.correctsFiles || settings !== rounds.at(-1)![0]) continue;
      for (const input of INPUTS) logs[input].correct?.();
    }
  }

  const others = { fixed, changes: data.changes.flat(), right: data.right.flat() };
  const rows = steps.reduce<readonly Row[]>((array, step) => step.array(array, others), data.rows.flat());
  const arrange = ending.isOrdered && SINKS[program.sink]!.keepsOrder ? (output: Output[]) => output : sorted<Output>;
  const expected = contentsAfter([ending.array(rows, others)], effect);
  expect(arrange(await target.read()), JSON.stringify(program)).toEqual(arrange(expected));
  rmSync(directory, { recursive: true });
});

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
