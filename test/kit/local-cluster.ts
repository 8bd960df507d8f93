/** A small cluster of real executor processes, and helpers that wait for executors to be added or removed. */
import { afterAll, afterEach } from "vitest";
import { VolleyContext } from "volley";

const contexts: VolleyContext[] = [];
afterEach(async () => {
  for (const vc of contexts.splice(0)) await vc.stop();
});

/** Starts a context with `executors` single-slot processes and waits for all of them. It is stopped after the test. */
export async function startCluster(options: object = {}, executors = 2): Promise<VolleyContext> {
  const master = `local-cluster[${executors},1,256]`;
  const vc = await VolleyContext.create({ master, progress: false, ...options });
  contexts.push(vc);
  await waitForExecutors(vc, executors);
  return vc;
}

/**
 * Like `startCluster`, but shared by the tests of a file. An executor that one test kills is replaced before the next
 * begins.
 */
export function sharedCluster(): () => Promise<VolleyContext> {
  let vc: VolleyContext | undefined;
  afterAll(() => vc?.stop());
  return async () => {
    vc ??= await VolleyContext.create({ master: "local-cluster[2,1,256]", progress: false, maxTaskAttempts: 4 });
    await waitForExecutors(vc, 2);
    return vc;
  };
}

/** A barrier job completes only when every executor has run a task. */
const waitForExecutors = (vc: VolleyContext, executors: number) =>
  vc
    .range(0, executors, 1, executors)
    .barrier()
    .mapPartitions((rows) => rows)
    .count();

export const pidsOf = (vc: VolleyContext) => vc.driver.executors().map(({ pid }) => pid);

/** Resolves when the next executor is removed, with the reason and the elapsed milliseconds. */
export const removed = (vc: VolleyContext) =>
  new Promise<{ reason: string; detail: string; after: number }>((resolve) => {
    const startedAt = performance.now();
    vc.addListener({
      onExecutorRemoved: ({ reason, detail }) => resolve({ reason, detail, after: performance.now() - startedAt }),
    });
  });

/** Resolves when the next executor is added. */
export const added = (vc: VolleyContext) =>
  new Promise<void>((resolve) => vc.addListener({ onExecutorAdded: () => resolve() }));
