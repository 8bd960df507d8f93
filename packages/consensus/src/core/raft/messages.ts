/** Raft's messages and durable records. Names follow figure 3.1 of Ongaro's dissertation. */

import type { Addressed, Entry, Snapshot } from "../consensus-node.js";
import type { Membership, NodeId } from "../membership.js";

/** A command, a membership, or a no-op if it has neither. */
export interface RaftEntry extends Entry {
  readonly term: number;
  readonly membership?: Membership | undefined;
}

/** A snapshot with the term and membership at its last entry. @experimental */
export interface RaftSnapshot extends Snapshot {
  /** The term of the entry at `index`. */
  readonly term: number;
  /** The membership in effect at `index`. */
  readonly membership: Membership;
}

/** A change to stable storage. An entry replaces any stored entries at or after its index. @experimental */
export type RaftRecord =
  | { readonly type: "term"; readonly term: number; readonly votedFor: NodeId | undefined }
  | { readonly type: "entry"; readonly entry: RaftEntry }
  | { readonly type: "commit"; readonly index: number };

interface LogPosition {
  readonly lastLogIndex: number;
  readonly lastLogTerm: number;
}

/** Asks whether the recipient would vote for the sender in the term after the sender's current one (§9.6). */
export interface PreVote extends LogPosition {
  readonly type: "preVote";
}

export interface PreVoteReply {
  readonly type: "preVoteReply";
  readonly granted: boolean;
}

export interface RequestVote extends LogPosition {
  readonly type: "requestVote";
  /** The leader asked for this election, so voters must not ignore it for the leader's sake (§4.2.3). */
  readonly isTransfer: boolean;
}

export interface VoteReply {
  readonly type: "voteReply";
  readonly granted: boolean;
}

/** Without entries, this is a heartbeat, which also probes whether the logs match at `prevLogIndex`. */
export interface AppendEntries {
  readonly type: "appendEntries";
  readonly round: number;
  readonly prevLogIndex: number;
  readonly prevLogTerm: number;
  readonly entries: readonly RaftEntry[];
  readonly leaderCommit: number;
}

export interface InstallSnapshot {
  readonly type: "installSnapshot";
  readonly round: number;
  readonly snapshot: RaftSnapshot;
}

/** The sender's log is durable and equal to the leader's through `matchIndex`. */
export interface AppendAccepted {
  readonly type: "appendAccepted";
  readonly round: number;
  readonly matchIndex: number;
}

/** The consistency check failed at `prevLogIndex`. The leader should try again with entries from `retryIndex` on. */
export interface AppendRejected {
  readonly type: "appendRejected";
  readonly round: number;
  readonly prevLogIndex: number;
  readonly retryIndex: number;
}

/** Tells the target of a leadership transfer to start an election immediately (§3.10). */
export interface TimeoutNow {
  readonly type: "timeoutNow";
}

/** The reply to a request from an earlier term. Its only purpose is to carry the sender's term. */
export interface StaleTerm {
  readonly type: "staleTerm";
}

export type RaftBody =
  | PreVote
  | PreVoteReply
  | RequestVote
  | VoteReply
  | AppendEntries
  | InstallSnapshot
  | AppendAccepted
  | AppendRejected
  | TimeoutNow
  | StaleTerm;

/** A message between Raft nodes. `term` is always the sender's current term. @experimental */
export type RaftMessage = RaftBody & Addressed & { readonly term: number };
