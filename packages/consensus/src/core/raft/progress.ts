import type { AppendRejected } from "./messages.js";

/**
 * The leader's view of one follower's log.
 *
 * While probing, the leader sends only empty AppendEntries requests to find the point where the logs match. After one
 * succeeds, it pipelines batches without waiting for replies (§10.2.2), up to a limit. A lost batch makes the next
 * request fail the consistency check, which returns the follower to probing.
 */
export class Progress {
  matchIndex = 0;
  nextIndex: number;
  isProbing = true;
  /** The commit index in the last request, so that the follower can be told promptly when it rises. */
  sentCommit = 0;
  /** The last index of each unacknowledged batch. */
  #inflight: number[] = [];
  /** The heartbeat round in which a snapshot was last sent. */
  #snapshotRound = -1;

  constructor(nextIndex: number) {
    this.nextIndex = nextIndex;
  }

  get inflightCount(): number {
    return this.#inflight.length;
  }

  probeFrom(nextIndex: number): void {
    this.isProbing = true;
    this.nextIndex = nextIndex;
    this.matchIndex = Math.min(this.matchIndex, nextIndex - 1);
    this.#inflight = [];
  }

  sentBatch(lastIndex: number): void {
    this.nextIndex = lastIndex + 1;
    this.#inflight.push(lastIndex);
  }

  sentSnapshot(index: number, round: number): void {
    this.probeFrom(index + 1);
    this.#snapshotRound = round;
  }

  accepted(matchIndex: number): void {
    this.matchIndex = Math.max(this.matchIndex, matchIndex);
    this.#inflight = this.#inflight.filter((lastIndex) => lastIndex > matchIndex);
    if (matchIndex < this.nextIndex - 1) return;
    this.nextIndex = matchIndex + 1;
    this.isProbing = false;
  }

  /** Whether a rejection answers a request that later requests or replies have made irrelevant. */
  isOutdated({ round, prevLogIndex }: AppendRejected): boolean {
    if (round <= this.#snapshotRound) return true;
    return this.isProbing ? prevLogIndex !== this.nextIndex - 1 : prevLogIndex < this.matchIndex;
  }
}
