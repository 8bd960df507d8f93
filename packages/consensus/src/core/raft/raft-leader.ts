import type { Tuning } from "../consensus-node.js";
import { Heartbeats } from "../heartbeats.js";
import {
  allMembers,
  beginChange,
  isJoint,
  isVoter,
  leaveJoint,
  type MembershipChange,
  type NodeId,
} from "../membership.js";
import { quorumValue } from "../quorum.js";
import type { AppendAccepted, AppendRejected, RaftBody, RaftEntry } from "./messages.js";
import { Progress } from "./progress.js";
import type { RaftLog } from "./raft-log.js";

/** The parts of a node that its leader state uses. */
export interface LeaderContext {
  readonly id: NodeId;
  readonly term: number;
  readonly log: RaftLog;
  readonly tuning: Tuning;
  /** Puts an entry in the log and in stable storage. */
  store(entry: RaftEntry): void;
  send(to: NodeId, body: RaftBody): void;
  confirmRead(id: string): void;
}

/** The state and duties of a leader during one term. Section numbers refer to Ongaro's dissertation. */
export class RaftLeader {
  readonly #node: LeaderContext;
  readonly #log: RaftLog;
  readonly #heartbeats: Heartbeats;
  readonly #followers = new Map<NodeId, Progress>();
  /** The last index of the leader's own log that has been handed to the host, and the last that is durable. */
  #flushedIndex = 0;
  #durableIndex = 0;
  #transfer: { readonly target: NodeId; ticksLeft: number } | undefined;

  constructor(node: LeaderContext) {
    this.#node = node;
    this.#log = node.log;
    this.#heartbeats = new Heartbeats(node.id, node.tuning);
    this.#updateFollowers();
    // A new leader appends a no-op to learn which entries are committed (§6.4). The very first entry records the
    // membership instead, so that nodes that join later find it in the log.
    this.#append(this.#log.lastIndex === 0 ? { membership: this.#log.membership } : {});
  }

  /** Whether the leader has lost contact with a quorum (§6.2) or has committed its own removal (§4.2.2). */
  get mustStepDown(): boolean {
    return this.#heartbeats.hasLostQuorum(this.#log.membership) || this.#isRemoved;
  }

  tick(): void {
    this.#heartbeats.tick();
    if (this.#transfer !== undefined && --this.#transfer.ticksLeft === 0) this.#transfer = undefined;
  }

  propose(data: Uint8Array): boolean {
    if (this.#transfer !== undefined) return false;
    this.#append({ data });
    return true;
  }

  requestRead(id: string): void {
    this.#heartbeats.addRead(id);
  }

  changeMembership(changes: readonly MembershipChange[]): boolean {
    const isChanging = !this.#log.isMembershipCommitted || isJoint(this.#log.membership);
    if (isChanging || !this.#hasCommittedInTerm || this.#transfer !== undefined) return false;
    this.#append({ membership: beginChange(this.#log.membership, changes) });
    return true;
  }

  /** Whether a member is reachable and within one batch of the commit index (§4.2.1). */
  isCaughtUp(id: NodeId): boolean {
    const follower = this.#followers.get(id);
    if (follower === undefined || follower.isProbing || !this.#heartbeats.isResponsive(id)) return false;
    return this.#log.commitIndex - follower.matchIndex <= this.#node.tuning.maxBatchEntries;
  }

  /** Stops accepting proposals until the target has the whole log and takes over, or a timeout passes (§3.10). */
  transferTo(target: NodeId): boolean {
    if (this.#transfer !== undefined || !isVoter(this.#log.membership, target) || !this.isCaughtUp(target))
      return false;
    this.#transfer = { target, ticksLeft: this.#node.tuning.electionTicks };
    this.#heartbeats.requestRound();
    return true;
  }

  handleAccepted(from: NodeId, { round, matchIndex }: AppendAccepted): void {
    if (from === this.#node.id) this.#durableIndex = matchIndex;
    this.#followers.get(from)?.accepted(matchIndex);
    this.#heartbeats.acknowledge(from, round);
    this.#advanceCommitIndex();
    if (from === this.#transfer?.target && matchIndex === this.#log.lastIndex) {
      this.#node.send(from, { type: "timeoutNow" });
    }
  }

  handleRejected(from: NodeId, rejection: AppendRejected): void {
    this.#heartbeats.acknowledge(from, rejection.round);
    const follower = this.#followers.get(from);
    if (follower === undefined || follower.isOutdated(rejection)) return;
    if (this.#log.termAt(rejection.retryIndex - 1) === undefined) {
      this.#sendSnapshot(from, follower);
    } else {
      follower.probeFrom(rejection.retryIndex);
      this.#sendAppend(from, follower, []);
    }
  }

  /** Sends everything that is due. It runs once per `ready()`, so proposals made in between share their messages. */
  flush(): void {
    const isNewRound = this.#heartbeats.startRound();
    for (const [id, follower] of this.#followers) this.#replicate(id, follower, isNewRound);
    if (this.#flushedIndex < this.#log.lastIndex) {
      this.#flushedIndex = this.#log.lastIndex;
      this.#node.send(this.#node.id, { type: "appendAccepted", round: 0, matchIndex: this.#flushedIndex });
    }
    if (!this.#hasCommittedInTerm) return;
    for (const id of this.#heartbeats.takeConfirmedReads(this.#log.membership)) this.#node.confirmRead(id);
  }

  /** Until this is true, entries of earlier terms may be committed without the leader knowing it. */
  get #hasCommittedInTerm(): boolean {
    return this.#log.termAt(this.#log.commitIndex) === this.#node.term;
  }

  get #isRemoved(): boolean {
    return this.#log.isMembershipCommitted && !isVoter(this.#log.membership, this.#node.id);
  }

  #append(content: Pick<RaftEntry, "data" | "membership">): void {
    this.#node.store({ index: this.#log.lastIndex + 1, term: this.#node.term, ...content });
    if (content.membership !== undefined) this.#updateFollowers();
  }

  #matchIndexOf(id: NodeId): number {
    return id === this.#node.id ? this.#durableIndex : (this.#followers.get(id)?.matchIndex ?? 0);
  }

  #advanceCommitIndex(): void {
    const index = quorumValue(this.#log.membership, (id) => this.#matchIndexOf(id));
    if (index <= this.#log.commitIndex) return;
    // An entry of an earlier term can still be overwritten when it is on a majority (§3.6.2, figure 3.7).
    if (this.#log.termAt(index) !== this.#node.term) return;
    const wasChanging = !this.#log.isMembershipCommitted;
    this.#log.commit(index);
    if (!this.#log.isMembershipCommitted) return;
    if (isJoint(this.#log.membership)) this.#append({ membership: leaveJoint(this.#log.membership) });
    else if (wasChanging) this.#finishMembershipChange();
  }

  #finishMembershipChange(): void {
    // This is the last message to the removed members, and tells them that their removal is committed.
    for (const [id, follower] of this.#followers) this.#replicate(id, follower, true);
    this.#updateFollowers();
    if (!this.#isRemoved) return;
    // Naming a successor spares the cluster an election timeout.
    const [successor] = this.#log.membership.voters.toSorted((a, b) => this.#matchIndexOf(b) - this.#matchIndexOf(a));
    this.#node.send(successor!, { type: "timeoutNow" });
  }

  /** A member receives entries from when its addition is appended until its removal is committed. */
  #updateFollowers(): void {
    const members = new Set([...allMembers(this.#log.membership), ...allMembers(this.#log.committedMembership)]);
    members.delete(this.#node.id);
    for (const id of this.#followers.keys()) {
      if (!members.has(id)) this.#followers.delete(id);
    }
    for (const id of members) {
      if (this.#followers.has(id)) continue;
      this.#followers.set(id, new Progress(this.#log.lastIndex + 1));
      this.#heartbeats.welcome(id);
    }
  }

  #replicate(id: NodeId, follower: Progress, isHeartbeatDue: boolean): void {
    // If the entries that the follower needs are compacted, probe before sending a snapshot: the follower may be down.
    if (this.#log.termAt(follower.nextIndex - 1) === undefined) follower.probeFrom(this.#log.snapshotIndex + 1);
    const { tuning } = this.#node;
    let hasSent = false;
    while (
      !follower.isProbing &&
      follower.nextIndex <= this.#log.lastIndex &&
      follower.inflightCount < tuning.maxInflightBatches
    ) {
      const entries = this.#log.batch(follower.nextIndex, tuning);
      this.#sendAppend(id, follower, entries);
      follower.sentBatch(entries.at(-1)!.index);
      hasSent = true;
    }
    const hasNewCommit = !follower.isProbing && follower.sentCommit < this.#log.commitIndex;
    if (!hasSent && (isHeartbeatDue || hasNewCommit)) this.#sendAppend(id, follower, []);
  }

  #sendAppend(to: NodeId, follower: Progress, entries: readonly RaftEntry[]): void {
    const prevLogIndex = follower.nextIndex - 1;
    follower.sentCommit = this.#log.commitIndex;
    this.#node.send(to, {
      type: "appendEntries",
      round: this.#heartbeats.round,
      prevLogIndex,
      prevLogTerm: this.#log.termAt(prevLogIndex)!,
      entries,
      leaderCommit: this.#log.commitIndex,
    });
  }

  #sendSnapshot(to: NodeId, follower: Progress): void {
    const snapshot = this.#log.snapshot!;
    const { round } = this.#heartbeats;
    follower.sentSnapshot(snapshot.index, round);
    this.#node.send(to, { type: "installSnapshot", round, snapshot });
  }
}
