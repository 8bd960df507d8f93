import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { keyOf, reconcile } from "./orders.js";
import { pendingReason } from "./placement.js";
import { HISTORY_MAX, reduce } from "./reducer.js";
import { type ClusterState, type Command, type ExecutorKey, initialState } from "./state.js";
import { statusOf } from "./status.js";

function worker(id: string, cores: number, memoryMiB = 4096): Command {
  return { type: "workerJoined", worker: { id, host: id, cores, memoryMiB } };
}

function request(id: string, sequence: number, executorIds: string[], cores = 1, memoryMiB = 1024): Command {
  const description = { id, name: id, cores, memoryMiB, credentials: "sealed" };
  return { type: "applicationRequested", request: { ...description, sequence, executorIds }, now: 0 };
}

function run(...commands: Command[]): ClusterState {
  return commands.reduce((state, command) => reduce(state, command).state, initialState());
}

const placement = ({ applications }: ClusterState) =>
  applications.map(({ executors }) => executors.map(({ workerId }) => workerId));

describe("the master's reducer", () => {
  it("spreads an application over the workers", () => {
    const state = run(worker("big", 8), worker("small", 1), request("a", 1, ["0", "1", "2"]));
    expect(placement(state)).toEqual([["big", "small", "big"]]);
  });

  it("gives freed resources to the application that came first", () => {
    const busy = [worker("w", 1), request("a", 1, ["0"]), request("b", 1, ["0"]), request("c", 1, ["0"])];
    const state = run(...busy, { type: "applicationEnded", applicationId: "a", state: "finished" });
    const states = statusOf(state, "m", 1).applications.map((application) => application.state);
    expect(states).toEqual(["finished", "running", "waiting"]);
  });

  it("explains why an executor is pending, and lets a smaller application pass", () => {
    const reason = (state: ClusterState) => pendingReason(state, state.applications[0]!);
    expect(reason(run(request("a", 1, ["0"])))).toMatch(/has no workers/);
    expect(reason(run(worker("w", 4, 1024), request("a", 1, ["0", "1"])))).toMatch(/1024 MiB of memory free/);
    const state = run(worker("w", 1), request("a", 1, ["0"], 2), request("b", 1, ["0"]));
    expect(reason(state)).toMatch(/no worker offers 2 cores/);
    expect(placement(state)).toEqual([[undefined], ["w"]]);
  });

  it("ignores a delayed request, and any request of a killed application", () => {
    expect(placement(run(worker("w", 2), request("a", 2, []), request("a", 1, ["0"])))).toEqual([[]]);
    const ended = (state: "killed" | "failed") =>
      run(worker("w", 2), request("a", 1, ["0"]), { type: "applicationEnded", applicationId: "a", state });
    expect(placement(reduce(ended("killed"), request("a", 2, ["1"])).state)).toEqual([[]]);
    expect(placement(reduce(ended("failed"), request("a", 2, ["1"])).state)).toEqual([["w"]]);
  });

  it("avoids a worker on which an executor did not start, unless there is no other, until the exclusion expires", () => {
    const replace = (sequence: number, failed: string, ...ids: string[]): Command => {
      const command = request("a", sequence, ids) as Command & { type: "applicationRequested" };
      return { ...command, request: { ...command.request, failedExecutorIds: [failed] } };
    };
    const start = [worker("bad", 8), worker("good", 1), request("a", 1, ["0"])];
    const waiting = run(...start, replace(2, "0", "1", "2"));
    expect(placement(waiting)).toEqual([["good", undefined]]);
    expect(pendingReason(waiting, waiting.applications[0]!)).toMatch(/failed to start: bad/);
    expect(placement(reduce(waiting, { type: "exclusionsExpired", now: 60_000 }).state)).toEqual([["good", "bad"]]);
    expect(placement(reduce(waiting, replace(3, "1", "2")).state)).toEqual([["bad"]]);
    expect(placement(run(...start, replace(2, "0"), request("b", 1, ["0", "1"])))).toEqual([[], ["good", "bad"]]);
  });

  it.each(["workerSilent", "workerDraining"] as const)("keeps the executors after %s, but adds none", (type) => {
    const state = run(worker("w", 2), request("a", 1, ["0"]), { type, workerId: "w" }, request("a", 2, ["0", "1"]));
    expect(state.applications[0]!.executors).toEqual([{ id: "0", workerId: "w" }, { id: "1" }]);
  });

  it("keeps a bounded history", () => {
    const ids = Array.from({ length: HISTORY_MAX + 5 }, (_, index) => `w${index}`);
    const state = run(...ids.flatMap((id): Command[] => [worker(id, 1), { type: "workerLost", workerId: id }]));
    expect(state.workers.map(({ id }) => id)).toEqual(ids.slice(5));
  });

  const workerId = fc.constantFrom("1", "2", "3");
  const applicationId = fc.constantFrom("a", "bb", "ccc");
  const executorId = fc.constantFrom("0", "1", "2", "3");
  const command = fc.oneof(
    workerId.map((id) => worker(id, Number(id) + 1, 3000)),
    fc
      .tuple(applicationId, fc.nat(30), fc.uniqueArray(executorId))
      .map(([id, sequence, executorIds]) => request(id, sequence, executorIds, id.length, 1000)),
    fc.record({ type: fc.constantFrom(...(["workerLost", "workerSilent", "workerDraining"] as const)), workerId }),
    fc.record({
      type: fc.constant("executorsExited" as const),
      workerId,
      exits: fc.array(fc.record({ applicationId, executorId, detail: fc.constant("exit code 1") }), { maxLength: 3 }),
    }),
    fc.record({
      type: fc.constant("applicationEnded" as const),
      applicationId,
      state: fc.constantFrom("failed" as const, "killed" as const),
    }),
  );

  it("never overcommits workers that follow its orders, and is pure and idempotent", async () => {
    const property = fc.property(fc.array(command, { minLength: 10, maxLength: 40 }), (commands) => {
      let state = initialState();
      const running = new Map<string, ExecutorKey & { workerId: string; cores: number; memoryMiB: number }>();
      for (const command of commands) {
        const before = JSON.stringify(state);
        const next = reduce(state, command);
        expect(JSON.stringify(state)).toBe(before);
        state = next.state;
        const repeated = reduce(state, command);
        expect(repeated).toEqual({ state, orders: [] });

        for (const [key, { workerId }] of running) {
          if (!("workerId" in command) || command.workerId !== workerId) continue;
          const hasExited = "exits" in command && command.exits.some((exit) => keyOf(exit) === key);
          if (command.type === "workerLost" || hasExited) running.delete(key);
        }
        for (const order of next.orders) {
          if (order.type === "launch") running.set(keyOf(order), order);
          if (order.type === "kill") expect(running.delete(keyOf(order))).toBe(true);
        }
        for (const { id, cores, memoryMiB } of state.workers) {
          const own = [...running.values()].filter((executor) => executor.workerId === id);
          expect(own.reduce((sum, executor) => sum + executor.cores, 0)).toBeLessThanOrEqual(cores);
          expect(own.reduce((sum, executor) => sum + executor.memoryMiB, 0)).toBeLessThanOrEqual(memoryMiB);
          expect(reconcile(state, id, own)).toEqual([]);
          expect(reconcile(state, id, [])).toHaveLength(own.length);
        }
      }
    });
    await fc.assert(property, { seed: 7, numRuns: 100 });
  });
});
