/**
 * The safety properties that the simulator checks after every step. They look only at what a node stores, sends and
 * applies, and share no logic with the protocols.
 */

import type { Addressed, Entry, NodeStatus, Snapshot, Stored } from "@volley/consensus/core/consensus-node.js";
import type { PaxosRecord } from "@volley/consensus/core/paxos/messages.js";
import type { RaftEntry, RaftMessage, RaftRecord, RaftSnapshot } from "@volley/consensus/core/raft/messages.js";

export function check(condition: boolean, property: string, detail: () => string): void {
  if (!condition) throw new Error(`${property}: ${detail()}`);
}

/** Commands and snapshots are single numbers. */
export function toBytes(value: number): Uint8Array {
  return new Uint8Array(Int32Array.of(value).buffer);
}

/** Returns 0 for a no-op. */
export function toNumber(data: Uint8Array | undefined): number {
  return data === undefined ? 0 : new Int32Array(data.buffer)[0]!;
}

/** The properties that are specific to one protocol. */
export interface ProtocolInvariants {
  /** A write has become durable. `write.snapshot` is set if it replaced the node's storage. */
  stored(id: string, write: Stored<unknown, Snapshot>): void;
  /** A batch has been synced and its messages are leaving. `status` is from when the batch was taken. */
  released(id: string, status: NodeStatus, messages: readonly Addressed[]): void;
  /** An entry is being applied for the first time on any node. */
  committed(id: string, status: NodeStatus, entry: Entry): void;
}

/** The properties of figure 3.2 in Ongaro's dissertation, apart from state machine safety. */
export class RaftInvariants implements ProtocolInvariants {
  readonly #leaderByTerm = new Map<number, string>();
  readonly #candidateByVote = new Map<string, string>();
  readonly #contentByPosition = new Map<string, string>();
  /** The terms of each node's durable entries by index. Indexes covered by a snapshot, except its last, are holes. */
  readonly #logs = new Map<string, { terms: number[]; snapshotIndex: number }>();
  readonly #committed: { index: number; term: number; inTerm: number }[] = [];
  #hasChangedMembership = false;

  stored(id: string, write: Stored<unknown, Snapshot>): void {
    const { snapshot, records } = write as Stored<RaftRecord, RaftSnapshot>;
    const log = this.#logOf(id);
    if (snapshot !== undefined) {
      log.terms = [];
      log.terms[snapshot.index] = snapshot.term;
      log.snapshotIndex = snapshot.index;
    }
    for (const record of records) {
      if (record.type !== "entry") continue;
      const { index, term, data, membership } = record.entry;
      log.terms.length = index;
      log.terms.push(term);
      this.#hasChangedMembership ||= index > 1 && membership !== undefined;
      // By induction, logs that agree on each entry's content and its predecessor's term agree on the whole prefix.
      const content = `${toNumber(data)} ${membership?.voters} after term ${log.terms[index - 1]}`;
      expectUnique(this.#contentByPosition, `entry ${index} of term ${term}`, content, "log matching");
    }
  }

  released(id: string, status: NodeStatus, messages: readonly Addressed[]): void {
    for (const message of messages as RaftMessage[]) {
      if (message.type !== "voteReply" || !message.granted) continue;
      expectUnique(this.#candidateByVote, `the vote of ${id} in term ${message.term}`, message.to, "one vote per term");
    }
    if (status.role !== "leader") return;
    const isNew = !this.#leaderByTerm.has(status.term);
    expectUnique(this.#leaderByTerm, status.term, id, "one leader per term");
    if (!isNew) return;
    for (const { index, term, inTerm } of this.#committed) {
      const isComplete = inTerm >= status.term || this.#holds(id, index, term);
      check(isComplete, "leader completeness", () => `${id} leads term ${status.term} without entry ${index}`);
    }
  }

  committed(id: string, status: NodeStatus, entry: Entry): void {
    const { index, term } = entry as RaftEntry;
    this.#committed.push({ index, term, inTerm: status.term });
    // Waiting until a node without the entry actually wins would miss most violations, so check that none could.
    // That needs a single set of voters.
    if (this.#hasChangedMembership) return;
    const { voters } = status.membership;
    for (const candidate of voters.filter((voter) => !this.#holds(voter, index, term))) {
      const isElectable = 2 * voters.filter((voter) => this.#couldVoteFor(voter, candidate)).length > voters.length;
      check(!isElectable, "leader completeness", () => `${id} commits entry ${index}, but ${candidate} is electable`);
    }
  }

  #logOf(id: string) {
    if (!this.#logs.has(id)) this.#logs.set(id, { terms: [0], snapshotIndex: 0 });
    return this.#logs.get(id)!;
  }

  #holds(id: string, index: number, term: number): boolean {
    const log = this.#logOf(id);
    return index < log.snapshotIndex || log.terms[index] === term;
  }

  #couldVoteFor(voter: string, candidate: string): boolean {
    const [own, other] = [this.#logOf(voter).terms, this.#logOf(candidate).terms];
    return (other.at(-1)! - own.at(-1)! || other.length - own.length) >= 0;
  }
}

/** Lamport's requirements: only a single value is chosen per slot, and only a chosen value is learned. */
export class PaxosInvariants implements ProtocolInvariants {
  readonly #nodeCount: number;
  readonly #valueByProposal = new Map<string, number>();
  readonly #acceptorsByProposal = new Map<string, Set<string>>();
  readonly #chosenBySlot = new Map<number, number>();

  constructor(nodeCount: number) {
    this.#nodeCount = nodeCount;
  }

  stored(id: string, write: Stored<unknown, Snapshot>): void {
    for (const record of write.records as PaxosRecord[]) {
      if (record.type !== "accept") continue;
      const { index, id: proposalId, data } = record.entry;
      const proposal = `proposal ${proposalId.round}.${proposalId.proposerId} for slot ${index}`;
      expectUnique(this.#valueByProposal, proposal, toNumber(data), "one value per proposal");
      const acceptors = this.#acceptorsByProposal.get(proposal) ?? new Set();
      this.#acceptorsByProposal.set(proposal, acceptors.add(id));
      if (2 * acceptors.size > this.#nodeCount) {
        expectUnique(this.#chosenBySlot, index, toNumber(data), "one chosen value per slot");
      }
    }
  }

  released(): void {
    // Paxos is safe with any number of leaders.
  }

  committed(id: string, _status: NodeStatus, { index, data }: Entry): void {
    const isChosen = this.#chosenBySlot.get(index) === toNumber(data);
    check(isChosen, "only chosen values are learned", () => `${id} applies ${toNumber(data)} in slot ${index}`);
  }
}

function expectUnique<Key, Value>(seen: Map<Key, Value>, key: Key, value: Value, property: string): void {
  const first = seen.get(key) ?? value;
  check(first === value, property, () => `${key} has both ${first} and ${value}`);
  seen.set(key, value);
}
