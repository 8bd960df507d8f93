import * as fc from "fast-check";
import { expect, it } from "vitest";
import type { BatchCommit, BatchPlan, OperatorState } from "./log-records.js";
import { type QueryCommand, type QueryEvent, QueryMachine } from "./query-machine.js";

/** A checkpoint, a source whose rows are their own event times, and a sink that records every call. */
class World {
  readonly plans: BatchPlan[] = [];
  readonly commits: BatchCommit[] = [];
  /** The plans that were fixed by a call of the sink. */
  readonly fixed: BatchPlan[] = [];
  readonly written: BatchPlan[] = [];
  available = 0;
  nextTimeoutMs = Number.POSITIVE_INFINITY;
  nowMs = 0;

  execute(command: Exclude<QueryCommand, { kind: "end" }>): QueryEvent {
    switch (command.kind) {
      case "recover": {
        const next = this.commits.length;
        const open = this.fixed[next] ?? this.plans[next];
        return { kind: "recovered", commit: this.commits.at(-1), open, replans: next === this.fixed.length };
      }
      case "replan": {
        const start = command.plan.start[0] as number;
        const end = command.plan.end[0] as number;
        return { kind: "replanned", end: [Math.min(end, start + 1)], nowMs: ++this.nowMs };
      }
      case "poll":
        return {
          kind: "polled",
          end: [this.available],
          hadOutage: false,
          backlogs: [{ hasRows: false, partitions: undefined }],
          isExhausted: true,
          isDraining: false,
          nowMs: ++this.nowMs,
        };
      case "logOffsets":
        if (command.plan.batchId < this.plans.length && !command.replaces) return { kind: "conflict" };
        this.plans[command.plan.batchId] = command.plan;
        return { kind: "offsetsLogged" };
      case "run": {
        const { start, end, batchId } = command.plan;
        const hasRows = start[0] !== end[0];
        const watermark = hasRows ? (end[0] as number) : Number.NEGATIVE_INFINITY;
        const inputs = [{ watermark, hasRows, wasRead: hasRows, partitions: {} }];
        const segments = [...(command.states[0]?.segments ?? []), { name: String(batchId), bytes: 0 }];
        const states = [{ segments } as unknown as OperatorState];
        return { kind: "ran", outcome: { inputs, nextTimeoutMs: this.nextTimeoutMs, states } };
      }
      case "logWrite":
        this.fixed[command.plan.batchId] ??= command.plan;
        return { kind: this.fixed[command.plan.batchId] === command.plan ? "writeLogged" : "conflict" };
      case "write":
        this.written.push(this.fixed[command.batchId]!);
        return { kind: "written" };
      case "logCommit":
        if (command.commit.batchId < this.commits.length) return { kind: "conflict" };
        this.commits.push(command.commit);
        return { kind: "commitLogged" };
    }
  }

  /** Returns a function that executes one command of a new query, and returns whether the query continues. */
  start(): () => boolean {
    const flow = { isAfterState: [false], idleTimeoutsMs: [undefined], propagate: (watermark: number) => [watermark] };
    const machine = new QueryMachine({ flow, initialOffsets: [0], intervalMs: 0, numPartitions: 1 });
    let command = { kind: "recover" } as QueryCommand;
    return () => {
      if (command.kind !== "end") command = machine.step(this.execute(command));
      return command.kind !== "end";
    };
  }

  runToEnd(): void {
    for (const step = this.start(); step(););
  }
}

it("batches cover the input exactly once, under any crashes and with two competing queries", async () => {
  const action = fc.constantFrom("add", "crash", "first", "first", "first", "first", "second", "second");
  await fc.assert(
    fc.property(fc.array(action, { maxLength: 200, size: "max" }), (actions) => {
      const world = new World();
      const queries = { first: world.start(), second: world.start() };
      for (const name of actions) {
        if (name === "add") world.available++;
        else if (name === "crash") queries.first = world.start();
        else if (!queries[name]()) queries[name] = world.start();
      }
      world.runToEnd();

      const { fixed: plans, commits, written, available } = world;
      expect(commits.map((commit) => commit.end)).toEqual(plans.map((plan) => plan.end));
      const offsets = [0, ...plans.map((plan) => plan.end[0])];
      expect(offsets.at(-1)).toBe(available);
      expect(plans.map((plan) => plan.start[0])).toEqual(offsets.slice(0, -1));
      expect(plans.map((plan) => plan.watermark ?? 0)).toEqual(offsets.slice(0, -1));
      expect(plans.slice(1).map((plan) => plan.lateWatermarks[0])).toEqual(
        plans.slice(0, -1).map((plan) => plan.watermark),
      );
      expect([...new Set(written)]).toEqual(plans);
      expect(commits.at(-1)?.states[0]?.segments.map(({ name }) => name) ?? []).toEqual(
        plans.map((plan) => String(plan.batchId)),
      );
      expect(commits.at(-1)?.watermark ?? 0).toBe(available);
    }),
    { seed: 31, numRuns: 300 },
  );
});

it("a query ends even if every batch leaves an expired timeout", () => {
  const world = new World();
  world.available = 1;
  world.nextTimeoutMs = 0;
  world.runToEnd();
  expect(world.plans).toHaveLength(3);
});

it("the watermark follows the clock only after uninterrupted silence", () => {
  const idleAdvance = { afterMs: 100, delayMs: 10 };
  const flow = { isAfterState: [false], idleTimeoutsMs: [undefined], idleAdvance, propagate: (time: number) => [time] };
  const machine = new QueryMachine({ flow, initialOffsets: [0], intervalMs: 0, numPartitions: 1 });
  const backlogs = [{ hasRows: false, partitions: undefined }];
  const idle = { kind: "polled", end: [0], backlogs, isExhausted: false, isDraining: false } as const;
  const poll = (nowMs: number, hadOutage = false) => machine.step({ ...idle, nowMs, hadOutage });
  expect([poll(1000), poll(1099), poll(5000, true), poll(5099)].map(({ kind }) => kind)).toEqual(Array(4).fill("poll"));
  expect(poll(5100)).toMatchObject({ kind: "logOffsets", plan: { watermark: 5090 } });
});
