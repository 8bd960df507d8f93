/** Behavior that the safety invariants do not cover, shown in scripted runs on the simulated cluster. */

import type { RaftMessage } from "@volley/consensus/core/raft/messages.js";
import type { RaftNode } from "@volley/consensus/core/raft/raft-node.js";
import { describe, expect, it } from "vitest";
import { Random } from "../random.js";
import { Cluster, type ClusterOptions, type Host } from "./cluster.js";

function elect(options: Partial<ClusterOptions> & Pick<ClusterOptions, "protocol">) {
  const random = new Random(1);
  const cluster = new Cluster({ voters: ["a", "b", "c"], random: () => random.next(), ...options });
  cluster.run(60);
  const leader = cluster.leaders[0]!;
  const [first, second, ...spares] = cluster.hosts.filter((host) => host !== leader) as [Host, Host, ...Host[]];
  return { cluster, leader, first, second, spares, raft: leader.node as RaftNode };
}

/** Records the number of entries in each message to a host that has any, and "snapshot" for each snapshot. */
function payloadsTo(cluster: Cluster, { id }: Host): (number | "snapshot")[] {
  const payloads: (number | "snapshot")[] = [];
  cluster.onSend = (message) => {
    const { to, entries = [], snapshot } = message as { to: string; entries?: unknown[]; snapshot?: unknown };
    if (to === id && snapshot !== undefined) payloads.push("snapshot");
    if (to === id && entries.length > 0) payloads.push(entries.length);
  };
  return payloads;
}

describe.each(["raft", "paxos"] as const)("%s", (protocol) => {
  it("a follower that cannot hear the leader does not depose it", () => {
    const { cluster, leader, first } = elect({ protocol });
    const { term } = leader.node!.status;
    cluster.cutLinks.add(`${leader.id}>${first.id}`);
    cluster.run(200);
    cluster.cutLinks.clear();
    cluster.run(20);
    for (const { node } of cluster.hosts) expect(node!.status).toMatchObject({ leader: leader.id, term });
  });

  it("a leader that can send but not receive steps down, and neither commits nor reads", () => {
    const { cluster, leader, first, second } = elect({ protocol });
    cluster.cutLinks.add(`${first.id}>${leader.id}`).add(`${second.id}>${leader.id}`);
    cluster.run(1);
    const { commitIndex } = leader.node!.status;
    cluster.propose(leader);
    cluster.read(leader);
    cluster.run(100);
    expect(cluster.leaders.map((host) => host === leader)).toEqual([false]);
    expect(leader.node!.status.commitIndex).toBe(commitIndex);
    expect(cluster.confirmedReads.size).toBe(0);
  });

  it("proposals that arrive together share messages, up to the batch limit", () => {
    const { cluster, leader, first } = elect({ protocol, tuning: { maxBatchBytes: 16 } });
    const payloads = payloadsTo(cluster, first);
    for (let count = 0; count < 10; count++) cluster.propose(leader);
    cluster.run(10);
    expect(payloads).toEqual([4, 4, 2]);
  });

  it("a follower gets its last entry again if recovery has cut it off as a torn write", () => {
    const { cluster, leader, first } = elect({ protocol });
    const { length } = first.disk.records;
    cluster.propose(leader);
    cluster.run(5);
    cluster.crash(first);
    first.disk.records.length = length;
    cluster.restart(first);
    expect(cluster.run(10, () => first.appliedIndex === leader.appliedIndex)).toBe(true);
  });

  it("a node that missed compacted entries gets one snapshot, and only after it is back", () => {
    const { cluster, leader, first } = elect({ protocol, snapshotEvery: 5 });
    const payloads = payloadsTo(cluster, first);
    cluster.crash(first);
    for (let count = 0; count < 30; count++) {
      cluster.propose(leader);
      cluster.run(2);
    }
    expect(payloads).not.toContain("snapshot");
    cluster.restart(first);
    cluster.run(20);
    expect(payloads.filter((payload) => payload === "snapshot")).toHaveLength(1);
    expect(first.state).toBe(leader.state);
  });
});

it("a new Paxos leader keeps accepted values and fills the gaps between them with no-ops", () => {
  const { cluster, leader, first } = elect({ protocol: "paxos" });
  cluster.isolate(leader);
  cluster.propose(leader);
  cluster.run(1);
  cluster.cutLinks.delete(`${leader.id}>${first.id}`);
  const kept = cluster.propose(leader);
  cluster.run(1);
  cluster.crash(leader);
  cluster.run(60);
  expect(cluster.history.slice(1).map(({ command }) => command)).toEqual([0, kept]);
});

describe("raft", () => {
  it("limits the batches in flight to a follower that does not answer", () => {
    const { cluster, leader, first } = elect({
      protocol: "raft",
      tuning: { maxBatchEntries: 1, maxInflightBatches: 3 },
    });
    const payloads = payloadsTo(cluster, first);
    cluster.pause(first, 30);
    for (let count = 0; count < 20; count++) cluster.propose(leader);
    cluster.run(29);
    expect(payloads).toEqual([1, 1, 1]);
    cluster.run(30);
    expect(first.appliedIndex).toBe(21);
  });

  it("replicates to learners, but does not count them", () => {
    const { cluster, leader, raft, spares } = elect({ protocol: "raft", spares: ["x", "y"] });
    raft.changeMembership(spares.map(({ id }) => ({ id, to: "learner" })));
    cluster.run(10);
    expect(spares.map((host) => [host.node!.status.role, host.appliedIndex])).toEqual(Array(2).fill(["learner", 2]));
    cluster.isolate(leader, ...spares);
    cluster.propose(leader);
    cluster.run(100);
    expect(leader.appliedIndex).toBe(2);
  });

  it("replaces all voters through a joint configuration", () => {
    const { cluster, raft, spares } = elect({ protocol: "raft", spares: ["x", "y", "z"] });
    const memberships = new Set<string>();
    cluster.onSend = (message) => {
      const sent = message as RaftMessage;
      for (const { membership } of sent.type === "appendEntries" ? sent.entries : []) {
        if (membership !== undefined && sent.to === "x") memberships.add(`${membership.outgoing}/${membership.voters}`);
      }
    };
    raft.changeMembership(
      cluster.hosts.map((host) => ({ id: host.id, to: spares.includes(host) ? "voter" : "removed" })),
    );
    expect(raft.changeMembership([{ id: "a", to: "voter" }])).toBe(false);
    cluster.run(9);
    expect([...memberships]).toEqual(["/a,b,c", "a,b,c/x,y,z", "/x,y,z"]);
    expect(cluster.leaders.map((host) => spares.includes(host))).toEqual([true]);
  });

  it("transfers leadership within an election timeout, and accepts no proposals meanwhile", () => {
    const { cluster, leader, first, raft } = elect({ protocol: "raft" });
    cluster.propose(leader);
    expect(raft.transferLeadership(first.id)).toBe(true);
    expect(cluster.propose(leader)).toBeUndefined();
    cluster.run(5);
    expect(cluster.leaders).toEqual([first]);
  });

  it("abandons a transfer to a node that has failed", () => {
    const { cluster, leader, first, raft } = elect({ protocol: "raft" });
    cluster.crash(first);
    raft.transferLeadership(first.id);
    cluster.run(12);
    expect(raft.transferLeadership(first.id)).toBe(false);
    expect(cluster.propose(leader)).toBeDefined();
  });
});
