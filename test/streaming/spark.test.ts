/** Every batch of each script must equal the batch that Spark produced. `npm run record streaming` records them. */

import { expect, it } from "vitest";
import { memorySink, memorySource, readStream, type StreamingQueryProgress } from "volley/streaming";
import type { Event } from "./events.ts";
import { feed, sharedContext, temporaryDirectories } from "./kit.ts";
import { comparable, recordedBatches } from "./spark/answers.ts";
import { SCRIPTS, stepsOf } from "./spark/scripts.ts";

const context = sharedContext();
const newDirectory = temporaryDirectories();

it.each(Object.entries(SCRIPTS))("%s", async (name, { query: build, outputMode, countsLateRows }) => {
  const { steps, restartBefore } = stepsOf(name);
  const source = memorySource<Event>();
  const sink = memorySink<unknown[]>();
  const stream = build(readStream(context(), source));
  const options = { sink, outputMode, checkpointLocation: newDirectory() };
  const reports: StreamingQueryProgress[] = [];
  for (const run of restartBefore === null ? [steps] : [steps.slice(0, restartBefore), steps.slice(restartBefore)]) {
    const query = await stream.writeStream(options);
    await feed(query, source, ...run);
    await query.stop();
    reports.push(...query.recentProgress);
  }

  const batches = reports.map((report, index) => ({ ...report, rows: sink.batches[index]?.rows ?? [] }));
  // Unlike Spark, Volley runs a batch without input in complete mode too. That batch repeats the totals.
  const withInput = batches.filter((batch) => batch.numInputRows !== 0);
  const renumbered = withInput.map((batch, batchId) => ({ ...batch, batchId }));
  const actual = outputMode === "complete" ? renumbered : batches;
  expect(comparable(actual, countsLateRows)).toEqual(comparable(recordedBatches(name), countsLateRows));
});
