/** The steps of a commit that all local saves share. */

import { VolleyError } from "@volley/engine/lib/errors.js";
import { mapBounded } from "../bounded-concurrency.js";
import { errorCode, type FileStore } from "../local/file-store.js";
import { join } from "../paths.js";
import { requireExactNames } from "./exact-names.js";
import type { PartFile } from "./output.js";

/** The limit on concurrent file operations. */
export const OPERATIONS_MAX = 16;

/** Moves the files from the job's directory to their names in `destination`, and syncs the subdirectories that it creates. */
export async function moveParts(
  files: readonly PartFile[],
  directory: string,
  destination: string,
  store: FileStore,
  target = destination,
) {
  await mapBounded(files, OPERATIONS_MAX, (file) => checkSize(join(directory, file.file), file.bytes, store));
  const subdirectories = subdirectoriesOf(files).map((name) => join(destination, name));
  for (const subdirectory of subdirectories) {
    await store.mkdir(subdirectory).catch(async (error: unknown) => {
      if (errorCode(error) === "EEXIST") await requireExactNames([subdirectory], target, store);
      throw error;
    });
  }
  // A file system may also store a name in another form than it was given.
  await requireExactNames(subdirectories, target, store);
  await mapBounded(files, OPERATIONS_MAX, ({ file, name }) =>
    store.rename(join(directory, file), join(destination, name)),
  );
  await mapBounded(subdirectories, OPERATIONS_MAX, (subdirectory) => store.syncDirectory(subdirectory));
}

export async function checkSize(path: string, bytes: number, store: FileStore): Promise<void> {
  const stat = await store.stat(path);
  if (stat?.kind === "file" && stat.size === bytes) return;
  const found = stat === undefined ? "is missing" : `has ${stat.size} bytes`;
  throw new VolleyError(
    "OUTPUT_FAILED",
    `${path}, of which a task wrote ${bytes} bytes, ${found}: do all executors share that directory?`,
  );
}

/** Returns the subdirectories that contain the files, each after its parent. */
export function subdirectoriesOf(files: readonly PartFile[]): string[] {
  const subdirectories = new Set<string>();
  for (const { name } of files) {
    for (let end = name.indexOf("/"); end >= 0; end = name.indexOf("/", end + 1))
      subdirectories.add(name.slice(0, end));
  }
  return [...subdirectories];
}

/** Converts a file system error from `step` to OUTPUT_FAILED. */
export async function outputStep(target: string, step: () => Promise<void>): Promise<void> {
  try {
    await step();
  } catch (cause) {
    if (VolleyError.is(cause) || errorCode(cause) === undefined) throw cause;
    const why = (cause as Error).message;
    throw new VolleyError("OUTPUT_FAILED", `cannot write ${target}: ${why}`, { cause, details: { path: target } });
  }
}
