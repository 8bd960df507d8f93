/** Every batch of a streaming DataFrame must equal the batch that Spark produced. `npm run record streaming` records them. */

import { expect, it } from "vitest";
import { SqlSession } from "volley/sql";
import { fileSource, memorySink, readStream, type StreamingQueryProgress } from "volley/streaming";
import { addFile, sharedContext, temporaryDirectories } from "./kit.ts";
import { comparable, recordedBatches } from "./spark/answers.ts";
import { FRAME_SCRIPTS, RESTART_BEFORE, STEPS } from "./spark/frame-scripts.ts";

const context = sharedContext();
const newDirectory = temporaryDirectories();

it.each(Object.entries(FRAME_SCRIPTS))("%s", async (name, { query: build, input, outputMode, countsLateRows }) => {
  const directory = newDirectory();
  const sink = memorySink<object>();
  const stream = build(await SqlSession.create(context()), readStream(context(), fileSource(directory)));
  // One partition of state takes less time. The test of the recipe has several.
  const options = { sink, outputMode, checkpointLocation: newDirectory(), numPartitions: 1 };
  const files = [...STEPS[input].entries()];
  const reports: StreamingQueryProgress[] = [];
  for (const run of [files.slice(0, RESTART_BEFORE), files.slice(RESTART_BEFORE)]) {
    const query = await stream.writeStream(options);
    for (const [index, lines] of run) {
      addFile(directory, `${index}.json`, lines);
      await query.processAllAvailable();
    }
    await query.stop();
    reports.push(...query.recentProgress);
  }
  const batches = reports.map((report, index) => ({
    ...report,
    rows: sink.batches[index]?.rows.map(Object.values) ?? [],
  }));
  expect(comparable(batches, countsLateRows)).toEqual(comparable(recordedBatches(name), countsLateRows));
});
