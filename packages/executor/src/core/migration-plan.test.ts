import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { MigrationPlan, type Push, type PushOutcome } from "./migration-plan.js";

const all = (plan: MigrationPlan): Push[] => {
  const pushes: Push[] = [];
  for (let push = plan.next(); push !== undefined; push = plan.next()) pushes.push(push);
  return pushes;
};

describe("block migration of a decommissioning executor", () => {
  it("pushes each block once, a few at a time", () => {
    const plan = new MigrationPlan();
    plan.updateBlocks(Array.from({ length: 6 }, (_, index) => `rdd_1_${index}`));
    plan.updatePeers(["b", "c"]);
    const first = all(plan);
    expect(first).toHaveLength(4);
    expect(plan.isSettled).toBe(false);
    for (const push of first) plan.ended(push, "kept");
    const second = all(plan);
    expect(second).toHaveLength(2);
    for (const push of second) plan.ended(push, "kept");
    expect(new Set([...first, ...second].map(({ name }) => name)).size).toBe(6);
    expect(new Set([...first, ...second].map(({ peerId }) => peerId))).toEqual(new Set(["b", "c"]));
    expect([plan.isSettled, plan.count("moved")]).toEqual([true, 6]);
  });

  it("waits until a peer is available", () => {
    const plan = new MigrationPlan();
    plan.updateBlocks(["rdd_1_0"]);
    plan.updatePeers([]);
    expect([plan.next(), plan.isSettled]).toEqual([undefined, false]);
    plan.updatePeers(["b"]);
    expect(plan.next()).toEqual({ name: "rdd_1_0", peerId: "b" });
  });

  it("tries another peer if one is full, and gives up on a block that no peer accepts", () => {
    const plan = new MigrationPlan();
    plan.updateBlocks(["rdd_1_0"]);
    plan.updatePeers(["b", "c"]);
    const first = plan.next() as Push;
    plan.ended(first, "full");
    const second = plan.next() as Push;
    expect(new Set([first.peerId, second.peerId])).toEqual(new Set(["b", "c"]));
    plan.ended(second, "failed");
    expect([plan.next(), plan.isSettled, plan.count("stuck")]).toEqual([undefined, true, 1]);
    plan.updatePeers(["b", "c", "d"]);
    expect(plan.next()).toEqual({ name: "rdd_1_0", peerId: "d" });
  });

  it("stops pushing to a peer that is also decommissioning", () => {
    const plan = new MigrationPlan();
    plan.updateBlocks(["rdd_1_0", "rdd_1_1"]);
    plan.updatePeers(["b"]);
    const [first, second] = all(plan) as [Push, Push];
    plan.ended(first, "leaving");
    plan.ended(second, "leaving");
    expect([plan.next(), plan.isSettled]).toEqual([undefined, false]);
    plan.updatePeers(["b", "c"]);
    expect(all(plan).map(({ peerId }) => peerId)).toEqual(["c", "c"]);
  });

  it("drops blocks that were removed in the meantime and picks up new ones", () => {
    const plan = new MigrationPlan();
    plan.updateBlocks(["rdd_1_0", "shuffle_1_0_0"]);
    plan.updatePeers([]);
    plan.updateBlocks(["shuffle_1_0_0", "shuffle_1_1_0"]);
    plan.updatePeers(["b"]);
    const names = all(plan).map(({ name }) => name);
    expect(names.sort()).toEqual(["shuffle_1_0_0", "shuffle_1_1_0"]);
  });
});

it("terminates for any peer responses: each block is moved or rejected by all peers, or all peers are decommissioning", async () => {
  const outcomes = fc.array(fc.constantFrom<PushOutcome>("kept", "full", "leaving", "failed", "gone"), {
    minLength: 1,
    maxLength: 60,
  });
  await fc.assert(
    fc.property(outcomes, fc.integer({ min: 1, max: 4 }), fc.integer({ min: 0, max: 12 }), (answers, peers, blocks) => {
      const plan = new MigrationPlan();
      plan.updateBlocks(Array.from({ length: blocks }, (_, index) => `rdd_1_${index}`));
      plan.updatePeers(Array.from({ length: peers }, (_, index) => `peer ${index}`));
      const inFlight: Push[] = [];
      const pushed = new Set<string>();
      let steps = 0;
      for (let at = 0; ; at++) {
        const pushes = all(plan);
        if (pushes.length + inFlight.length === 0) break;
        for (const push of pushes) {
          const key = `${push.name} ${push.peerId}`;
          expect(pushed.has(key) || pushed.add(key)).not.toBe(true);
          inFlight.push(push);
        }
        plan.validate();
        const push = inFlight.splice(at % Math.max(1, inFlight.length), 1)[0];
        if (push !== undefined) plan.ended(push, answers[at % answers.length]!);
        expect(++steps).toBeLessThan(blocks * peers * 2 + 10);
      }
      expect(plan.count("pushing")).toBe(0);
      expect(plan.isSettled || answers.includes("leaving")).toBe(true);
    }),
    { seed: 20260101, numRuns: 500 },
  );
});
