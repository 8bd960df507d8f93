import fc from "fast-check";
import { expect, it } from "vitest";
import type { BatchCommit, BatchPlan, OperatorState } from "./log-records.js";
import { type QueryCommand, type QueryEvent, QueryMachine } from "./query-machine.js";

/** A checkpoint, a source whose rows are their own event times, and a sink that records every call. */
class World {
  readonly plans: BatchPlan[] = [];
  readonly commits: BatchCommit[] = [];
  readonly written: BatchPlan[] = [];
  available = 0;
  nextTimeoutMs = Number.POSITIVE_INFINITY;
  nowMs = 0;

  execute(command: Exclude<QueryCommand, { kind: "end" }>): QueryEvent {
    switch (command.kind) {
      case "recover":
        return { kind: "recovered", commit: this.commits.at(-1), open: this.plans[this.commits.length] };
      case "poll":
        return {
          kind: "polled",
          end: [this.available],
          backlogs: [{ hasRows: false, partitions: undefined }],
          isExhausted: true,
          isDraining: false,
          nowMs: ++this.nowMs,
        };
      case "logOffsets":
        if (command.plan.batchId < this.plans.length) return { kind: "conflict" };
        this.plans.push(command.plan);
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
      case "write":
        this.written.push(this.plans[command.batchId]!);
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
    for (const step = this.start(); step(); );
  }
}

it("batches cover the input exactly once, under any crashes and with two competing queries", () => {
  const action = fc.constantFrom("add", "crash", "first", "first", "first", "first", "second", "second");
  fc.assert(
    fc.property(fc.array(action, { maxLength: 200, size: "max" }), (actions) => {
      const world = new World();
      const queries = { first: world.start(), second: world.start() };
      for (const name of actions) {
        if (name === "add") world.available++;
        else if (name === "crash") queries.first = world.start();
        else if (!queries[name]()) queries[name] = world.start();
      }
      world.runToEnd();

      const { plans, commits, written, available } = world;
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
