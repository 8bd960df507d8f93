/** One simulated run: random faults under load, then a healed cluster that must make progress. */

import { allMembers, type MembershipChange } from "@volley/consensus/core/membership.js";
import { RaftNode } from "@volley/consensus/core/raft/raft-node.js";
import { Random } from "../random.js";
import { CALM, Cluster, type Host, type Protocol, STEPS_PER_TICK } from "./cluster.js";
import { check } from "./invariants.js";

const ELECTION_TICKS = 6;
const FAULTY_TICKS = 400;
/** After healing, a command and a read must complete on every member within this many election timeouts. */
const RECOVERY_TIMEOUTS = 40;

/** What a run exercised, so that tests can tell that passing runs are not vacuous. */
export interface RunSummary {
  readonly commands: number;
  readonly reads: number;
  readonly terms: number;
  readonly snapshotsSent: number;
  readonly jointConfigurations: number;
}

/** Throws an error that names the property if the seed breaks an invariant. */
export function simulate(protocol: Protocol, seed: number): RunSummary {
  const random = new Random(seed);
  // Each seed has its own mix of faults, because some bugs show only when other faults are absent.
  const changesMembership = protocol === "raft" && random.next() < 0.4;
  const cluster = new Cluster({
    protocol,
    voters: ["a", "b", "c", "d", "e"].slice(0, random.pick([1, 2, 3, 3, 3, 3, 4, 5, 5])),
    spares: changesMembership ? ["x", "y", "z"] : [],
    random: () => random.next(),
    snapshotEvery: random.pick([3, 20, Infinity]),
    tuning: {
      electionTicks: ELECTION_TICKS,
      heartbeatTicks: random.pick([1, 2]),
      maxBatchEntries: random.pick([1, 3, 100]),
      maxInflightBatches: random.pick([1, 4]),
    },
  });
  cluster.conditions = {
    lossRate: random.pick([0, 0.02, 0.2]),
    duplicationRate: random.pick([0, 0.1]),
    stragglerRate: random.pick([0, 0.02]),
    maxDelay: random.pick([1, 4, 10]),
    maxSyncDelay: random.pick([0, 2, 6]),
  };
  const counts = countMessages(cluster);
  const faults = faultsOf(cluster, random, changesMembership).filter(() => random.next() < 0.7);
  const faultRate = faults.length === 0 ? 0 : random.pick([0.01, 0.03, 0.1]);
  const restartRate = random.pick([0.01, 0.1, 1]);
  const proposalRate = random.pick([0.02, 0.2]);

  for (let step = 0; step < FAULTY_TICKS * STEPS_PER_TICK; step++) {
    if (random.next() < faultRate) random.pick(faults)();
    if (random.next() < faultRate / 3) cluster.cutLinks.clear();
    for (const host of cluster.hosts) {
      if (host.node === undefined && random.next() < restartRate) cluster.restart(host);
      if (random.next() < proposalRate) cluster.propose(host);
      if (random.next() < 0.05) cluster.read(host);
    }
    cluster.step();
  }
  expectRecovery(cluster);

  return {
    commands: cluster.history.filter(({ command }) => command !== 0).length,
    reads: cluster.confirmedReads.size,
    terms: cluster.leaders[0]!.node!.status.term,
    snapshotsSent: counts.snapshots,
    jointConfigurations: counts.jointEntries.size,
  };
}

function faultsOf(cluster: Cluster, random: Random, changesMembership: boolean): (() => void)[] {
  const anyHost = () => random.pick(cluster.hosts);
  const leader = () => cluster.leaders[0] ?? anyHost();
  const withRaftLeader = (action: (node: RaftNode) => void) => () => {
    const { node } = leader();
    if (node instanceof RaftNode) action(node);
  };
  const changeMembership = withRaftLeader((node) => {
    const changes = cluster.hosts
      .filter(() => random.next() < 0.4)
      .map(({ id }): MembershipChange => ({ id, to: random.pick(["voter", "learner", "removed"] as const) }));
    node.changeMembership([...changes, { id: anyHost().id, to: "voter" }]);
  });
  return [
    () => cluster.crash(anyHost()),
    () => cluster.crash(leader()),
    () => {
      for (const host of cluster.hosts) if (random.next() < 0.7) cluster.crash(host);
    },
    () => cluster.pause(leader(), random.pick([1, 3, 5]) * ELECTION_TICKS),
    () => cluster.isolate(leader()),
    () => cluster.isolate(...cluster.hosts.filter(() => random.next() < 0.5)),
    () => cluster.cutLinks.add(`${anyHost().id}>${anyHost().id}`),
    withRaftLeader((node) => node.transferLeadership(anyHost().id)),
    ...(changesMembership ? [changeMembership, changeMembership, changeMembership] : []),
  ];
}

function expectRecovery(cluster: Cluster): void {
  cluster.conditions = CALM;
  cluster.cutLinks.clear();
  for (const host of cluster.hosts) {
    if (host.node === undefined) cluster.restart(host);
    cluster.pause(host, 0);
  }
  const earlier = cluster.history.length;
  const commands = new Set<number | undefined>();
  const reads: string[] = [];
  const hasRecovered = (leader: Host) => {
    const index = cluster.history.findIndex(({ command }, at) => at >= earlier && commands.has(command));
    const members = allMembers(leader.node!.status.membership);
    const isApplied =
      index > 0 && cluster.hosts.every((host) => !members.includes(host.id) || host.appliedIndex >= index);
    return isApplied && reads.some((id) => cluster.confirmedReads.has(id));
  };
  for (let timeouts = 0; timeouts < RECOVERY_TIMEOUTS; timeouts++) {
    const [leader] = cluster.leaders;
    if (leader !== undefined) {
      if (hasRecovered(leader)) return;
      commands.add(cluster.propose(leader));
      reads.push(cluster.read(leader));
    }
    cluster.run(ELECTION_TICKS);
  }
  const describe = ({ id, node, appliedIndex }: Host) => `${id} is ${node!.status.role} at index ${appliedIndex}`;
  check(false, "progress after healing", () => cluster.hosts.map(describe).join(", "));
}

function countMessages(cluster: Cluster) {
  const counts = { snapshots: 0, jointEntries: new Set<object>() };
  cluster.onSend = (message) => {
    const { snapshot, entries = [] } = message as {
      snapshot?: object;
      entries?: { membership?: { outgoing: string[] } }[];
    };
    if (snapshot !== undefined) counts.snapshots++;
    for (const entry of entries) if (entry.membership?.outgoing.length) counts.jointEntries.add(entry);
  };
  return counts;
}
