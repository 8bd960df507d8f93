/**
 * `npm run record checkpoint`: records checkpoints in the current format, each with an open batch that its sink has
 * seen. Run it once for each new format. It never replaces a recording.
 */

import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { VolleyContext } from "volley";
import { foreachBatch } from "volley/streaming";
import { recordFiles } from "../../kit/recorded-files.ts";
import { loggedQuery, OPEN_BATCH_ID, RECORDED_END, recordedQuery, times } from "./query.ts";

const directory = mkdtempSync(join(tmpdir(), "volley-record-"));
const vc = await VolleyContext.create({ master: "local[1]", progress: false, logLevel: "silent" });
const streams = { operators: recordedQuery(vc, times(RECORDED_END, 20)), log: loggedQuery(vc, [..."abcdae"]) };
const sink = foreachBatch((_rdd, batchId) => {
  if (batchId === OPEN_BATCH_ID) throw new Error("crash");
});
for (const [name, stream] of Object.entries(streams)) {
  const options = { sink, checkpointLocation: join(directory, name), numPartitions: 2 };
  const query = await stream.writeStream({ ...options, trigger: { availableNow: true } });
  await query.awaitTermination().catch((error: Error) => {
    if (!error.message.includes("crash")) throw error;
  });
}
await vc.stop();

const [, version] = /"formatVersion":(\d+)/.exec(readFileSync(join(directory, "log", "metadata"), "latin1"))!;
recordFiles(directory, new URL(`format-${version}.json.gz`, import.meta.url));
rmSync(directory, { recursive: true });
