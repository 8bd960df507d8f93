/** The files in a directory of event logs, on a disk or in an object store. */

import { createReadStream, statSync } from "node:fs";
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { isCloudUrl } from "@volley/engine/lib/files/locations.js";
import { absolutePath, joinPath } from "@volley/storage/listing/input-paths.js";
import { Stores } from "@volley/storage/stores.js";

const CHUNK_BYTES = 1 << 20;

export interface LogFile {
  readonly name: string;
  readonly size: number;
  readonly modifiedMs: number;
  /** Yields nothing if the file has been deleted, as a running application does with its old parts. */
  chunks(): AsyncIterable<Buffer>;
}

/** Returns the function that lists a directory. A store is reached with the credentials of the environment. */
export function logFilesIn(directory: string): () => Promise<LogFile[]> {
  if (!isCloudUrl(directory)) return () => listLocal(directory);
  const url = absolutePath(directory);
  const { cloud: store } = Stores.onDriver({});
  async function* chunks(name: string): AsyncIterable<Buffer> {
    const bytes = await store.read(joinPath(url, name));
    if (bytes !== undefined) yield Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  }
  return async () =>
    (await store.entries(url)).flatMap(({ name, size, modifiedMs = 0 }) =>
      size === undefined ? [] : [{ name, size, modifiedMs, chunks: () => chunks(name) }],
    );
}

async function listLocal(directory: string): Promise<LogFile[]> {
  const entries = (await readdir(directory, { withFileTypes: true })).filter((entry) => entry.isFile());
  return entries.map(({ name }) => {
    const path = join(directory, name);
    const { size = 0, mtimeMs = 0 } = statSync(path, { throwIfNoEntry: false }) ?? {};
    return { name, size, modifiedMs: mtimeMs, chunks: () => readLocal(path) };
  });
}

async function* readLocal(path: string): AsyncIterable<Buffer> {
  try {
    yield* createReadStream(path, { highWaterMark: CHUNK_BYTES });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
  }
}
