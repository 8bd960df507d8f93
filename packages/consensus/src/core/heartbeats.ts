import type { Tuning } from "./consensus-node.js";
import type { Membership, NodeId } from "./membership.js";
import { hasQuorum, quorumValue } from "./quorum.js";

/**
 * Tracks whether a leader is still the leader. Heartbeats are sent in numbered rounds; every message from the leader
 * carries the current round and every reply echoes it. Both protocols use this for check-quorum (Ongaro's
 * dissertation, §6.2) and for linearizable reads (§6.4), which therefore do not depend on clocks.
 */
export class Heartbeats {
  readonly #self: NodeId;
  readonly #tuning: Tuning;
  readonly #replies = new Map<NodeId, { round: number; tick: number }>();
  /** The tick at which each peer joined, if it did so during this leadership. */
  readonly #joinedAt = new Map<NodeId, number>();
  #reads: { id: string; round: number }[] = [];
  #ticks = 0;
  #round = 0;
  #isRoundDue = true;

  constructor(self: NodeId, tuning: Tuning) {
    this.#self = self;
    this.#tuning = tuning;
  }

  get round(): number {
    return this.#round;
  }

  tick(): void {
    if (++this.#ticks % this.#tuning.heartbeatTicks === 0) this.requestRound();
  }

  requestRound(): void {
    this.#isRoundDue = true;
  }

  /** Starts a round if one is due. If this returns true, the caller must send a message to every peer. */
  startRound(): boolean {
    if (!this.#isRoundDue) return false;
    this.#isRoundDue = false;
    this.#round++;
    return true;
  }

  /** Gives a new member the full timeout for its first reply. */
  welcome(peer: NodeId): void {
    this.#joinedAt.set(peer, this.#ticks);
  }

  acknowledge(peer: NodeId, round: number): void {
    this.#replies.set(peer, { round: Math.max(round, this.#acknowledgedRound(peer)), tick: this.#ticks });
  }

  /** Whether the node has replied within the minimum election timeout. */
  isResponsive(id: NodeId): boolean {
    const reply = this.#replies.get(id);
    return id === this.#self || (reply !== undefined && this.#ticks - reply.tick < this.#tuning.electionTicks);
  }

  /** Whether a quorum has been silent for the maximum election timeout, in which case the leader must step down. */
  hasLostQuorum(membership: Membership): boolean {
    const since = this.#ticks - 2 * this.#tuning.electionTicks;
    const silentSince = (id: NodeId) => Math.max(this.#replies.get(id)?.tick ?? 0, this.#joinedAt.get(id) ?? 0);
    return !hasQuorum(membership, (id) => id === this.#self || silentSince(id) > since);
  }

  /** Only a round that starts after a read has arrived proves that no newer leader existed when it arrived. */
  addRead(id: string): void {
    this.#reads.push({ id, round: this.#round + 1 });
    this.requestRound();
  }

  /** Removes and returns the reads whose round a quorum has acknowledged. */
  takeConfirmedReads(membership: Membership): string[] {
    if (this.#reads.length === 0) return [];
    const confirmedRound = quorumValue(membership, (id) => this.#acknowledgedRound(id));
    const confirmed = this.#reads.filter((read) => read.round <= confirmedRound);
    this.#reads = this.#reads.slice(confirmed.length);
    return confirmed.map((read) => read.id);
  }

  #acknowledgedRound(id: NodeId): number {
    return id === this.#self ? this.#round : (this.#replies.get(id)?.round ?? 0);
  }
}
