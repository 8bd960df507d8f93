/** The public API of `volley/consensus`. */

export type {
  ConfirmedRead,
  ConsensusNode,
  Entry,
  NodeOptions,
  NodeStatus,
  Ready,
  Role,
  Snapshot,
  Stored,
  Tuning,
} from "./core/consensus-node.js";
export { type Membership, type MembershipChange, membershipOf } from "./core/membership.js";
export { Acceptor, type AcceptorState, type AcceptReply, type PrepareReply } from "./core/paxos/acceptor.js";
export { Learner } from "./core/paxos/learner.js";
export type { PaxosMessage, PaxosRecord } from "./core/paxos/messages.js";
export { MultiPaxosNode } from "./core/paxos/multi-paxos-node.js";
export type { Proposal, ProposalId } from "./core/paxos/proposal.js";
export { Proposer } from "./core/paxos/proposer.js";
export type { RaftMessage, RaftRecord, RaftSnapshot } from "./core/raft/messages.js";
export { RaftNode } from "./core/raft/raft-node.js";
export type { ReadOptions, ReplicaOptions, RequestOptions } from "./replica/options.js";
export { type Replica, type ReplicaStatus, startReplica } from "./replica/replica.js";
export type { StateMachine } from "./replica/state-machine.js";
export type { ReplicaTls } from "./replica/transport/security.js";
export type { ReplicaEvent } from "./replica/watchers.js";
