import { assert } from "../../errors.js";
import type { Tuning } from "../consensus-node.js";
import { EntryLog } from "../entry-log.js";
import type { Membership } from "../membership.js";
import type { RaftEntry, RaftSnapshot } from "./messages.js";

/** A Raft node's log, with its commit index and the memberships that its entries define. */
export class RaftLog {
  readonly #entries = new EntryLog<RaftEntry, RaftSnapshot>();
  /** In index order. The first element is the membership as of the snapshot, or the cluster's first membership. */
  #memberships: { index: number; membership: Membership }[];
  #commitIndex = 0;

  constructor(firstMembership: Membership) {
    this.#memberships = [{ index: 0, membership: firstMembership }];
  }

  get snapshot(): RaftSnapshot | undefined {
    return this.#entries.snapshot;
  }

  get snapshotIndex(): number {
    return this.#entries.snapshotIndex;
  }

  get lastIndex(): number {
    return this.#entries.lastIndex;
  }

  get lastTerm(): number {
    return this.termAt(this.lastIndex)!;
  }

  get commitIndex(): number {
    return this.#commitIndex;
  }

  /** The latest membership in the log. It takes effect whether or not it is committed (§4.1). */
  get membership(): Membership {
    return this.#memberships.at(-1)!.membership;
  }

  get committedMembership(): Membership {
    return this.#membershipAt(this.#commitIndex);
  }

  get isMembershipCommitted(): boolean {
    return this.#memberships.at(-1)!.index <= this.#commitIndex;
  }

  /** Returns undefined if the index is past the end of the log or has been compacted. */
  termAt(index: number): number | undefined {
    if (index === this.snapshotIndex) return this.snapshot?.term ?? 0;
    if (index === 0 && this.#entries.firstIndex === 1) return 0;
    return this.#entries.at(index)?.term;
  }

  /** The consistency check of §3.5. Entries in the snapshot are committed, so they match those of any leader. */
  matches(index: number, term: number): boolean {
    return index < this.snapshotIndex || this.termAt(index) === term;
  }

  /** The election restriction of §3.6.1: whether a log that ends as given is at least as up-to-date as this one. */
  isUpToDate(lastIndex: number, lastTerm: number): boolean {
    return lastTerm > this.lastTerm || (lastTerm === this.lastTerm && lastIndex >= this.lastIndex);
  }

  /** After a failed consistency check, returns where the leader should resume. Skips a whole conflicting term. */
  retryIndex(rejectedIndex: number): number {
    if (rejectedIndex > this.lastIndex) return this.lastIndex + 1;
    const conflictingTerm = this.termAt(rejectedIndex);
    let index = rejectedIndex;
    while (index - 1 > this.#commitIndex && this.termAt(index - 1) === conflictingTerm) index--;
    return index;
  }

  slice(first: number, last?: number): RaftEntry[] {
    return this.#entries.slice(first, last);
  }

  batch(first: number, tuning: Tuning): RaftEntry[] {
    return this.#entries.batch(first, tuning);
  }

  /** Stores an entry at its index, and discards any entries at or after that index. */
  put(entry: RaftEntry): void {
    assert(entry.index > this.#commitIndex, `committed entry ${entry.index} would be overwritten`);
    this.#entries.put(entry);
    while (this.#memberships.at(-1)!.index >= entry.index) this.#memberships.pop();
    if (entry.membership !== undefined) this.#memberships.push({ index: entry.index, membership: entry.membership });
  }

  /** Raises the commit index. It never decreases. */
  commit(index: number): void {
    assert(index <= this.lastIndex, `entry ${index} cannot be committed because it is not in the log`);
    this.#commitIndex = Math.max(this.#commitIndex, index);
  }

  compact(index: number, data: Uint8Array): void {
    assert(index <= this.#commitIndex, `entry ${index} cannot be compacted because it is not committed`);
    const membership = this.#membershipAt(index);
    this.#entries.compact({ index, term: this.termAt(index)!, membership, data });
    this.#memberships = [{ index, membership }, ...this.#memberships.filter((later) => later.index > index)];
  }

  /** Replaces the whole log with a snapshot. */
  restore(snapshot: RaftSnapshot): void {
    this.#entries.restore(snapshot);
    this.#memberships = [{ index: snapshot.index, membership: snapshot.membership }];
    this.#commitIndex = snapshot.index;
  }

  #membershipAt(index: number): Membership {
    return this.#memberships.findLast((candidate) => candidate.index <= index)!.membership;
  }
}
