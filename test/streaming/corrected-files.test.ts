/** A file that is corrected while its batch is unfinished is read once. model.test.ts has this with all operators. */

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
import { warningsOf } from "../kit/warnings.ts";
import { AVAILABLE_NOW, addFile, savedLines, sharedContext, temporaryDirectories } from "./kit.ts";

const context = sharedContext({ master: "local[1]", maxTaskAttempts: 1 });
const newDirectory = temporaryDirectories();
const schema = z.object({ id: z.int32() });
const retry = { attempts: 3, minDelayMs: 1 };

function newPipeline() {
  const [input, checkpointLocation] = [newDirectory(), newDirectory()];
  const deliver = (...ids: unknown[]) =>
    addFile(
      input,
      "a.json",
      ids.map((id) => JSON.stringify({ id })),
    );
  async function load(options: WriteStreamOptions<unknown>, source = fileSource<unknown>(input, { format: "json" })) {
    const query = await readStream(context(), source).writeStream({
      checkpointLocation,
      trigger: AVAILABLE_NOW,
      ...options,
    });
    await query.awaitTermination();
  }
  return { input, deliver, load };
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
  expect(warnings).toEqual([expect.stringContaining("is read again")]);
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
