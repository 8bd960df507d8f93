/**
 * Plans block migration for a decommissioning executor: which block goes to which peer, in what order, how many at a
 * time, and when migration is complete. This is a pure state machine; decommission.ts performs the transfers and reports
 * their outcomes.
 *
 * A block goes from `held` to `pushing` (to one peer) to `moved`. It is `stuck` if every peer has rejected it, until a
 * new peer appears. Blocks that have not moved by the deadline are lost with the executor and recomputed.
 */

import { assert } from "@volley/engine/lib/assert.js";
import { hashKey } from "@volley/engine/lib/keys/hash.js";

export interface Push {
  readonly name: string;
  readonly peerId: string;
}

/**
 * - `full`: the peer has no room for this block.
 * - `leaving`: the peer accepts no blocks at all.
 * - `failed`: the peer is unreachable, or the bytes arrived corrupted.
 * - `gone`: the block is no longer on this executor.
 */
export type PushOutcome = "kept" | "full" | "leaving" | "failed" | "gone";

/** Concurrent pushes: enough to keep the network busy, and few enough that each peer gets only one or two. */
const PUSHES_MAX = 4;

type BlockState = "held" | "pushing" | "moved" | "stuck";

interface Entry {
  state: BlockState;
  readonly rejectedBy: Set<string>;
}

const TRANSITIONS: Readonly<Record<BlockState, readonly BlockState[]>> = {
  held: ["pushing", "stuck"],
  pushing: ["moved", "held"],
  moved: [],
  stuck: ["held"],
};

export class MigrationPlan {
  readonly #entries = new Map<string, Entry>();
  #peers: readonly string[] = [];
  readonly #decommissioningPeers = new Set<string>();
  #pushing = 0;

  /** Updates the set of local blocks. New blocks are queued for migration, and removed ones are forgotten. */
  updateBlocks(names: Iterable<string>): void {
    const here = new Set(names);
    for (const name of here) {
      if (!this.#entries.has(name)) this.#entries.set(name, { state: "held", rejectedBy: new Set() });
    }
    for (const [name, { state }] of this.#entries) {
      if (state !== "pushing" && !here.has(name)) this.#entries.delete(name);
    }
  }

  /** Updates the list of peers. */
  updatePeers(peerIds: readonly string[]): void {
    this.#peers = peerIds;
    for (const entry of this.#entries.values()) {
      if (entry.state === "stuck" && this.#eligiblePeers(entry).length > 0) move(entry, "held");
    }
  }

  /** Returns the next block to push and marks it as in flight, or returns undefined if there is none right now. */
  next(): Push | undefined {
    // If no peer is staying, blocks wait for a new peer.
    if (this.#pushing >= PUSHES_MAX || this.#peers.every((peerId) => this.#decommissioningPeers.has(peerId)))
      return undefined;
    for (const [name, entry] of this.#entries) {
      if (entry.state !== "held") continue;
      const choices = this.#eligiblePeers(entry);
      if (choices.length === 0) {
        move(entry, "stuck");
        continue;
      }
      move(entry, "pushing");
      this.#pushing++;
      // Hash the block name to spread blocks across the peers.
      return { name, peerId: choices[hashKey(name) % choices.length]! };
    }
    return undefined;
  }

  ended({ name, peerId }: Push, outcome: PushOutcome): void {
    const entry = this.#entries.get(name);
    assert(entry?.state === "pushing", `${name} was in flight`);
    this.#pushing--;
    move(entry, outcome === "kept" ? "moved" : "held");
    if (outcome === "gone") this.#entries.delete(name);
    else if (outcome === "leaving") this.#decommissioningPeers.add(peerId);
    else if (outcome !== "kept") entry.rejectedBy.add(peerId);
  }

  /** Whether no push is in flight and every block has moved or is stuck. False while blocks are waiting for a peer. */
  get isSettled(): boolean {
    if (this.#pushing > 0) return false;
    for (const { state } of this.#entries.values()) {
      if (state === "held") return false;
    }
    return true;
  }

  count(state: BlockState): number {
    let count = 0;
    for (const entry of this.#entries.values()) {
      if (entry.state === state) count++;
    }
    return count;
  }

  validate(): void {
    assert(this.count("pushing") === this.#pushing, "in-flight blocks are counted");
    assert(this.#pushing <= PUSHES_MAX, "the number of in-flight blocks is within the limit");
  }

  #eligiblePeers(entry: Entry): string[] {
    return this.#peers.filter((peerId) => !this.#decommissioningPeers.has(peerId) && !entry.rejectedBy.has(peerId));
  }
}

function move(entry: Entry, to: BlockState): void {
  assert(TRANSITIONS[entry.state].includes(to), `a block goes from ${entry.state} to ${to}`);
  entry.state = to;
}
