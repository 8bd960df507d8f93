import type { Entry, Snapshot, Tuning } from "../consensus-node.js";
import { firstBatch } from "../entry-log.js";
import { Heartbeats } from "../heartbeats.js";
import type { Membership, NodeId } from "../membership.js";
import { Learner } from "./learner.js";
import type { Accepted, AcceptedEntry, PaxosBody } from "./messages.js";
import type { PaxosLog } from "./paxos-log.js";
import type { ProposalId } from "./proposal.js";
import { Proposer } from "./proposer.js";

/** The parts of a node that its leader state uses. */
export interface LeaderContext {
  /** The id that a majority has promised. */
  readonly id: ProposalId;
  readonly membership: Membership;
  readonly log: PaxosLog;
  readonly tuning: Tuning;
  /** Accepts an entry on this node and puts it in stable storage. */
  accept(entry: AcceptedEntry): void;
  send(to: NodeId, body: PaxosBody): void;
  confirmRead(id: string): void;
}

/** The entries that each member of a majority reported in phase 1, by slot. */
export type Promises = ReadonlyMap<NodeId, ReadonlyMap<number, AcceptedEntry>>;

/** A slot in phase 2. */
interface OpenSlot {
  readonly entry: Entry;
  readonly learner: Learner<Entry>;
  readonly acceptedBy: Set<NodeId>;
  /** The heartbeat round in which the entry was proposed. */
  readonly heartbeat: number;
}

/**
 * The distinguished proposer and learner of "Paxos Made Simple", section 3. Phase 1 has succeeded for all future
 * slots, so each command needs only phase 2.
 */
export class PaxosLeader {
  readonly #node: LeaderContext;
  readonly #self: NodeId;
  readonly #peers: readonly NodeId[];
  readonly #heartbeats: Heartbeats;
  /** The slots after the chosen prefix, in order. */
  readonly #open = new Map<number, OpenSlot>();
  /** The heartbeat round in which each peer was last sent entries that it had missed. */
  readonly #repairedIn = new Map<NodeId, number>();
  /** The last slot in which an earlier leader can have had a value chosen. */
  readonly #lastInheritedIndex: number;
  #nextIndex: number;
  #unsent: Entry[] = [];
  #announcedIndex = 0;

  constructor(node: LeaderContext, promises: Promises) {
    this.#node = node;
    this.#self = node.id.proposerId;
    this.#peers = node.membership.voters.filter((id) => id !== this.#self);
    this.#heartbeats = new Heartbeats(this.#self, node.tuning);
    this.#nextIndex = node.log.chosenIndex + 1;
    let last = node.log.chosenIndex;
    for (const accepted of promises.values()) {
      for (const index of accepted.keys()) last = Math.max(last, index);
    }
    this.#lastInheritedIndex = last;
    while (this.#nextIndex <= last) this.propose(this.#inheritedValue(this.#nextIndex, promises));
  }

  get mustStepDown(): boolean {
    return this.#heartbeats.hasLostQuorum(this.#node.membership);
  }

  tick(): void {
    this.#heartbeats.tick();
  }

  /** Starts phase 2 in the next free slot. */
  propose(data: Uint8Array | undefined): void {
    const entry = { index: this.#nextIndex++, data };
    const learner = new Learner<Entry>(this.#node.membership.voters.length);
    this.#open.set(entry.index, { entry, learner, acceptedBy: new Set(), heartbeat: this.#heartbeats.round });
    this.#node.accept({ ...entry, id: this.#node.id });
    this.#unsent.push(entry);
  }

  requestRead(id: string): void {
    this.#heartbeats.addRead(id);
  }

  handleAccepted(from: NodeId, reply: Accepted): void {
    const { id, log } = this.#node;
    this.#heartbeats.acknowledge(from, reply.heartbeat);
    for (const index of reply.indexes) {
      const slot = this.#open.get(index);
      slot?.acceptedBy.add(from);
      slot?.learner.receive({ acceptorId: from, proposal: { id, value: slot.entry } });
    }
    // Slots can be chosen in any order, but are applied in index order.
    while (this.#open.get(log.chosenIndex + 1)?.learner.chosen !== undefined) {
      log.markChosen(log.chosenIndex + 1);
      this.#open.delete(log.chosenIndex);
    }
    if (from !== this.#self) this.#repair(from, reply);
  }

  /** Sends everything that is due. It runs once per `ready()`, so proposals made in between share their messages. */
  flush(): void {
    const { id, log, membership, tuning } = this.#node;
    const isNewRound = this.#heartbeats.startRound();
    if (this.#unsent.length > 0) {
      const indexes = this.#unsent.map((entry) => entry.index);
      this.#node.send(this.#self, { type: "accepted", id, heartbeat: 0, indexes, missingIndex: undefined });
    }
    if (this.#unsent.length > 0 || isNewRound || this.#announcedIndex < log.chosenIndex) {
      do {
        const entries = this.#unsent.splice(0, firstBatch(this.#unsent, tuning).length);
        for (const peer of this.#peers) this.#sendAccept(peer, entries);
      } while (this.#unsent.length > 0);
      this.#announcedIndex = log.chosenIndex;
    }
    // Until the inherited slots are decided, the chosen prefix may lack commands that clients have seen complete.
    if (log.chosenIndex < this.#lastInheritedIndex) return;
    for (const read of this.#heartbeats.takeConfirmedReads(membership)) this.#node.confirmRead(read);
  }

  /** Runs the single-decree proposer for one slot. Its own value is a no-op, which is how gaps are filled. */
  #inheritedValue(index: number, promises: Promises): Uint8Array | undefined {
    const proposer = new Proposer<Uint8Array | undefined>(this.#self, this.#node.membership.voters.length, undefined);
    const id = proposer.prepare(this.#node.id.round);
    const proposals = [...promises].map(([acceptorId, entries]) => {
      const entry = entries.get(index);
      return proposer.receive({ acceptorId, id, accepted: entry && { id: entry.id, value: entry.data } });
    });
    return proposals.find((proposal) => proposal !== undefined)!.value;
  }

  /**
   * Resends one batch that a peer has missed. The next batch waits for a reply to a later heartbeat, which limits the
   * traffic to a slow peer and sends none to a peer that is down.
   */
  #repair(peer: NodeId, { heartbeat, missingIndex }: Accepted): void {
    if (heartbeat <= (this.#repairedIn.get(peer) ?? 0)) return;
    const { log, tuning } = this.#node;
    const entries =
      missingIndex === undefined
        ? firstBatch(this.#overdueEntries(peer, heartbeat), tuning)
        : log.chosenBatch(missingIndex, tuning);
    if (entries?.length === 0) return;
    if (entries === undefined) this.#sendAccept(peer, [], log.snapshot);
    else this.#sendAccept(peer, entries);
    this.#repairedIn.set(peer, this.#heartbeats.round);
    this.#heartbeats.requestRound();
  }

  /** The open entries that a peer has not accepted, although it has answered a heartbeat that was sent after them. */
  *#overdueEntries(peer: NodeId, answeredHeartbeat: number): Iterable<Entry> {
    for (const { entry, acceptedBy, heartbeat } of this.#open.values()) {
      // An entry proposed during one round can leave with the first messages of the next.
      if (heartbeat + 1 >= answeredHeartbeat) return;
      if (!acceptedBy.has(peer)) yield entry;
    }
  }

  #sendAccept(to: NodeId, entries: readonly Entry[], snapshot?: Snapshot): void {
    const { id, log } = this.#node;
    const heartbeat = this.#heartbeats.round;
    this.#node.send(to, { type: "accept", id, heartbeat, entries, chosenIndex: log.chosenIndex, snapshot });
  }
}
