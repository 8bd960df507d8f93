/** A pruned shuffle needs its input files for a later action, so it is written whole before a save replaces them. */

import { VolleyError } from "@volley/engine/lib/errors.js";
import { listingsOf } from "@volley/engine/lineage/input-listings.js";
import type { RddNode } from "@volley/engine/lineage/node.js";
import { take } from "@volley/engine/operators/actions/take.js";
import type { JobServices, SaveRequest } from "@volley/engine/rdd/rdd-context.js";
import { isUnder, resolveLinks } from "@volley/storage/allowed-roots.js";
import { removesFiles } from "@volley/storage/commit/table-change.js";
import { absolutePath } from "@volley/storage/listing/input-paths.js";
import { dirname } from "@volley/storage/paths.js";

/** Call it before the commit. A table with a log keeps its old files. */
export async function completeShufflesOfTarget(
  { path, mode, log, site, options }: SaveRequest,
  prunedShuffles: () => readonly RddNode[],
  jobs: Pick<JobServices, "runJob">,
): Promise<void> {
  if (log !== undefined || !removesFiles(mode)) return;
  for (const node of prunedShuffles()) {
    if (!(await readsFrom(node, absolutePath(path)))) continue;
    // A job that needs one whole row makes the planner write the shuffle again.
    const request = { node, sink: take(1), partitions: [0], purpose: "keeping the rows of a shuffle", site, options };
    await jobs.runJob(request).catch((error: unknown) => {
      // The save does not need these rows. An action that does will report why they cannot be read.
      if (!VolleyError.is(error) || error.code === "CANCELLED") throw error;
    });
  }
}

async function readsFrom(node: RddNode, target: string): Promise<boolean> {
  const paths = listingsOf(node).flatMap(({ files }) => files.map(({ path }) => path));
  if (paths.some((path) => isUnder(path, target))) return true;
  const real = await resolveLinks(target);
  const directories = await Promise.all([...new Set(paths.map(dirname))].map(resolveLinks));
  return directories.some((directory) => isUnder(directory, real));
}
