/** The messages and durable records of Multi-Paxos. Each log index, or slot, is one instance of single-decree Paxos. */

import type { Addressed, Entry, Snapshot } from "../consensus-node.js";
import type { ProposalId } from "./proposal.js";

/** An entry with the id under which an acceptor accepted it. An entry without data is a no-op. */
export interface AcceptedEntry extends Entry {
  readonly id: ProposalId;
}

/** A change to stable storage. "chosen" means that the entries accepted for all slots up to `index` are chosen. @experimental */
export type PaxosRecord =
  | { readonly type: "promise"; readonly id: ProposalId }
  | { readonly type: "accept"; readonly entry: AcceptedEntry }
  | { readonly type: "chosen"; readonly index: number };

/** Asks whether the recipient has lost its leader too. Like Raft's pre-vote, it protects a working leader. */
export interface Canvass {
  readonly type: "canvass";
  readonly chosenIndex: number;
}

/** A positive reply to `Canvass`, with the round that the candidate has to exceed. */
export interface Support {
  readonly type: "support";
  readonly promisedRound: number;
}

/** Phase 1a, for all slots after `chosenIndex` at once. */
export interface Prepare {
  readonly type: "prepare";
  readonly id: ProposalId;
  readonly chosenIndex: number;
}

/** Phase 1b, with every entry that the sender has accepted in those slots. */
export interface Promised {
  readonly type: "promised";
  readonly id: ProposalId;
  readonly accepted: readonly AcceptedEntry[];
}

/** Phase 2a, or a heartbeat if it has no entries. It also announces that all slots up to `chosenIndex` are chosen. */
export interface Accept {
  readonly type: "accept";
  readonly id: ProposalId;
  /** The heartbeat round, which is unrelated to the round in `id`. */
  readonly heartbeat: number;
  readonly entries: readonly Entry[];
  readonly chosenIndex: number;
  /** Sent to a node that lacks slots that the leader has compacted. */
  readonly snapshot?: Snapshot | undefined;
}

/** Phase 2b. */
export interface Accepted {
  readonly type: "accepted";
  readonly id: ProposalId;
  readonly heartbeat: number;
  readonly indexes: readonly number[];
  /** The first slot that the leader announced as chosen and whose value the sender does not know. */
  readonly missingIndex: number | undefined;
}

/** The reply to a request whose id is below the sender's promise. */
export interface Rejected {
  readonly type: "rejected";
  readonly promised: ProposalId;
}

export type PaxosBody = Canvass | Support | Prepare | Promised | Accept | Accepted | Rejected;

/** A message between Multi-Paxos nodes. @experimental */
export type PaxosMessage = PaxosBody & Addressed;
