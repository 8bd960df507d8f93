/**
 * The interface that Raft and Multi-Paxos share. A node is a pure state machine: it has no clock, disk or network, so
 * the same code runs in a replica and in the simulator.
 */

import type { Membership, NodeId } from "./membership.js";

/** One position in the replicated log. Indexes start at 1. @experimental */
export interface Entry {
  /** The position in the log. */
  readonly index: number;
  /** The proposed command. Absent in the protocol's own entries, such as no-ops. */
  readonly data?: Uint8Array | undefined;
}

/** The serialized state machine after applying all entries up to and including `index`. @experimental */
export interface Snapshot {
  /** The last entry that the snapshot includes. */
  readonly index: number;
  /** Opaque to the protocols. */
  readonly data: Uint8Array;
}

/** The sender and recipient of a message. */
export interface Addressed {
  readonly from: NodeId;
  readonly to: NodeId;
}

/** A read is linearizable if it runs after the state machine has applied `index`. @experimental */
export interface ConfirmedRead {
  /** The argument of `requestRead`. */
  readonly id: string;
  /** The leader's commit index. */
  readonly index: number;
}

/** The contents of a node's stable storage: its latest snapshot, and the records stored with and after it. @experimental */
export interface Stored<LogRecord, Snap> {
  /** The last `Ready.snapshot`, if there has been one. */
  readonly snapshot: Snap | undefined;
  /** All `Ready.records` from that batch on, in order. */
  readonly records: readonly LogRecord[];
}

/** A batch of work for the host, which must persist first, then send, then apply, and finally call `advance()`. @experimental */
export interface Ready<Message, LogRecord, Snap> {
  /**
   * If present, this snapshot and `records` must atomically replace everything in stable storage. If the snapshot is
   * ahead of the state machine, the state machine must be restored from it before `committed` is applied.
   */
  readonly snapshot: Snap | undefined;
  /** Records to append to stable storage. They must be synced before any of `messages` is sent. */
  readonly records: readonly LogRecord[];
  /** Messages for other nodes. The network may lose, duplicate and reorder them. */
  readonly messages: readonly Message[];
  /** Entries to apply, in order. */
  readonly committed: readonly Entry[];
  /** Reads whose leadership check has succeeded. */
  readonly reads: readonly ConfirmedRead[];
}

/** A node that does not vote is a learner. */
export type Role = "leader" | "follower" | "candidate" | "learner";

/** A node's current view of the cluster. */
export interface NodeStatus {
  /** The node's own role. */
  readonly role: Role;
  /** The leader, if one is known. */
  readonly leader: NodeId | undefined;
  /** Raft's term, or the round of the highest Paxos proposal id that the node has promised. */
  readonly term: number;
  /** The last index that the node knows to be committed. */
  readonly commitIndex: number;
  /** The membership in effect, which may not be committed yet. */
  readonly membership: Membership;
}

/** Timing and batching limits. Time is measured in calls of `tick()`. */
export interface Tuning {
  /** A follower starts an election after a random timeout between this and twice this. Default: 10. */
  readonly electionTicks: number;
  /** The interval between a leader's heartbeats. Default: 2. */
  readonly heartbeatTicks: number;
  /** The maximum number of entries in a message. Default: 1,024. */
  readonly maxBatchEntries: number;
  /** The maximum size of the commands in a message. A larger command is sent alone. Default: 1 MiB. */
  readonly maxBatchBytes: number;
  /** Raft only: the maximum number of unacknowledged batches per follower. Default: 8. */
  readonly maxInflightBatches: number;
}

export const DEFAULT_TUNING: Tuning = {
  electionTicks: 10,
  heartbeatTicks: 2,
  maxBatchEntries: 1024,
  maxBatchBytes: 1 << 20,
  maxInflightBatches: 8,
};

/** The arguments of `RaftNode` and `MultiPaxosNode`. @experimental */
export interface NodeOptions<LogRecord, Snap> {
  /** The node's own id. */
  readonly id: NodeId;
  /** The cluster's first membership. In Raft, the log overrides it, and a node that joins later passes no voters. */
  readonly membership: Membership;
  /** Returns a number in [0, 1). Used only for election timeouts. */
  readonly random: () => number;
  /** The stable storage of a node that restarts. The host restores its state machine from the snapshot. */
  readonly stored?: Stored<LogRecord, Snap> | undefined;
  /** Overrides for the default timing and batching limits. */
  readonly tuning?: Partial<Tuning> | undefined;
}

/** One participant in a consensus protocol. @experimental */
export interface ConsensusNode<Message extends Addressed = Addressed, LogRecord = unknown, Snap = Snapshot> {
  /** The node's current view of the cluster. */
  readonly status: NodeStatus;
  /** Advances the node's clock by one tick. */
  tick(): void;
  /** Handles a message from another node. */
  step(message: Message): void;
  /** Appends a command. Returns false unless this node is an active leader. A leader change can lose the command. */
  propose(data: Uint8Array): boolean;
  /** Starts a linearizable read. Returns false unless this node is the leader. A leader change can lose the read. */
  requestRead(id: string): boolean;
  /** Replaces the entries up to `index`, which the host has applied, with the serialized state machine. */
  compact(index: number, data: Uint8Array): void;
  /**
   * Returns the pending work, if any. It must not be called again before `advance()`. The other methods may be, and
   * their output accumulates in the next batch, which is what provides group commit.
   */
  ready(): Ready<Message, LogRecord, Snap> | undefined;
  /** Reports that the batch returned by `ready()` has been handled. */
  advance(): void;
}
