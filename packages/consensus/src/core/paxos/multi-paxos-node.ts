import { volleyError } from "../../errors.js";
import {
  type ConsensusNode,
  DEFAULT_TUNING,
  type NodeOptions,
  type NodeStatus,
  type Ready,
  type Snapshot,
  type Tuning,
} from "../consensus-node.js";
import { ElectionTimer } from "../election-timer.js";
import type { Membership, NodeId } from "../membership.js";
import { hasQuorum } from "../quorum.js";
import { ReadyBuffer } from "../ready-buffer.js";
import type {
  Accept,
  Accepted,
  AcceptedEntry,
  Canvass,
  PaxosBody,
  PaxosMessage,
  PaxosRecord,
  Prepare,
  Promised,
  Rejected,
  Support,
} from "./messages.js";
import { PaxosLeader, type Promises } from "./paxos-leader.js";
import { PaxosLog } from "./paxos-log.js";
import { compareIds, type ProposalId } from "./proposal.js";

/** While preparing or leading, the node's proposal id is the one that it has promised. */
type State =
  | { readonly name: "follower"; readonly leader: NodeId | undefined }
  | { readonly name: "canvassing"; readonly promisedRounds: Map<NodeId, number> }
  | { readonly name: "preparing"; readonly promises: Map<NodeId, ReadonlyMap<number, AcceptedEntry>> }
  | { readonly name: "leader"; readonly duties: PaxosLeader };

/**
 * One Multi-Paxos server as a pure state machine, following section 3 of Lamport's "Paxos Made Simple", with the
 * catch-up and snapshots of "Paxos Made Live" (Chandra, Griesemer and Redstone). This class implements phase 1 and the
 * acceptor, which follows the rules of `Acceptor` with one promise for all slots; `PaxosLeader` drives phase 2.
 * Membership is fixed. Most programs should use `startReplica`, which adds storage and networking.
 *
 * @experimental
 * @example
 * const node = new MultiPaxosNode({ id: "a", membership: membershipOf(["a"]), random: Math.random });
 * for (let ready = node.ready(); ready !== undefined; ready = node.ready()) {
 *   // Persist ready.records, send ready.messages and apply ready.committed here.
 *   node.advance();
 * }
 * node.status.role; // "leader"
 */
export class MultiPaxosNode implements ConsensusNode<PaxosMessage, PaxosRecord, Snapshot> {
  readonly #id: NodeId;
  readonly #membership: Membership;
  readonly #tuning: Tuning;
  readonly #timer: ElectionTimer;
  readonly #log = new PaxosLog();
  readonly #output = new ReadyBuffer<PaxosMessage, PaxosRecord, Snapshot>();
  /** Starts below every real id, whose rounds start at 1. */
  #promised: ProposalId = { round: 0, proposerId: "" };
  #state: State = { name: "follower", leader: undefined };
  /** The last chosen slot that has been handed to the host. */
  #deliveredIndex: number;
  #storedChosenIndex: number;

  /** Throws INVALID_ARGUMENT unless the node is one of the voters. */
  constructor({ id, membership, random, stored, tuning }: NodeOptions<PaxosRecord, Snapshot>) {
    if (!membership.voters.includes(id)) throw volleyError("INVALID_ARGUMENT", `"${id}" is not one of the voters`);
    this.#id = id;
    this.#membership = membership;
    this.#tuning = { ...DEFAULT_TUNING, ...tuning };
    this.#timer = new ElectionTimer(this.#tuning.electionTicks, random);
    if (stored?.snapshot !== undefined) this.#log.restore(stored.snapshot);
    for (const record of stored?.records ?? []) this.#replay(record);
    this.#deliveredIndex = this.#log.snapshotIndex;
    this.#storedChosenIndex = this.#log.chosenIndex;
    // A sole member has no leader to wait for.
    if (membership.voters.length === 1) this.#startCanvass();
  }

  get status(): NodeStatus {
    const { name } = this.#state;
    return {
      role: name === "leader" || name === "follower" ? name : "candidate",
      leader: this.#leaderId,
      term: this.#promised.round,
      commitIndex: this.#log.chosenIndex,
      membership: this.#membership,
    };
  }

  tick(): void {
    this.#storeChosenIndex();
    if (this.#leader !== undefined) {
      this.#leader.tick();
      if (this.#leader.mustStepDown) this.#becomeFollower(undefined);
    } else if (this.#timer.tick()) {
      this.#startCanvass();
    }
  }

  step(message: PaxosMessage): void {
    const { from } = message;
    if (!this.#membership.voters.includes(from)) return;
    switch (message.type) {
      case "canvass":
        return this.#handleCanvass(from, message);
      case "support":
        return this.#handleSupport(from, message);
      case "prepare":
        return this.#handlePrepare(from, message);
      case "promised":
        return this.#handlePromised(from, message);
      case "accept":
        return this.#handleAccept(from, message);
      case "accepted":
        return this.#handleAccepted(from, message);
      case "rejected":
        return this.#handleRejected(message);
      default:
        message satisfies never;
    }
  }

  propose(data: Uint8Array): boolean {
    this.#leader?.propose(data);
    return this.#leader !== undefined;
  }

  requestRead(id: string): boolean {
    this.#leader?.requestRead(id);
    return this.#leader !== undefined;
  }

  compact(index: number, data: Uint8Array): void {
    // A newer snapshot may have arrived from the leader while the host was applying entries.
    if (index <= this.#log.snapshotIndex) return;
    this.#log.compact({ index, data });
    this.#checkpoint();
  }

  ready(): Ready<PaxosMessage, PaxosRecord, Snapshot> | undefined {
    this.#leader?.flush();
    if (this.#output.hasRecords) this.#storeChosenIndex();
    const ready = this.#output.take(this.#log.chosenFrom(this.#deliveredIndex + 1));
    this.#deliveredIndex = this.#log.chosenIndex;
    return ready;
  }

  advance(): void {
    for (const message of this.#output.advance()) this.step(message);
  }

  // Leader election. Safety does not depend on it, but competing proposers could prevent progress (section 2.4).

  get #leader(): PaxosLeader | undefined {
    return this.#state.name === "leader" ? this.#state.duties : undefined;
  }

  get #leaderId(): NodeId | undefined {
    if (this.#state.name === "leader") return this.#id;
    return this.#state.name === "follower" ? this.#state.leader : undefined;
  }

  #becomeFollower(leader: NodeId | undefined): void {
    this.#state = { name: "follower", leader };
    this.#timer.reset();
  }

  #startCanvass(): void {
    this.#state = { name: "canvassing", promisedRounds: new Map() };
    this.#timer.reset();
    for (const to of this.#membership.voters) this.#send(to, { type: "canvass", chosenIndex: this.#log.chosenIndex });
  }

  #handleCanvass(from: NodeId, { chosenIndex }: Canvass): void {
    const hasLiveLeader = this.#leaderId === this.#id || (this.#leaderId !== undefined && this.#timer.isFresh);
    if (hasLiveLeader || chosenIndex < this.#log.chosenIndex) return;
    this.#send(from, { type: "support", promisedRound: this.#promised.round });
  }

  #handleSupport(from: NodeId, { promisedRound }: Support): void {
    if (this.#state.name !== "canvassing") return;
    const rounds = this.#state.promisedRounds.set(from, promisedRound);
    if (hasQuorum(this.#membership, (id) => rounds.has(id))) {
      this.#startPrepare(Math.max(this.#promised.round, ...rounds.values()) + 1);
    }
  }

  // The proposer

  #startPrepare(round: number): void {
    const id = { round, proposerId: this.#id };
    // Its own promise is durable before the requests leave, so the node cannot reuse this id after a crash.
    this.#promise(id);
    this.#state = { name: "preparing", promises: new Map() };
    for (const to of this.#membership.voters) {
      this.#send(to, { type: "prepare", id, chosenIndex: this.#log.chosenIndex });
    }
  }

  #handlePromised(from: NodeId, { id, accepted }: Promised): void {
    if (this.#state.name !== "preparing" || compareIds(id, this.#promised) !== 0) return;
    const promises = this.#state.promises.set(from, new Map(accepted.map((entry) => [entry.index, entry])));
    if (hasQuorum(this.#membership, (voter) => promises.has(voter))) this.#becomeLeader(promises);
  }

  #becomeLeader(promises: Promises): void {
    const duties = new PaxosLeader(
      {
        id: this.#promised,
        membership: this.#membership,
        log: this.#log,
        tuning: this.#tuning,
        accept: (entry) => this.#accept(entry),
        send: (to, body) => this.#send(to, body),
        confirmRead: (id) => this.#output.confirmRead({ id, index: this.#log.chosenIndex }),
      },
      promises,
    );
    this.#state = { name: "leader", duties };
  }

  #handleAccepted(from: NodeId, reply: Accepted): void {
    if (compareIds(reply.id, this.#promised) === 0) this.#leader?.handleAccepted(from, reply);
  }

  #handleRejected({ promised }: Rejected): void {
    this.#promise(promised);
  }

  // The acceptor

  #handlePrepare(from: NodeId, { id, chosenIndex }: Prepare): void {
    if (this.#rejects(from, id)) return;
    // A promise must report every slot that the candidate asks about, but chosen slots may have been compacted. An
    // acceptor may always ignore a request, and the most advanced node of any majority still gets its promises.
    if (chosenIndex < this.#log.chosenIndex) return;
    this.#promise(id);
    this.#send(from, {
      type: "promised",
      id,
      accepted: this.#log.undecided.filter(({ index }) => index > chosenIndex),
    });
  }

  #handleAccept(from: NodeId, { id, heartbeat, entries, chosenIndex, snapshot }: Accept): void {
    if (this.#rejects(from, id)) return;
    this.#promise(id);
    this.#becomeFollower(from);
    if (snapshot !== undefined && snapshot.index > this.#log.chosenIndex) {
      this.#log.restore(snapshot);
      this.#deliveredIndex = snapshot.index;
      this.#checkpoint();
    }
    for (const { index, data } of entries) this.#accept({ index, data, id });
    this.#log.learn(chosenIndex, id);
    const missingIndex = this.#log.chosenIndex < chosenIndex ? this.#log.chosenIndex + 1 : undefined;
    this.#send(from, { type: "accepted", id, heartbeat, indexes: entries.map(({ index }) => index), missingIndex });
  }

  /** Keeps the promise: answers a request with a lower id with a rejection, and returns whether it did. */
  #rejects(from: NodeId, id: ProposalId): boolean {
    if (compareIds(id, this.#promised) >= 0) return false;
    this.#send(from, { type: "rejected", promised: this.#promised });
    return true;
  }

  // Stable storage and output

  /** Raises the promise, which ends any attempt or leadership under a lower id. */
  #promise(id: ProposalId): void {
    if (compareIds(id, this.#promised) <= 0) return;
    this.#promised = id;
    this.#output.store({ type: "promise", id });
    this.#becomeFollower(undefined);
  }

  #accept(entry: AcceptedEntry): void {
    if (this.#log.accept(entry)) this.#output.store({ type: "accept", entry });
  }

  /**
   * Safety does not depend on a durable chosen index; it only lets a restarted node apply its log before it hears from
   * a leader. It is therefore stored along with other records, or else at the next tick.
   */
  #storeChosenIndex(): void {
    if (this.#storedChosenIndex === this.#log.chosenIndex) return;
    this.#storedChosenIndex = this.#log.chosenIndex;
    this.#output.store({ type: "chosen", index: this.#log.chosenIndex });
  }

  #checkpoint(): void {
    const entries = [...this.#log.chosenFrom(this.#log.snapshotIndex + 1), ...this.#log.undecided];
    this.#output.checkpoint(this.#log.snapshot!, [
      { type: "promise", id: this.#promised },
      ...entries.map((entry) => ({ type: "accept", entry }) as const),
      { type: "chosen", index: this.#log.chosenIndex },
    ]);
  }

  #replay(record: PaxosRecord): void {
    if (record.type === "promise") this.#promised = record.id;
    else if (record.type === "accept") this.#log.accept(record.entry);
    else this.#log.markChosen(record.index);
  }

  #send(to: NodeId, body: PaxosBody): void {
    this.#output.send({ from: this.#id, to, ...body });
  }
}
