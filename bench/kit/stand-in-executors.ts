/**
 * The child process of `npm run bench cluster driver`. Its first message starts the executors, and every message is answered
 * with the bytes of map output locations that they have downloaded.
 */

import { encodeRows } from "@volley/engine/columnar/block-writer.js";
import type { TaskEnd } from "@volley/engine/wire/messages.js";
import { encodeSegmentIndex } from "@volley/engine/wire/segment-index.js";
import { FakeExecutor, type FakeExecutorOptions, succeeded } from "@volley/testkit/driver/fake-executor.js";

type Start = Pick<FakeExecutorOptions, "driverUrl" | "secret" | "applicationId"> & { readonly count: number };

const SEGMENT_BYTES = 1_000;
const STARTS_AT_ONCE = 50;
const COUNT_RESULT = encodeRows([1], { idOf: () => undefined, byId: () => undefined as never });
let locationBytes = 0;

async function start({ count, ...connection }: Start, executorId: string): Promise<void> {
  const index = encodeSegmentIndex({
    offsets: Array.from({ length: count + 1 }, (_, segment) => segment * SEGMENT_BYTES),
    checksums: Array.from({ length: count }, (_, segment) => 2 ** 31 + segment),
  });
  const mapStages = new Set<number>();
  const run: FakeExecutorOptions["run"] = ({ taskId, stageKey }, executor) => {
    const { stages, shuffles, locations } = executor.launches.at(-1)!;
    for (const stage of stages) if (stage.shuffleId !== undefined) mapStages.add(stage.stageKey);
    const end: TaskEnd = mapStages.has(stageKey)
      ? { outcome: "succeeded", taskId, result: { at: "none" }, mapOutput: { index: 0 }, metrics: {}, runMs: 1 }
      : succeeded(taskId);
    const frames = [mapStages.has(stageKey) ? index : COUNT_RESULT];
    if (locations !== undefined) locationBytes += JSON.stringify(locations).length;
    if (shuffles.length === 0 || locations !== undefined) return { end, frames };
    const request = { executorId, epoch: executor.epoch, shuffleIds: [shuffles[0]!.shuffleId], blocks: [] };
    void executor.call("/v1/locations", request).then(({ text }) => {
      locationBytes += text.length;
      return executor.report({ tasks: [end] }, frames);
    });
    return undefined;
  };
  const executor = await FakeExecutor.start({ ...connection, executorId, slots: 1, run });
  const { heartbeatIntervalMs } = await executor.register();
  // A heartbeat fails once the driver has stopped.
  setInterval(() => executor.report({}).catch(() => undefined), heartbeatIntervalMs);
}

process.on("disconnect", () => process.exit());
process.on("message", async (message: Start) => {
  const ids = Array.from({ length: message.count ?? 0 }, (_, index) => String(index));
  while (ids.length > 0) await Promise.all(ids.splice(0, STARTS_AT_ONCE).map((id) => start(message, id)));
  process.send?.({ locationBytes });
});
