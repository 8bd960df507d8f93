/** Every batch of each script must equal the batch that Spark produced. `npm run record streaming` records them. */

import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { memorySink, memorySource, readStream, type StreamingQueryProgress } from "volley/streaming";
import type { Event } from "./events.ts";
import { feed, sharedContext, sorted, temporaryDirectories } from "./kit.ts";
import { type RecordedBatch, SCRIPTS, stepsOf } from "./spark/scripts.ts";

const context = sharedContext();
const newDirectory = temporaryDirectories();
const answersFile = new URL("spark/answers.json", import.meta.url);
const answers = JSON.parse(readFileSync(answersFile, "utf8")) as Record<string, RecordedBatch[]>;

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

  const comparable = (batch: RecordedBatch) => ({
    batchId: batch.batchId,
    rows: sorted(batch.rows),
    watermark: batch.watermark ?? Number.NEGATIVE_INFINITY,
    numStateRows: batch.numStateRows,
    lateRows: countsLateRows ? batch.numRowsDroppedByWatermark : undefined,
  });
  const actual = reports.map((report, index) => comparable({ ...report, rows: sink.batches[index]?.rows ?? [] }));
  // Unlike Spark, Volley runs a batch without input in complete mode too. That batch repeats the totals.
  const withInput = actual.filter((_, index) => reports[index]?.numInputRows !== 0);
  const renumbered = withInput.map((batch, batchId) => ({ ...batch, batchId }));
  expect(outputMode === "complete" ? renumbered : actual).toEqual(answers[name]?.map(comparable));
});
