/** How retries and exclusions treat hosts that fail tasks, in virtual time. The simulator draws further runs. */

import { DriverCore } from "@volley/driver/core/driver-core.js";
import type { CoreEvent } from "@volley/driver/internal/core/events.js";
import type { Failure } from "@volley/engine/lib/errors.js";
import { expect, it } from "vitest";

const TICK_MS = 100;
const FULL_DISK: Failure = { code: "OUTPUT_FAILED", message: "no space", details: { isHostFault: true } };
const BUG: Failure = { code: "USER_FUNCTION_FAILED", message: "a bug", details: {} };
const MISSING: Failure = { code: "FILE_NOT_FOUND", message: "no such file", details: {} };

interface Cluster {
  /** The host of each executor, which has one slot. */
  readonly hosts: readonly string[];
  readonly tasks: number;
  readonly taskMs?: number;
  /** A failing task ends within a tick. */
  readonly failure: (host: string, partition: number, now: number) => Failure | undefined;
}

/** Runs one stage. Returns its error, its duration, the hosts of each partition's attempts, and the exclusions. */
function run({ hosts, tasks, taskMs = 5_000, failure }: Cluster) {
  const core = new DriverCore();
  const queues = hosts.map((): { taskId: number; partition: number; startedAt?: number }[] => []);
  const attempts = Array.from({ length: tasks }, (): string[] => []);
  const excluded: string[] = [];
  let ended: { error: Failure | undefined } | undefined;
  let now = 0;
  const identity = (index: number) => ({ executorId: String(index), incarnation: "1", now });
  function dispatch(event: CoreEvent): void {
    for (const step of core.step(event)) {
      if (step.type === "jobFinished") ended = { error: undefined };
      if (step.type === "jobFailed") ended = { error: step.failure };
      if (step.type === "notification" && step.notification.kind === "executorExcluded")
        excluded.push(hosts[Number(step.notification.executorId)]!);
      if (step.type === "launch") queues[Number(step.executorId)]!.push(...step.tasks.map((task) => ({ ...task })));
      if (step.type !== "kill") continue;
      const index = Number(step.executorId);
      queues[index] = queues[index]!.filter(({ taskId }) => !step.taskIds.includes(taskId));
      for (const taskId of step.taskIds) killed.push({ type: "taskKilled", ...identity(index), taskId });
    }
  }
  const killed: CoreEvent[] = [];
  for (const [index, host] of hosts.entries())
    dispatch({ type: "executorRegistered", ...identity(index), slots: 1, host });
  const stage = { stageId: 0, parentShuffleIds: [], cachedBlocks: () => [], partitions: [...attempts.keys()] };
  dispatch({ type: "jobSubmitted", job: { jobId: 0, pool: "default", tags: [], stages: [stage] } });
  while (ended === undefined && now < 3_600_000) {
    now += TICK_MS;
    for (const event of killed.splice(0)) dispatch(event);
    for (const [index, host] of hosts.entries()) {
      dispatch({ type: "heartbeat", ...identity(index), runningTaskIds: queues[index]!.map(({ taskId }) => taskId) });
      const [task] = queues[index]!;
      if (task === undefined) continue;
      if (task.startedAt === undefined) attempts[task.partition]!.push(host);
      task.startedAt ??= now;
      const error = failure(host, task.partition, now);
      if (error === undefined && now - task.startedAt < taskMs) continue;
      queues[index]!.shift();
      const end = { ...identity(index), taskId: task.taskId };
      dispatch(
        error ? { type: "taskFailed", ...end, failure: error } : { type: "taskSucceeded", ...end, runMs: taskMs },
      );
    }
    dispatch({ type: "tick", now });
    core.validate();
  }
  expect(ended).toBeDefined();
  return { error: ended?.error, ms: now, attempts, excluded };
}

it.each([FULL_DISK, BUG, MISSING])(
  "a retry waits for the busy host after $code on two executors of another",
  (error) => {
    const result = run({
      hosts: ["a", "a", "b"],
      tasks: 3,
      taskMs: 30_000,
      failure: (host) => (host === "a" ? error : undefined),
    });
    expect(result.error).toBeUndefined();
    expect(result.attempts.map(String).sort()).toEqual(["a,b", "a,b", "b"]);
  },
);

it("one healthy host of six is enough, although a task has only four attempts", () => {
  const hosts = ["a", "b", "c", "d", "e", "f"];
  expect(run({ hosts, tasks: 6, failure: (host) => (host === "f" ? undefined : FULL_DISK) }).error).toBeUndefined();
});

it("excludes a full host before any task has succeeded, and uses it again later", () => {
  const failure: Cluster["failure"] = (host, _, now) => (host === "a" && now < 30_000 ? FULL_DISK : undefined);
  const { attempts, excluded } = run({ hosts: ["a", "a", "b"], tasks: 20, taskMs: 20_000, failure });
  expect(excluded).toEqual(["a", "a"]);
  expect(attempts.filter((hosts) => hosts.length > 1).length).toBeLessThanOrEqual(5);
  expect(attempts.filter((hosts) => hosts.at(-1) === "a").length).toBeGreaterThan(5);
});

it("one broken host of four costs little more than its absence", () => {
  const failure = (host: string) => (host === "a" ? FULL_DISK : undefined);
  const healthy = run({ hosts: ["b", "c", "d"], tasks: 60, failure });
  expect(run({ hosts: ["a", "b", "c", "d"], tasks: 60, failure }).ms / healthy.ms).toBeLessThan(1.1);
});

it.each([FULL_DISK, BUG, MISSING])("$code on every host ends the job promptly, and excludes at most half", (error) => {
  for (const hosts of [["a"], ["a", "a"], ["a", "b", "c", "d"]]) {
    const result = run({ hosts, tasks: 8, failure: () => error });
    expect(result.error).toMatchObject({ code: error.code, details: { host: expect.any(String) } });
    expect(result.ms).toBeLessThan(6_000);
    if (error !== FULL_DISK || hosts.length < 4) expect(result.excluded).toEqual([]);
  }
});

it("reports a bug as itself, although another host has a full disk", () => {
  const failure: Cluster["failure"] = (host, partition) =>
    host === "a" ? FULL_DISK : partition === 7 ? BUG : undefined;
  expect(run({ hosts: ["a", "b"], tasks: 8, taskMs: 500, failure }).error?.code).toBe(BUG.code);
});

it("gives the last attempt to an excluded host, if all others were on one host", () => {
  // The disk of b is freed again, and a then fails one partition for good.
  const failure: Cluster["failure"] = (host, partition, now) => {
    if (host === "b") return now < 1_000 ? FULL_DISK : undefined;
    return partition === 9 ? BUG : undefined;
  };
  const { error, excluded, attempts } = run({ hosts: ["a", "b"], tasks: 10, taskMs: 500, failure });
  expect([error, excluded, attempts[9]]).toEqual([undefined, ["b"], ["a", "a", "a", "b"]]);
});
