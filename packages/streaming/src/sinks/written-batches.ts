/**
 * Protects a sink that skips the batches which its destination records. Such a sink would also skip a second write of one
 * batch, and would not notice that its destination has lost earlier batches, because an empty batch leaves no record.
 */

import { AsyncLocalStorage } from "node:async_hooks";
import { createHash } from "node:crypto";
import { VolleyError } from "volley";
import type { StorageDirectory } from "volley/extend";
import { withoutSecrets } from "volley/internal";
import { encodeRecord, readRecord } from "../checkpoint/checksum.js";
import { invalidArgument } from "../core/arguments.js";
import type { SinkContext } from "./sink.js";

/** One attempt of a query to pass a batch to one of its sinks, which may call several others. */
const currentWrite = new AsyncLocalStorage<{
  checkpoint: StorageDirectory;
  destinations: Set<string>;
  report: SinkContext["reportBatch"];
}>();

export function duringWrite<R>(checkpoint: StorageDirectory, report: SinkContext["reportBatch"], write: () => R): R {
  return currentWrite.run({ checkpoint, destinations: new Set(), report }, write);
}

/** Calls `SinkContext.reportBatch`, also for a sink that `foreachBatch` has called without its context. */
export function reportBatch(hasBatch: boolean): void {
  currentWrite.getStore()?.report?.(hasBatch);
}

function nameOfRecord(destination: string): string {
  return `sinks/${createHash("sha256").update(destination).digest("hex").slice(0, 16)}`;
}

/** Returns where the query that is calling a sink keeps what it knows of a destination. */
export function recordOfDestination(destination: string): { checkpoint: StorageDirectory; name: string } | undefined {
  const checkpoint = currentWrite.getStore()?.checkpoint;
  return checkpoint && { checkpoint, name: nameOfRecord(destination) };
}

/**
 * `write` passes the last batch that the destination has to `checkLastBatch`, which throws CHECKPOINT_MISMATCH if any run of
 * the query has called `onWritten` for a later one.
 */
export async function writeOnce(
  sink: string,
  destination: string,
  batchId: number,
  write: (checkLastBatch: ((batchId: number) => void) | undefined, onWritten: () => void) => Promise<void>,
): Promise<void> {
  const current = currentWrite.getStore();
  if (current === undefined) return write(undefined, () => undefined);
  const { checkpoint, destinations } = current;
  if (destinations.has(destination))
    throw invalidArgument(
      `${sink} can write each batch to ${withoutSecrets(destination)} only once, but was called twice for batch ${batchId}. ` +
        "Combine the rows with union, and write them in one call",
    );
  destinations.add(destination);
  try {
    const name = nameOfRecord(destination);
    const exists = (await checkpoint.read(name)) !== undefined;
    const last = exists ? await readRecord<{ batchId: number }>(checkpoint, name) : undefined;
    const checkLastBatch = (found: number) => {
      reportBatch(found >= batchId);
      if (last === undefined || found >= last.batchId) return;
      throw new VolleyError(
        "CHECKPOINT_MISMATCH",
        `${withoutSecrets(destination)} lacks batch ${last.batchId}, which this query has written to it, as after it was deleted ` +
          "or restored from a backup. To write all rows again, use a new checkpointLocation and an empty table. " +
          `To continue without the lost rows, delete ${checkpoint.path}/${name}`,
      );
    };
    let isWritten = false;
    await write(checkLastBatch, () => {
      isWritten = true;
    });
    if (isWritten) await checkpoint.write(name, encodeRecord({ batchId }));
  } catch (error) {
    // The caller may try again.
    destinations.delete(destination);
    throw error;
  }
}
