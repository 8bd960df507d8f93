import { assert } from "../../errors.js";
import type { Snapshot, Tuning } from "../consensus-node.js";
import { EntryLog } from "../entry-log.js";
import type { AcceptedEntry } from "./messages.js";
import { compareIds, type ProposalId } from "./proposal.js";

/** The entries that a Multi-Paxos node has accepted: a prefix known to be chosen, and later ones that may have gaps. */
export class PaxosLog {
  readonly #chosen = new EntryLog<AcceptedEntry, Snapshot>();
  readonly #undecided = new Map<number, AcceptedEntry>();

  get snapshot(): Snapshot | undefined {
    return this.#chosen.snapshot;
  }

  get snapshotIndex(): number {
    return this.#chosen.snapshotIndex;
  }

  /** The node knows the chosen value of every slot up to this one. */
  get chosenIndex(): number {
    return this.#chosen.lastIndex;
  }

  get undecided(): AcceptedEntry[] {
    return [...this.#undecided.values()];
  }

  chosenFrom(first: number): AcceptedEntry[] {
    return this.#chosen.slice(first);
  }

  /** Returns as many chosen entries from `first` on as fit in one message, or undefined if they are compacted. */
  chosenBatch(first: number, tuning: Tuning): AcceptedEntry[] | undefined {
    return first < this.#chosen.firstIndex ? undefined : this.#chosen.batch(first, tuning);
  }

  /** Returns whether the log changed. Any later proposal for a chosen slot has the same value, so it is not kept. */
  accept(entry: AcceptedEntry): boolean {
    if (entry.index <= this.chosenIndex) return false;
    this.#undecided.set(entry.index, entry);
    return true;
  }

  /**
   * Extends the chosen prefix toward `index`, on the word of the leader with the given id. It stops at a gap, and at
   * an entry from another leader, whose value may differ from the chosen one.
   */
  learn(index: number, id: ProposalId): void {
    while (this.chosenIndex < index && compareIds(this.#undecided.get(this.chosenIndex + 1)?.id, id) === 0) {
      this.markChosen(this.chosenIndex + 1);
    }
  }

  /** Extends the chosen prefix to `index` with the accepted entries, which the caller knows to be the chosen ones. */
  markChosen(index: number): void {
    for (let next = this.chosenIndex + 1; next <= index; next++) {
      const entry = this.#undecided.get(next);
      assert(entry !== undefined, `slot ${next} is chosen but has no value`);
      this.#undecided.delete(next);
      this.#chosen.put(entry);
    }
  }

  compact(snapshot: Snapshot): void {
    assert(snapshot.index <= this.chosenIndex, `slot ${snapshot.index} cannot be compacted because it is not chosen`);
    this.#chosen.compact(snapshot);
  }

  /** Replaces the chosen prefix with a snapshot that is ahead of it. Entries accepted for later slots are kept. */
  restore(snapshot: Snapshot): void {
    this.#chosen.restore(snapshot);
    for (const index of this.#undecided.keys()) {
      if (index <= snapshot.index) this.#undecided.delete(index);
    }
  }
}
