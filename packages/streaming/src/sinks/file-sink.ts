import { randomUUID } from "node:crypto";
import type { RDD } from "volley";
import { fileSystem, type StorageDirectory } from "volley/extend";
import { requirePath } from "../core/arguments.js";
import type { Sink } from "./sink.js";

/**
 * Creates a sink that saves each batch with `saveAsTextFile`, as the subdirectory `batch-00000000`, `batch-00000001` and so
 * on. Every row is written exactly once, because a batch that is already there is skipped. Use one directory per
 * checkpoint.
 *
 * On a local disk, a batch is saved under a hidden name and then renamed, so a `batch-` directory is always complete. S3
 * cannot rename, so there a batch is complete once its `_SUCCESS` object exists.
 *
 * @example await counts.writeStream({ sink: fileSink("views"), checkpointLocation: "state" })
 */
export function fileSink(path: string | URL): Sink<unknown> {
  requirePath(path, "fileSink: the directory");
  return {
    async addBatch(rdd, batchId) {
      const directory = fileSystem(rdd.context).directory(path);
      const name = `batch-${String(batchId).padStart(8, "0")}`;
      if (directory.rename === undefined) await saveInPlace(rdd, directory, name);
      else await saveAndRename(rdd, directory, name, directory.rename);
    },
  };
}

async function saveAndRename(
  rdd: RDD<unknown>,
  directory: StorageDirectory,
  name: string,
  rename: (from: string, to: string) => Promise<void>,
): Promise<void> {
  const staging = `.${name}`;
  try {
    if ((await directory.list(name)).length > 0) return;
    // The executors of a killed driver may still be writing their own attempt.
    const attempt = `${staging}/${randomUUID()}`;
    await rdd.saveAsTextFile(`${directory.path}/${attempt}`);
    await rename(attempt, name);
  } finally {
    await directory.remove(staging);
  }
}

async function saveInPlace(rdd: RDD<unknown>, directory: StorageDirectory, name: string): Promise<void> {
  const existing = await directory.list(name);
  if (existing.includes("_SUCCESS")) return;
  if (existing.length > 0) await directory.remove(name);
  await rdd.saveAsTextFile(`${directory.path}/${name}`);
}
