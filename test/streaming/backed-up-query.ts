import { cpSync } from "node:fs";
import type { VolleyContext } from "volley";
import { memorySource, readStream, type Sink } from "volley/streaming";

/**
 * Runs one batch of a query and copies its checkpoint. Each of the returned functions adds the next number to the input,
 * and runs the query on one of the two checkpoints. `runBackupWithoutRows` gives the sink an empty batch.
 */
export async function backedUpQuery<T>(
  context: VolleyContext,
  sink: Sink<T>,
  toRow: (n: number) => T,
  newDirectory: () => string,
) {
  const source = memorySource<T>();
  const [original, backup] = [newDirectory(), newDirectory()];
  let next = 0;
  const run = async (checkpointLocation: string, keepsRows = true) => {
    source.addData([toRow(next++)]);
    const options = { sink, checkpointLocation, numPartitions: 1, trigger: { availableNow: true } } as const;
    const rows = readStream(context, source).filter(() => keepsRows);
    await (await rows.writeStream(options)).awaitTermination();
  };
  await run(original);
  cpSync(original, backup, { recursive: true, filter: (path) => !path.includes("lock") });
  return {
    runOriginal: () => run(original),
    runBackup: () => run(backup),
    runBackupWithoutRows: () => run(backup, false),
  };
}
