/** Changes to a query, its input or its output between two runs must not lose or repeat rows without an error. */

import { appendFileSync, cpSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { beforeEach, expect, it } from "vitest";
import {
  type DataStream,
  fileSink,
  fileSource,
  foreachBatch,
  memorySink,
  memorySource,
  readStream,
  type WriteStreamOptions,
} from "volley/streaming";
import { warningsOf, warningWith } from "../kit/warnings.ts";
import { AVAILABLE_NOW, addFile, allRows, savedLines, sharedContext, sorted, temporaryDirectories } from "./kit.ts";

const context = sharedContext();
const newDirectory = temporaryDirectories();
let checkpointLocation: string;
beforeEach(() => {
  checkpointLocation = newDirectory();
});

/** Runs a query on the test's checkpoint, and returns the rows that it emitted. */
async function run<T>(stream: DataStream<T>, options: Partial<WriteStreamOptions<T>> = {}): Promise<T[]> {
  const sink = memorySink<T>();
  await (await stream.writeStream({ sink, checkpointLocation, trigger: AVAILABLE_NOW, ...options })).awaitTermination();
  return sorted(allRows(sink));
}

const collectWarnings = () => warningsOf(context());
const linesOf = (directory: string, options = {}) => readStream(context(), fileSource(directory, options));
const MISMATCH = { code: "CHECKPOINT_MISMATCH" };

it("finds reordered file sources, and rejects a moved one", async () => {
  const [web, app, moved] = [newDirectory(), newDirectory(), newDirectory()];
  addFile(web, "1", ["web"]);
  expect(await run(linesOf(web).union(linesOf(app)))).toEqual(["web"]);
  addFile(app, "1", ["app"]);
  expect(await run(linesOf(app).union(linesOf(`${web}/`)))).toEqual(["app"]);
  cpSync(web, moved, { recursive: true });
  await expect(run(linesOf(moved).union(linesOf(app)))).rejects.toMatchObject(MISMATCH);
});

it("finds sources and state by their names, which can be added later", async () => {
  const warnings = collectWarnings();
  const [few, many] = [memorySource<string>(), memorySource<string>()];
  const count = (rows: DataStream<string>) => rows.groupByKey((row) => row).count();
  const named = (source: typeof few, name: string) =>
    count(readStream(context(), source).name(name)).name(`count of ${name}`);
  const options = { outputMode: "update" } as const;
  few.addData(["a"]);
  many.addData(["b", "b", "b"]);
  await run(count(readStream(context(), few)).union(count(readStream(context(), many))), options);
  expect(warnings.splice(0)).toEqual([warningWith("CHECKPOINT_PARTS", "more than one memorySource")]);
  expect(await run(named(few, "few").union(named(many, "many")), options)).toEqual([]);

  few.addData(["a"]);
  many.addData(["b"]);
  expect(await run(named(many, "many").union(named(few, "few")), options)).toEqual([
    { key: "a", value: 2 },
    { key: "b", value: 4 },
  ]);
  await expect(run(named(many, "many").union(named(few, "other")), options)).rejects.toMatchObject(MISMATCH);
  await expect(run(named(many, "few").union(named(few, "few")), options)).rejects.toThrow('the name "few"');
  expect(warnings).toEqual([]);
});

it("a source can get its first name in the run that adds another", async () => {
  const [web, app] = [newDirectory(), newDirectory()];
  addFile(web, "1", ["old"]);
  await run(linesOf(web));
  addFile(web, "2", ["web"]);
  addFile(app, "1", ["app"]);
  const both = linesOf(app).name("app").union(linesOf(web).name("web"));
  expect(await run(both, { allowChanges: ["sources"] })).toEqual(["app", "web"]);
});

it.each<[unknown, unknown]>([
  [0, { sum: 0 }],
  [0, 0n],
  [{ sum: 0 }, { sum: 0, count: 0 }],
  [[], new Set()],
])("rejects an aggregate whose zero changes from %o to %o", async (before, after) => {
  const source = memorySource<number>();
  const totals = (zero: unknown) =>
    readStream(context(), source)
      .groupByKey(String)
      .aggregate(
        zero,
        (total) => total,
        (total) => total,
      );
  await run(totals(before), { outputMode: "update" });
  await expect(run(totals(after), { outputMode: "update" })).rejects.toMatchObject(MISMATCH);
});

it("refuses to write to the directory of another checkpoint", async () => {
  const [input, output] = [newDirectory(), newDirectory()];
  addFile(input, "1", ["monday"]);
  await run(linesOf(input), { sink: fileSink(output) });
  addFile(input, "2", ["tuesday"]);
  for (const [other, code] of [
    [newDirectory(), "OUTPUT_EXISTS"],
    [undefined, "CHECKPOINT_REQUIRED"],
  ]) {
    const second = run(linesOf(input), { sink: fileSink(output), checkpointLocation: other });
    await expect(second).rejects.toMatchObject({ code });
  }
  await run(linesOf(input), { sink: fileSink(output) });
  expect(savedLines(output)).toEqual(["monday", "tuesday"]);
});

it("reads a file that replaces another, and continues one that grows", async () => {
  const warnings = collectWarnings();
  const input = newDirectory();
  for (const day of ["monday", "tuesday", "wednesday"]) {
    if (day === "wednesday") rmSync(join(input, "export"));
    addFile(input, "export", [day]);
    expect(await run(linesOf(input))).toEqual([day]);
    expect(await run(linesOf(input))).toEqual([]);
  }
  const readAgain = expect.stringContaining("again from its start");
  expect(warnings).toEqual([readAgain, readAgain]);
  appendFileSync(join(input, "export"), "thursday\n");
  expect(await run(linesOf(input))).toEqual(["thursday"]);
  expect(warnings).toHaveLength(2);
});

it.each(["in place", "by a rename"])("reads a file once that failed its batch and was corrected %s", async (how) => {
  const warnings = collectWarnings();
  const input = newDirectory();
  const records = () => readStream(context(), fileSource(input, { format: "json" })).map(({ id }) => id);
  addFile(input, "1.json", ['{"id":1}']);
  addFile(input, "2.json", ['{"id":2}', '{"id":3']);
  await expect(run(records())).rejects.toThrow("2.json");
  const corrected = ['{"id":2,"isCorrected":true}', '{"id":3}'];
  if (how === "in place") writeFileSync(join(input, "2.json"), corrected.join("\n"));
  else addFile(input, "2.json", corrected);
  expect(await run(records())).toEqual([1, 2, 3]);
  expect(await run(records())).toEqual([]);
  expect(warnings).toEqual([]);
});

it("warns if a file has changed since a sink failed to write it", async () => {
  const warnings = collectWarnings();
  const input = newDirectory();
  addFile(input, "1", ["monday"]);
  let isDown = true;
  const sink = foreachBatch<string>(async () => {
    if (isDown) throw new Error("the sink is down");
  });
  await expect(run(linesOf(input), { sink })).rejects.toThrow("the sink is down");
  isDown = false;
  addFile(input, "1", ["friday"]);
  await run(linesOf(input), { sink });
  expect(warnings).toEqual([expect.stringContaining("missing or repeated rows")]);
});

it.each([1, 100_000])("continues a file of %i lines that is replaced by a longer one", async (count) => {
  const warnings = collectWarnings();
  const input = newDirectory();
  const lines = Array.from({ length: count }, (_, index) => `line ${index}`);
  addFile(input, "log", lines);
  await run(linesOf(input));
  addFile(input, "log", [...lines, "more"]);
  expect(await run(linesOf(input))).toEqual(["more"]);
  expect(warnings).toEqual([]);
});

it("does not read a directory again that was restored without its modification times", async () => {
  const warnings = collectWarnings();
  const [input, backup] = [newDirectory(), newDirectory()];
  addFile(input, "1", ["monday"]);
  addFile(input, "2", ["friday"]);
  await run(linesOf(input));
  cpSync(input, backup, { recursive: true });
  rmSync(input, { recursive: true });
  cpSync(backup, input, { recursive: true });
  addFile(input, "2", ["sunday"]);
  expect(await run(linesOf(input))).toEqual(["sunday"]);
  expect(warnings).toHaveLength(2);
  expect(warnings).toContainEqual(expect.stringContaining("same contents"));
  expect(warnings).toContainEqual(expect.stringContaining("again from its start"));
});

it.each(["*", "batch-*/part-*"])("the pattern %s skips a batch that a file sink has not committed", async (pattern) => {
  const [input, output] = [newDirectory(), newDirectory()];
  addFile(input, "1", ["committed"]);
  await run(linesOf(input), { sink: fileSink(output), checkpointLocation: newDirectory() });
  mkdirSync(join(output, "batch-00000001"));
  addFile(join(output, "batch-00000001"), "part-00000", ["pending"]);
  expect(await context().textFile(join(output, pattern)).collect()).toEqual(["committed"]);
  expect(await run(linesOf(join(output, pattern)))).toEqual(["committed"]);
  writeFileSync(join(output, "batch-00000001", "_SUCCESS"), "");
  expect(await run(linesOf(join(output, pattern)))).toEqual(["pending"]);
});

it("refuses keys and warns of state of another type, unless the change is allowed", async () => {
  const source = memorySource<number>();
  const rows = readStream(context(), source);
  const sums = (key: (n: number) => unknown, value: (n: number) => unknown) =>
    rows
      .map(value)
      .groupByKey(() => key(0))
      .reduce((a, b) => (a as number) + (b as number));
  const remembering = (state: unknown) =>
    rows.groupByKey(String).flatMapGroupsWithState((_key, _rows, group) => {
      group.update(state);
      return [];
    });
  const next = <T>(stream: DataStream<T>, options: Partial<WriteStreamOptions<T>> = {}) => {
    source.addData([1]);
    return run(stream, { outputMode: "update", ...options });
  };
  const warnings = collectWarnings();
  await next(sums(Number, Number));
  await expect(next(sums(String, Number))).rejects.toThrow('"key: number", but this query computes "key: string"');
  await next(sums(Number, String));
  expect(warnings.splice(0)).toEqual([
    warningWith("STATE_TYPE_CHANGED", '"value: number", but this query computes "value: string"'),
  ]);

  checkpointLocation = newDirectory();
  await next(remembering({ count: 1 }));
  await next(remembering({ count: 1n }), { allowChanges: ["stateType"] });
  await next(remembering({ count: 1n, sum: 0 }));
  expect(warnings).toEqual([expect.stringContaining("value.sum")]);
});

it("names the ways to continue after a failure, and skips a batch's input on request", async () => {
  const source = memorySource<string>();
  const counts = readStream(context(), source)
    .map((text) => JSON.parse(text))
    .groupByKey(String)
    .count();
  const options = { outputMode: "update" } as const;
  source.addData(["1"]);
  await run(counts, options);
  source.addData(["{"]);
  const message = expect.stringMatching(/restarts\.test\.ts.*keeps the state.*skipBatch: 1/s);
  await expect(run(counts, options)).rejects.toMatchObject({ code: "USER_FUNCTION_FAILED", message });
  source.addData(["1"]);
  await expect(run(counts, { ...options, skipBatch: 2 })).rejects.toThrow("no such unfinished batch");
  expect(await run(counts, { ...options, skipBatch: 1 })).toEqual([{ key: "1", value: 2 }]);
});

it("continues with its state after a bad file was removed, if it is told to", async () => {
  const input = newDirectory();
  const counts = (options = {}) => run(linesOf(input, options).groupByKey(String).count(), { outputMode: "update" });
  addFile(input, "1", ["row"]);
  await counts();
  writeFileSync(join(input, "2.gz"), gzipSync("row\n".repeat(1000)).subarray(0, 25));
  addFile(input, "3", ["row"]);
  await expect(counts()).rejects.toThrow("2.gz");
  rmSync(join(input, "2.gz"));
  await expect(counts()).rejects.toThrow("ignoreMissingFiles: true");
  const warnings = collectWarnings();
  expect(await counts({ ignoreMissingFiles: true })).toEqual([{ key: "row", value: 2 }]);
  expect(warnings).toEqual([warningWith("STREAM_INPUT_SKIPPED", "2.gz")]);
});

it("warns once about late rows", async () => {
  const warnings = collectWarnings();
  const source = memorySource<number>();
  const rows = readStream(context(), source).withWatermark(Number, 0).dropDuplicatesWithinWatermark(Number);
  await using query = await rows.writeStream({ sink: memorySink() });
  for (const time of [100, 1, 2]) {
    source.addData([time]);
    await query.processAllAvailable();
  }
  expect(warnings).toEqual([warningWith("LATE_ROWS_DROPPED", "dropped 1 late rows")]);
});
