/**
 * Like stored-files.test.ts, for the formats of format-programs.ts. The recordings that are named after a commit were made
 * with that build. durable-1.gz has the directory that 93c40a9a wrote for `durableSquares`.
 */

import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { globSync } from "tinyglobby";
import { afterAll, describe, expect, it, vi } from "vitest";
import { VolleyContext } from "volley";
import { SqlSession } from "volley/sql";
import { deltaSource, memorySink, readStream } from "volley/streaming";
import { temporaryDirectory } from "../../kit/marker-files.ts";
import { restoreFiles } from "../../kit/recorded-files.ts";
import { warningsOf, warningWith } from "../../kit/warnings.ts";
import * as programs from "./format-programs.ts";
import { labelKeys } from "./programs.ts";

// The samples were recorded without TZ, which is part of what identifies a function.
vi.stubEnv("TZ", undefined);

const RECORDINGS = readdirSync(import.meta.dirname).filter((name) => /(?<!^0\.1\.0)\.json\.gz$/.test(name));
/** These describe a query by its SQL. Add a recording here only when the format of that description is incremented. */
const WITH_EARLIER_QUERIES = ["87ee2fae.json.gz", "bd6317e3.json.gz"];
const vc = await VolleyContext.create({ master: "local[1]", logLevel: "silent" });
const session = await SqlSession.create(vc);
afterAll(() => vc.stop());

function restored(name: string): string {
  const directory = temporaryDirectory();
  restoreFiles(new URL(name, import.meta.url), directory);
  return directory;
}

it("some recording has the current description of queries (npm run record release -- NAME)", () => {
  expect(RECORDINGS.length).toBeGreaterThan(WITH_EARLIER_QUERIES.length);
});

describe.each(RECORDINGS)("the files of %s", (name) => {
  const hasEarlierQueries = WITH_EARLIER_QUERIES.includes(name);

  it("object files have their rows, and their manifest notices a missing part", async () => {
    const objects = join(restored(name), "objects");
    expect(await vc.objectFile(objects).collect()).toStrictEqual(programs.BLOCKS.flat());
    writeFileSync(join(objects, "part-00001"), "");
    await expect(vc.objectFile(objects).count()).rejects.toMatchObject({ code: "INPUT_INCOMPLETE" });
  });

  it("a stream knows its keys", async () => {
    const keys = [...programs.STORED_KEYS, "new"];
    expect(await programs.newKeys(vc, restored(name), keys)).toEqual([keys.length - 1]);
  });

  it.each(["raft", "paxos"] as const)("a replica of %s has its state", async (protocol) => {
    expect(await programs.addOnReplica(restored(name), protocol, [5])).toBe(15);
  });

  it("memoize knows its unchanged function", async () => {
    const warnings = warningsOf(vc);
    await labelKeys(vc, restored(name), "recorded");
    expect(warnings).toEqual([warningWith("RESULTS_REUSED", "reuses up to 5 results")]);
  });

  it("durable reuses the rows of an RDD", async () => {
    const warnings = warningsOf(vc);
    expect(await (await programs.durableSquares(vc, restored(name))).collect()).toEqual([0, 1, 4, 9]);
    expect(warnings).toEqual([warningWith("RESULTS_REUSED", "reuses 2 of 2 partitions")]);
  });

  it("durable reuses the rows of a query, or computes them once and says why", async () => {
    const [directory, warnings] = [restored(name), warningsOf(vc)];
    for (const _ of hasEarlierQueries ? [1, 2] : [1])
      expect(await (await programs.durableTotals(session, directory)).collect()).toEqual([{ day: "monday", total: 3 }]);
    expect(warnings).toEqual([
      ...(hasEarlierQueries ? [warningWith("RESULTS_NOT_REUSED", "because another version of Volley")] : []),
      warningWith("RESULTS_REUSED", "reuses all partitions"),
    ]);
  });

  it("a refresh continues or rebuilds once, and the stream behind it gets only new rows", async () => {
    const directory = restored(name);
    await programs.sell(session, directory, "tuesday");
    expect(await programs.refreshTotals(session, directory)).toMatchObject(
      hasEarlierQueries ? { mode: "full", reason: "upgraded" } : { mode: "incremental", keys: 1 },
    );
    expect(await programs.refreshTotals(session, directory)).toMatchObject({ mode: "unchanged" });
    const sink = memorySink();
    const appends = readStream(vc, deltaSource(join(directory, "totals"), { startingVersion: 1 }));
    await (await appends.writeStream({ sink, trigger: { availableNow: true } })).awaitTermination();
    expect(sink.batches.flatMap(({ rows }) => rows)).toEqual([{ day: "tuesday", total: 5 }]);
  });
});

it("durable computes the rows of format 1 once more, says why, and removes nothing", async () => {
  const [directory, warnings] = [restored("durable-1.gz"), warningsOf(vc)];
  const before = readdirSync(join(directory, "durable-rdd"));
  for (const _ of [1, 2]) expect(await (await programs.durableSquares(vc, directory)).collect()).toEqual([0, 1, 4, 9]);
  expect(warnings).toEqual([
    warningWith("RESULTS_NOT_REUSED", "because an earlier version of Volley"),
    warningWith("RESULTS_REUSED", "reuses 2 of 2 partitions"),
  ]);
  expect(readdirSync(join(directory, "durable-rdd"))).toEqual(expect.arrayContaining(before));

  writeFileSync(join(directory, "durable-rdd", "notes.txt"), "");
  await expect(programs.durableSquares(vc, directory)).rejects.toMatchObject({ code: "OUTPUT_EXISTS" });
});

describe("a newer format is FILE_UNSUPPORTED", () => {
  const newer = { code: "FILE_UNSUPPORTED", message: expect.stringContaining("newer version") };

  it.each([
    ["an object file", 4, 1],
    ["its blocks", 6, 2],
  ])("of %s", async (_what, offset, version) => {
    const directory = temporaryDirectory();
    await vc.range(1).coalesce(1).saveAsObjectFile(join(directory, "objects"));
    const bytes = readFileSync(join(directory, "objects", "part-00000"));
    expect(bytes.readUInt16LE(offset)).toBe(version);
    bytes.writeUInt16LE(version + 1, offset);
    writeFileSync(join(directory, "newer"), bytes);
    await expect(vc.objectFile(join(directory, "newer")).collect()).rejects.toMatchObject(newer);
  });

  it("of a plan of durable", async () => {
    const directory = restored("bd6317e3.json.gz");
    for (const plan of globSync("durable-rdd/*/_plan", { cwd: directory, absolute: true }))
      writeFileSync(plan, '{"format":"volley-durable/4"}');
    await expect(programs.durableSquares(vc, directory)).rejects.toMatchObject(newer);
  });
});
