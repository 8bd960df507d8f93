/** Takes cached partitions and executors away from a context, between its actions. */

import type { RDD, VolleyContext } from "volley";

/** Drops cached partitions on the executors, as a lack of memory does. */
export function evictCached(
  vc: VolleyContext,
  rdds: readonly RDD<unknown>[],
  matches: (partition: number) => boolean = () => true,
): Promise<void> {
  const blocksOf = ({ id: rddId }: RDD<unknown>) =>
    vc.driver
      .cachedBlocks(rddId)
      .map(({ partition, version }) => ({ kind: "rdd", rddId, partition, version }) as const);
  return vc.driver.removeBlocks(rdds.flatMap(blocksOf).filter(({ partition }) => matches(partition)));
}

/** Kills an executor, and resolves when the driver has noticed that. */
export async function killExecutor(vc: VolleyContext): Promise<void> {
  const pid = await vc
    .range(0, 1, 1, 1)
    .map(() => process.pid)
    .first();
  // An idle context does not keep the process alive.
  const keepAlive = setInterval(() => {}, 1000);
  await new Promise((resolve) => {
    const listener = {
      onExecutorRemoved() {
        vc.removeListener(listener);
        resolve(undefined);
      },
    };
    vc.addListener(listener);
    process.kill(pid, "SIGKILL");
  });
  clearInterval(keepAlive);
}
