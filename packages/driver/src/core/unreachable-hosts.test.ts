import * as fc from "fast-check";
import { expect, it } from "vitest";
import { DriverCore } from "./driver-core.js";
import type { CoreEvent, StageShape, TaskDescription } from "./events.js";

interface Scenario {
  /** The number of executors on each host. Host 0 is the faulty one. */
  readonly hosts: readonly number[];
  readonly drops: "inbound" | "outbound" | "both";
  readonly maps: number;
  readonly reducers: number;
  readonly mapMs: number;
}

const TICK_MS = 500;
const FETCH_TIMEOUT_MS = 10_000;

/** Runs a job with one shuffle. Returns how it ended, and the hosts whose executors were excluded. */
function simulate({ hosts, drops, maps, reducers, mapMs }: Scenario) {
  const core = new DriverCore();
  const hostOf = (executorId: string) => executorId.split("/")[0]!;
  const cannotReach = (from: string, to: string) =>
    from !== to && ((to === "0" && drops !== "outbound") || (from === "0" && drops !== "inbound"));
  const executorIds = hosts.flatMap((count, host) => Array.from({ length: count }, (_, index) => `${host}/${index}`));
  const queues = new Map(executorIds.map((executorId) => [executorId, [] as TaskDescription[]]));
  const endings = new Map<string, { at: number; event: object }>();
  const excluded = new Set<string>();
  let outcome: string | undefined;
  let now = 0;

  const step = (event: object) => {
    for (const each of core.step({ incarnation: "1", now, ...event } as unknown as CoreEvent)) {
      if (each.type === "launch") queues.get(each.executorId)!.push(...each.tasks);
      if (each.type === "jobFinished") outcome = "finished";
      if (each.type === "jobFailed") outcome = each.failure.message;
      if (each.type === "notification" && each.notification.kind === "executorExcluded")
        excluded.add(hostOf(each.notification.executorId));
      for (const taskId of each.type === "kill" ? each.taskIds : []) kills.push([(each as Kill).executorId, taskId]);
    }
    core.validate();
  };
  type Kill = { executorId: string };
  const kills: [string, number][] = [];
  const endingOf = (executorId: string, { stageId }: TaskDescription) => {
    const success = { type: "taskSucceeded", runMs: 1000, mapOutput: { offsets: [0, 1], checksums: [7] } };
    if (stageId === 0) return { at: now + mapMs, event: success };
    const failed = (at: number, fetch: object) => {
      const failure = { code: "FETCH_FAILED", message: "no answer", details: {}, fetch: { shuffleId: 0, ...fetch } };
      return { at, event: { type: "taskFailed", failure } };
    };
    const [missing] = core.missingMapPartitions(0);
    if (missing !== undefined) return failed(now, { mapPartition: missing, executorId: "" });
    const blocked = core.mapOutputs(0).find((output) => cannotReach(hostOf(executorId), hostOf(output.executorId)));
    return blocked ? failed(now + FETCH_TIMEOUT_MS, { ...blocked, isUnreachable: true }) : { at: now, event: success };
  };

  for (const executorId of executorIds)
    step({ type: "executorRegistered", executorId, slots: 1, host: hostOf(executorId) });
  const stage = (stageId: number, size: number, rest: Partial<StageShape>) => {
    return { stageId, partitions: [...Array(size).keys()], parentShuffleIds: [], cachedBlocks: () => [], ...rest };
  };
  const stages = [stage(0, maps, { shuffleId: 0 }), stage(1, reducers, { parentShuffleIds: [0] })];
  step({ type: "jobSubmitted", job: { jobId: 0, stages, pool: "default", tags: [] } });
  for (; outcome === undefined && now < 3_600_000; now += TICK_MS) {
    for (const [executorId, taskId] of kills.splice(0)) {
      const queue = queues.get(executorId)!;
      const index = queue.findIndex((task) => task.taskId === taskId);
      if (index === 0) endings.delete(executorId);
      if (index >= 0) step({ type: "taskKilled", executorId, taskId: queue.splice(index, 1)[0]!.taskId });
    }
    for (const [executorId, queue] of queues) {
      step({ type: "heartbeat", executorId, runningTaskIds: queue.map(({ taskId }) => taskId) });
      if (queue.length > 0 && !endings.has(executorId)) endings.set(executorId, endingOf(executorId, queue[0]!));
      const ending = endings.get(executorId);
      if (ending === undefined || ending.at > now) continue;
      endings.delete(executorId);
      step({ ...ending.event, executorId, taskId: queue.shift()!.taskId });
    }
    step({ type: "tick" });
  }
  return { outcome, excluded: [...excluded] };
}

it("finishes a job although one host is cut off from its peers, and excludes only that host", async () => {
  const scenarios = fc.record({
    hosts: fc.array(fc.integer({ min: 1, max: 3 }), { minLength: 2, maxLength: 5 }),
    drops: fc.constantFrom(...(["inbound", "outbound", "both"] as const)),
    maps: fc.integer({ min: 1, max: 20 }),
    reducers: fc.integer({ min: 1, max: 12 }),
    mapMs: fc.constantFrom(0, 3_000, 40_000),
  });
  const property = fc.property(scenarios, (scenario) => {
    const { outcome, excluded } = simulate(scenario);
    expect(outcome).toBe("finished");
    // Between two hosts, a failure does not show which of them is at fault.
    if (scenario.hosts.length > 2) expect(excluded.filter((host) => host !== "0")).toEqual([]);
  });
  await fc.assert(property, { seed: 1, numRuns: 200 });
});
