/** The `batch-00000000` directories of a streaming file sink, which readers treat as parts of one table. */

import { VolleyError } from "@volley/engine/lib/errors.js";
import { isCloudUrl } from "@volley/engine/lib/files/locations.js";
import { LOOKUPS_MAX, mapBounded } from "../bounded-concurrency.js";
import { SUCCESS_NAME, TEMPORARY_NAME } from "../commit/manifest.js";
import type { FoundPath, ListingStore } from "../local/file-store.js";
import { joinPath } from "./input-paths.js";

const BATCH_NAME = /^batch-\d{8,}$/;
const IN_BATCH = /^(.*)\/(batch-\d{8,})(?:\/|$)/;
const FIRST_BATCH = "batch-00000000";

/**
 * Returns, for each of the sorted `names` that is a batch, whether it is committed. A sink writes one batch at a time,
 * so only the last one can be unfinished. Directories of other tools that merely have such names, as `batch-20260105`
 * does, are not batches: skipping them would lose rows.
 *
 * Rejects with INPUT_INCOMPLETE if an earlier batch has lost its `_SUCCESS` file.
 */
export async function findBatches(
  directory: string,
  names: readonly string[],
  store: ListingStore,
): Promise<ReadonlyMap<string, boolean>> {
  const has = async (batch: string, name: string) =>
    (await store.stat(joinPath(directory, `${batch}/${name}`))) !== undefined;
  const candidates = names.filter((name) => BATCH_NAME.test(name)).sort((a, b) => a.length - b.length);
  const found = await mapBounded(candidates, LOOKUPS_MAX, async (name) =>
    (await store.stat(joinPath(directory, name)))?.kind === "directory"
      ? [[name, await has(name, SUCCESS_NAME)] as const]
      : [],
  );
  const batches = found.flat();
  const unfinished = batches.find(([, isCommitted]) => !isCommitted)?.[0];
  if (unfinished === undefined) return new Map(batches);
  if (!batches.some(([, isCommitted]) => isCommitted)) {
    // In a cloud store, a batch is written in place, and an interrupted attempt is removed one object at a time.
    const isFirst =
      batches.length === 1 &&
      ((isCloudUrl(directory) && unfinished === FIRST_BATCH) || (await has(unfinished, TEMPORARY_NAME)));
    return new Map(isFirst ? batches : []);
  }
  if (unfinished === batches.at(-1)![0]) return new Map(batches);
  const path = joinPath(directory, unfinished);
  throw new VolleyError(
    "INPUT_INCOMPLETE",
    `${path} has no ${SUCCESS_NAME} file, although it is not the last batch. ` +
      `To read the files as they are, use a pattern such as ${joinPath(directory, "batch-*")}`,
    { details: { path } },
  );
}

/** Returns the matches of a pattern, without those in a batch that a sink has not committed. */
export async function withoutUncommittedBatches(
  walk: () => Promise<readonly FoundPath[]>,
  store: ListingStore,
): Promise<readonly FoundPath[]> {
  const found = await walk();
  const directories = new Set(found.flatMap(({ path }) => IN_BATCH.exec(path)?.[1] ?? []));
  const sinks = new Map<string, ReadonlyMap<string, boolean>>();
  for (const directory of directories) {
    try {
      const batches = await findBatches(directory, [...(await store.list(directory))].sort(), store);
      if (batches.size > 0) sinks.set(directory, batches);
    } catch (error) {
      // A pattern is the way to read a damaged directory as it is.
      if (!VolleyError.is(error, "INPUT_INCOMPLETE")) throw error;
    }
  }
  if (sinks.size === 0) return found;
  // The first walk may have seen only some files of a batch that has been committed since.
  return (await walk()).filter(({ path, stat }) => {
    const [, directory = "", name = ""] = IN_BATCH.exec(path) ?? [];
    return (
      !sinks.has(directory) ||
      sinks.get(directory)!.get(name) === true ||
      (stat?.kind === "file" && path.endsWith(name))
    );
  });
}
