/** A file that is corrected while its batch is unfinished is read once. model.test.ts has this with all operators. */

import { chmodSync, cpSync, rmSync, utimesSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import {
  deltaSink,
  fileSink,
  fileSource,
  foreachBatch,
  readStream,
  type Sink,
  type WriteStreamOptions,
} from "volley/streaming";
import { z } from "zod";
import { warningsOf, warningWith } from "../kit/warnings.ts";
import { AVAILABLE_NOW, addFile, savedLines, sharedContext, temporaryDirectories } from "./kit.ts";

const context = sharedContext({ master: "local[1]", maxTaskAttempts: 1 });
const newDirectory = temporaryDirectories();
const schema = z.object({ id: z.int32() });
const retry = { attempts: 3, minDelayMs: 1 };

function newPipeline() {
  const [input, checkpointLocation] = [newDirectory(), newDirectory()];
  /** Every delivery has the same modification time, as from an archive. */
  function deliver(...ids: unknown[]): void {
    addFile(
      input,
      "a.json",
      ids.map((id) => JSON.stringify({ id })),
    );
    utimesSync(join(input, "a.json"), 1000, 1000);
  }
  async function load(options: WriteStreamOptions<unknown>, source = fileSource<unknown>(input, { format: "json" })) {
    const query = await readStream(context(), source).writeStream({
      checkpointLocation,
      trigger: AVAILABLE_NOW,
      ...options,
    });
    await query.awaitTermination();
  }
  return { input, checkpointLocation, deliver, load };
}

const idsOf = async (table: string) =>
  (await context().deltaTable(table, { schema }).collect()).map(({ id }) => id).sort();

it("stores the corrected rows of a batch that the sink has refused, without a warning", async () => {
  const [{ deliver, load }, table, warnings] = [newPipeline(), newDirectory(), warningsOf(context())];
  const sink = deltaSink(table, { schema }) as Sink<unknown>;
  deliver(1, "two");
  await expect(load({ sink })).rejects.toMatchObject({ code: "INVALID_DATA" });
  deliver(1, 2);
  for (const _ of [1, 2]) await load({ sink });
  expect(await idsOf(table)).toEqual([1, 2]);
  expect(warnings).toEqual([]);
});

it("warns each time that it reads a replaced file again", async () => {
  const [{ deliver, load }, table, warnings] = [newPipeline(), newDirectory(), warningsOf(context())];
  for (const id of [2, 3, 4]) {
    deliver(1, id);
    await load({ sink: deltaSink(table) });
  }
  expect(await idsOf(table)).toEqual([1, 1, 1, 2, 3, 4]);
  expect(warnings).toEqual(Array(2).fill(expect.stringMatching(/a\.json again from its start.*a new name/)));
});

it.each(["source", "sink"])("reads the correction when it retries what the %s has refused", async (step) => {
  const [{ input, deliver, load }, stored] = [newPipeline(), [] as unknown[]];
  const warnings = warningsOf(context());
  const sink = foreachBatch(async (rows) => stored.push(...(await rows.collect()).map((row) => schema.parse(row).id)));
  const correct = () => {
    deliver(1, 2);
    return true;
  };
  const source = fileSource<unknown>(input, { format: "json", schema: step === "source" ? schema : undefined });
  deliver(1, "two");
  for (const _ of [1, 2]) await load({ sink, retry: { ...retry, when: correct } }, source);
  expect(stored).toEqual([1, 2]);
  expect(warnings.join()).not.toMatch(/modified after/);
});

it.each<[string, (path: string) => Sink<unknown>, (path: string) => Promise<unknown[]>]>([
  ["Delta", (path) => deltaSink(path), idsOf],
  ["files", (path) => fileSink(path), async (path) => savedLines(path).map((line) => JSON.parse(line).id)],
])("does not lose a file that has replaced one whose rows are in %s already", async (_name, sinkAt, read) => {
  const [{ deliver, load }, output, warnings] = [newPipeline(), newDirectory(), warningsOf(context())];
  const crashing: Sink<unknown> = {
    async addBatch(...batch) {
      await sinkAt(output).addBatch(...batch);
      throw new Error("a planned crash");
    },
  };
  deliver(1);
  await expect(load({ sink: crashing })).rejects.toThrow("a planned crash");
  deliver(2);
  for (const _ of [1, 2]) await load({ sink: sinkAt(output) });
  expect(await read(output)).toEqual([1, 2]);
  expect(warnings).toEqual([expect.stringContaining("is read again"), expect.stringContaining("again from its start")]);
});

it.each([
  { dies: "before the sink answers", hasFirst: true, expected: [1, 2] },
  { dies: "after the sink has stored the correction", hasFirst: false, expected: [2] },
])("reads a correction once if the process dies $dies", async ({ hasFirst, expected }) => {
  const [{ checkpointLocation, deliver, load }, table, atDeath] = [newPipeline(), newDirectory(), newDirectory()];
  const dying = (writes: boolean): Sink<unknown> => ({
    async addBatch(...batch) {
      if (writes) await deltaSink(table).addBatch(...batch);
      // A process that is killed here leaves this checkpoint.
      cpSync(checkpointLocation, atDeath, { recursive: true });
      throw new Error("a planned crash");
    },
  });
  deliver(1);
  await expect(load({ sink: dying(hasFirst) })).rejects.toThrow("a planned crash");
  deliver(2);
  await expect(load({ sink: dying(!hasFirst) })).rejects.toThrow("a planned crash");
  rmSync(checkpointLocation, { recursive: true });
  cpSync(atDeath, checkpointLocation, { recursive: true });
  for (const _ of [1, 2]) await load({ sink: deltaSink(table) });
  expect(await idsOf(table)).toEqual(expected);
});

it("reads a correction with the old size and time, but neither a restored file nor one with other permissions", async () => {
  const [{ input, deliver, load }, table, warnings] = [newPipeline(), newDirectory(), warningsOf(context())];
  for (const change of [
    () => deliver(1),
    () => deliver(1),
    () => chmodSync(join(input, "a.json"), 0o600),
    () => deliver(2),
  ]) {
    change();
    await load({ sink: deltaSink(table) });
  }
  expect(await idsOf(table)).toEqual([1, 2]);
  expect(warnings).toEqual([warningWith("STREAM_FILE_CHANGED", "again from its start")]);
});

it("warns that it cannot tell a copy of a large file from a correction", async () => {
  const [{ deliver, load }, warnings] = [newPipeline(), warningsOf(context())];
  for (const id of [1, 2]) {
    deliver("x".repeat(20_000), id, "x".repeat(1_000_000));
    await load({ sink: foreachBatch((rows) => rows.count()) });
  }
  expect(warnings).toEqual([expect.stringContaining("a correction can look like a copy")]);
});

it.each(["stream", "table"])("joins the corrected file of the %s once", async (side) => {
  const [rows, table, output] = [newPipeline(), newPipeline(), newDirectory()];
  const read = ({ input }: typeof rows) => readStream(context(), fileSource(input, { format: "json", schema }));
  async function load(sink: Sink<{ id: number }>): Promise<void> {
    const ids = read(table).toTable(
      ({ id }) => id % 10,
      ({ id }) => id,
    );
    const sums = read(rows)
      .join(ids, { key: ({ id }) => id % 10 })
      .map(([row, id]) => ({ id: row.id + id }));
    const { checkpointLocation } = rows;
    await (await sums.writeStream({ sink, checkpointLocation, trigger: AVAILABLE_NOW })).awaitTermination();
  }
  const sink = deltaSink(output, { schema: z.object({ id: z.int32().max(50) }) });
  rows.deliver(side === "stream" ? 91 : 11, 12);
  table.deliver(side === "table" ? 91 : 21, 22);
  await expect(load(sink)).rejects.toMatchObject({ code: "INVALID_DATA" });
  if (side === "stream") rows.deliver(11, 12);
  else table.deliver(21, 22);
  for (const _ of [1, 2]) await load(sink);
  expect(await idsOf(output)).toEqual([32, 34]);
});

it("gives foreachBatch the correction once after a restart, and warns that it may have stored the earlier rows", async () => {
  const [{ deliver, load }, table, warnings] = [newPipeline(), newDirectory(), warningsOf(context())];
  const sink = foreachBatch((rows) => rows.map((row) => schema.parse(row)).saveAsDeltaTable(table, { mode: "append" }));
  deliver(1, "two");
  await expect(load({ sink })).rejects.toThrow("ZodError");
  deliver(1, 2);
  for (const _ of [1, 2]) await load({ sink });
  expect(await idsOf(table)).toEqual([1, 2]);
  expect(warnings).toEqual([warningWith("STREAM_OUTPUT_NEEDS_REVIEW", "may have received it")]);
});

it("warns that dropDuplicates will drop the correction of a row that the sink has refused", async () => {
  const [{ input, deliver }, warnings] = [newPipeline(), warningsOf(context())];
  deliver(1, 9);
  const query = await readStream(context(), fileSource(input, { format: "json", schema }))
    .dropDuplicates(({ id }) => id)
    .writeStream({
      sink: deltaSink(newDirectory(), { schema: z.object({ id: z.int32().max(5) }) }),
      badRecordSink: deltaSink(newDirectory()),
      checkpointLocation: newDirectory(),
      trigger: AVAILABLE_NOW,
    });
  await query.awaitTermination();
  expect(warnings).toContainEqual(expect.stringContaining("will drop their corrections"));
});
