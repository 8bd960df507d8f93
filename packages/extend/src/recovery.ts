/** Recovers results whose lineage ends at a local checkpoint, which is lost with its executor. */

import { assert } from "@volley/engine/lib/assert.js";
import type { RDD } from "@volley/engine/rdd/rdd.js";
import { baseOf } from "@volley/engine/rdd/rdd-base.js";
import type { ActionOptions } from "@volley/engine/rdd/rdd-context.js";

/**
 * Calls `recover` when a job that depends on `rdd` fails with BLOCK_LOST, and then continues the job. `recover` must make
 * the same rows available again, or throw. Calls do not overlap, and may come when `rdd` itself has lost nothing.
 *
 * @example onBlockLost(result, (options) => computeAgain(options))
 */
export function onBlockLost<T>(rdd: RDD<T>, recover: (options: ActionOptions) => Promise<void>): void {
  const { services, node } = baseOf(rdd);
  let previous: Promise<unknown> = Promise.resolve();
  services.lineage.settingsOf(node).recover = (options) => {
    const next = () => recover(options);
    // The job that made the previous call gets its error.
    const current = previous.then(next, next);
    previous = current;
    return current;
  };
}

/**
 * Stores the partitions of `rows` as those of a local checkpoint that was lost or unpersisted, so that the shuffles which
 * were computed from it can be recomputed. `checkpoint` must be persisted again, and `rows` must equal its earlier rows.
 *
 * @example await refillCheckpoint(run.persist(lost), recomputed, run.action)
 */
export async function refillCheckpoint<T>(checkpoint: RDD<T>, rows: RDD<T>, options?: ActionOptions): Promise<void> {
  const { services, node } = baseOf(checkpoint);
  const settings = services.lineage.settingsOf(node);
  const { checkpointed } = settings;
  assert(checkpointed?.path === undefined, "only a local checkpoint can be refilled");
  settings.checkpointed = { node: baseOf(rows).node, path: undefined };
  try {
    await checkpoint.count(options);
  } finally {
    settings.checkpointed = checkpointed;
  }
}
