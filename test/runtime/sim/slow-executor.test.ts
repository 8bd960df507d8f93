/** Measures in virtual time how speculation handles an executor that is twenty times slower than the others. */

import { DriverCore } from "@volley/driver/core/driver-core.js";
import type { CoreEvent, StageShape } from "@volley/driver/internal/core/events.js";
import { expect, it } from "vitest";

const TICK_MS = 100;
const HEARTBEAT_MS = 3_000;
const SLOWNESS = 20;

interface Slot {
  readonly executorId: string;
  readonly slowness: number;
  /** The first task is running, and the others are queued. */
  readonly tasks: { readonly taskId: number; startedAt: number }[];
}

/** Runs one stage on executors of one slot and returns how long it takes. */
function runMs(executors: number, tasks: number, taskMs: number, slowness: number): number {
  const core = new DriverCore();
  const slots = Array.from({ length: executors }, (_, index): Slot => {
    return { executorId: `e${index}`, slowness: index === 0 ? slowness : 1, tasks: [] };
  });
  let now = 0;
  let isDone = false;
  const dispatch = (event: CoreEvent): void => {
    for (const instruction of core.step(event)) {
      if (instruction.type === "jobFinished") isDone = true;
      if (instruction.type !== "launch" && instruction.type !== "kill") continue;
      const slot = slots.find(({ executorId }) => executorId === instruction.executorId) as Slot;
      if (instruction.type === "launch") {
        for (const { taskId } of instruction.tasks)
          slot.tasks.push({ taskId, startedAt: slot.tasks.length === 0 ? now : Number.POSITIVE_INFINITY });
      } else for (const taskId of instruction.taskIds) end(slot, taskId, "taskKilled");
    }
  };
  const end = (slot: Slot, taskId: number, type: "taskKilled" | "taskSucceeded"): void => {
    const position = slot.tasks.findIndex((task) => task.taskId === taskId);
    if (position < 0) return;
    slot.tasks.splice(position, 1);
    const next = slot.tasks[0];
    if (next !== undefined) next.startedAt = Math.min(next.startedAt, now);
    dispatch({ type, executorId: slot.executorId, incarnation: "1", taskId, runMs: taskMs * slot.slowness, now });
  };
  for (const { executorId } of slots)
    dispatch({ type: "executorRegistered", executorId, incarnation: "1", slots: 1, host: executorId, now });
  const partitions = Array.from({ length: tasks }, (_, index) => index);
  const stage: StageShape = { stageId: 0, parentShuffleIds: [], partitions, cachedBlocks: () => [] };
  dispatch({ type: "jobSubmitted", job: { jobId: 0, stages: [stage], pool: "default", tags: [] } });
  while (!isDone) {
    now += TICK_MS;
    dispatch({ type: "tick", now });
    for (const slot of slots) {
      const first = slot.tasks[0];
      if (first !== undefined && now - first.startedAt >= taskMs * slot.slowness)
        end(slot, first.taskId, "taskSucceeded");
      if (now % HEARTBEAT_MS !== 0) continue;
      const runningTaskIds = slot.tasks.map(({ taskId }) => taskId);
      dispatch({ type: "heartbeat", executorId: slot.executorId, incarnation: "1", runningTaskIds, now });
    }
  }
  return now;
}

it.each([
  [4, 8, 4_000],
  [4, 16, 4_000],
  [4, 100, 500],
  [8, 24, 10_000],
  [20, 200, 1_000],
])("%i executors, %i tasks of %i ms: at most twice as long as without a slow executor", (...stage) => {
  const ideal = runMs(...stage, 1);
  const slow = runMs(...stage, SLOWNESS);
  expect(slow).toBeGreaterThan(ideal);
  expect(slow).toBeLessThanOrEqual(2 * ideal);
});
