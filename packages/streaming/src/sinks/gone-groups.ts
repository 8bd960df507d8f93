/**
 * In complete mode, a batch has all groups of its query, so a key that it lacks is gone. Other writers may share the table,
 * so the checkpoint has the keys of the query's last batch, and only those are deleted.
 */

import type { RDD } from "volley";
import { isRecord } from "volley/schema";
import { recordOfDestination } from "./written-batches.js";

/** A null value deletes the key. */
type Change = { key: unknown; value: unknown };

/** Records the keys of a batch. If any are gone since the batch before, returns the batch as the changes of a table. */
export async function changesIfGroupsAreGone(
  rows: RDD<unknown>,
  key: readonly string[],
  destination: string,
  batchId: number,
): Promise<RDD<Change> | undefined> {
  const record = recordOfDestination(destination);
  if (record === undefined) return undefined;
  const { checkpoint, name } = record;
  // Two directories alternate, so that a repeated batch still finds the keys of the one before it.
  const keysOfBatch = (id: number) => `${name}-keys-${id % 2}`;
  const keys = rows.map(keyOf.bind(undefined, key)) as RDD<string>;
  await keys.saveAsObjectFile(`${checkpoint.path}/${keysOfBatch(batchId)}`, { mode: "overwrite" });
  const earlier = keysOfBatch(batchId + 1);
  if (!(await checkpoint.list(earlier)).includes("_SUCCESS")) return undefined;
  const gone = (rows.context.objectFile(`${checkpoint.path}/${earlier}`) as RDD<string>).subtract(keys);
  if (await gone.isEmpty()) return undefined;
  const deletions = gone.map((given): Change => ({ key: given, value: null }));
  return rows.map((row): Change => ({ key: keyOf(key, row), value: row })).union(deletions);
}

function keyOf(key: readonly string[], row: unknown): unknown {
  const values = key.map((name) => (isRecord(row) ? (row[name] ?? null) : null));
  return key.length === 1 ? values[0] : values;
}
