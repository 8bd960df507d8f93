import { cpSync } from "node:fs";
import type { VolleyContext } from "volley";
import { memorySource, readStream, type Sink } from "volley/streaming";

/**
 * Runs one batch of a query and copies its checkpoint. Each of the returned functions adds the next number to the input,
 * and runs the query on one of the two checkpoints.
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
  const run = async (checkpointLocation: string) => {
    source.addData([toRow(next++)]);
    const options = { sink, checkpointLocation, numPartitions: 1, trigger: { availableNow: true } } as const;
    await (await readStream(context, source).writeStream(options)).awaitTermination();
  };
  await run(original);
  cpSync(original, backup, { recursive: true, filter: (path) => !path.includes("lock") });
  return { runOriginal: () => run(original), runBackup: () => run(backup) };
}
