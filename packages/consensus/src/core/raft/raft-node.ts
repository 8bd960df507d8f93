import { assert } from "../../errors.js";
import {
  type ConsensusNode,
  DEFAULT_TUNING,
  type NodeOptions,
  type NodeStatus,
  type Ready,
  type Role,
  type Tuning,
} from "../consensus-node.js";
import { ElectionTimer } from "../election-timer.js";
import { isVoter, type Membership, type MembershipChange, type NodeId } from "../membership.js";
import { hasQuorum, tally } from "../quorum.js";
import { ReadyBuffer } from "../ready-buffer.js";
import type {
  AppendEntries,
  InstallSnapshot,
  PreVote,
  RaftBody,
  RaftEntry,
  RaftMessage,
  RaftRecord,
  RaftSnapshot,
  RequestVote,
} from "./messages.js";
import { RaftLeader } from "./raft-leader.js";
import { RaftLog } from "./raft-log.js";

type State =
  | { readonly name: "follower"; readonly leader: NodeId | undefined }
  | { readonly name: "preCandidate" | "candidate"; readonly votes: Map<NodeId, boolean> }
  | { readonly name: "leader"; readonly duties: RaftLeader };

/**
 * One Raft server as a pure state machine. This class implements elections and the follower's side of replication;
 * `RaftLeader` implements the leader's side. Section numbers refer to Diego Ongaro's dissertation, "Consensus:
 * Bridging Theory and Practice" (2014). Most programs should use `startReplica`, which adds storage and networking.
 *
 * @experimental
 * @example
 * const node = new RaftNode({ id: "a", membership: membershipOf(["a"]), random: Math.random });
 * for (let ready = node.ready(); ready !== undefined; ready = node.ready()) {
 *   // Persist ready.records, send ready.messages and apply ready.committed here.
 *   node.advance();
 * }
 * node.status.role; // "leader"
 */
export class RaftNode implements ConsensusNode<RaftMessage, RaftRecord, RaftSnapshot> {
  readonly #id: NodeId;
  readonly #tuning: Tuning;
  readonly #timer: ElectionTimer;
  readonly #log: RaftLog;
  readonly #output = new ReadyBuffer<RaftMessage, RaftRecord, RaftSnapshot>();
  #term = 0;
  #votedFor: NodeId | undefined;
  #state: State = { name: "follower", leader: undefined };
  /** The last committed index that has been handed to the host. */
  #deliveredIndex: number;
  #storedCommitIndex: number;

  constructor({ id, membership, random, stored, tuning }: NodeOptions<RaftRecord, RaftSnapshot>) {
    this.#id = id;
    this.#tuning = { ...DEFAULT_TUNING, ...tuning };
    this.#timer = new ElectionTimer(this.#tuning.electionTicks, random);
    this.#log = new RaftLog(membership);
    if (stored?.snapshot !== undefined) this.#log.restore(stored.snapshot);
    for (const record of stored?.records ?? []) this.#replay(record);
    this.#deliveredIndex = this.#log.snapshotIndex;
    this.#storedCommitIndex = this.#log.commitIndex;
    // A sole voter has no leader to wait for.
    if (this.#mayCampaign && hasQuorum(this.#log.membership, (voter) => voter === id)) this.#startPreVote();
  }

  get status(): NodeStatus {
    const { commitIndex, membership } = this.#log;
    return { role: this.#role, leader: this.#leaderId, term: this.#term, commitIndex, membership };
  }

  /** The latest membership that this node knows to be committed. */
  get committedMembership(): Membership {
    return this.#log.committedMembership;
  }

  tick(): void {
    this.#storeCommitIndex();
    if (this.#leader !== undefined) {
      this.#leader.tick();
      this.#stepDownIfNeeded();
    } else if (this.#timer.tick()) {
      if (this.#mayCampaign) this.#startPreVote();
      else this.#becomeFollower(undefined);
    }
  }

  step(message: RaftMessage): void {
    if (!this.#checkTerm(message)) return;
    const { from } = message;
    switch (message.type) {
      case "preVote":
        return this.#handlePreVote(from, message);
      case "preVoteReply":
        return this.#countVote("preCandidate", from, message.granted);
      case "requestVote":
        return this.#handleRequestVote(from, message);
      case "voteReply":
        return this.#countVote("candidate", from, message.granted);
      case "appendEntries":
        return this.#handleAppendEntries(from, message);
      case "installSnapshot":
        return this.#handleInstallSnapshot(from, message);
      case "appendAccepted":
        this.#leader?.handleAccepted(from, message);
        return this.#stepDownIfNeeded();
      case "appendRejected":
        return this.#leader?.handleRejected(from, message);
      case "timeoutNow":
        if (this.#mayCampaign) this.#startElection({ isTransfer: true });
        return;
      case "staleTerm":
        return;
      default:
        message satisfies never;
    }
  }

  propose(data: Uint8Array): boolean {
    return this.#leader?.propose(data) ?? false;
  }

  requestRead(id: string): boolean {
    this.#leader?.requestRead(id);
    return this.#leader !== undefined;
  }

  /**
   * Starts a membership change, through joint consensus if it affects the voters (§4.3). Returns false if this node
   * is not the leader or cannot start a change yet. Throws INVALID_ARGUMENT if no voter would remain.
   */
  changeMembership(changes: readonly MembershipChange[]): boolean {
    return this.#leader?.changeMembership(changes) ?? false;
  }

  /** Whether this node is the leader and the given member is close enough to its log to become a voter. */
  isCaughtUp(id: NodeId): boolean {
    return this.#leader?.isCaughtUp(id) ?? false;
  }

  /** Starts a leadership transfer. Returns false unless this node is the leader and the target is a caught-up voter. */
  transferLeadership(target: NodeId): boolean {
    return this.#leader?.transferTo(target) ?? false;
  }

  compact(index: number, data: Uint8Array): void {
    // A newer snapshot may have arrived from the leader while the host was applying entries.
    if (index <= this.#log.snapshotIndex) return;
    this.#log.compact(index, data);
    this.#checkpoint();
  }

  ready(): Ready<RaftMessage, RaftRecord, RaftSnapshot> | undefined {
    this.#leader?.flush();
    if (this.#output.hasRecords) this.#storeCommitIndex();
    const ready = this.#output.take(this.#log.slice(this.#deliveredIndex + 1, this.#log.commitIndex));
    this.#deliveredIndex = this.#log.commitIndex;
    return ready;
  }

  advance(): void {
    for (const message of this.#output.advance()) this.step(message);
  }

  // Terms and roles (§3.3)

  get #leader(): RaftLeader | undefined {
    return this.#state.name === "leader" ? this.#state.duties : undefined;
  }

  get #leaderId(): NodeId | undefined {
    if (this.#state.name === "leader") return this.#id;
    return this.#state.name === "follower" ? this.#state.leader : undefined;
  }

  get #role(): Role {
    if (this.#state.name === "follower") return isVoter(this.#log.membership, this.#id) ? "follower" : "learner";
    return this.#state.name === "leader" ? "leader" : "candidate";
  }

  /** Applies the rules for terms that hold for all messages. Returns whether the message should be handled. */
  #checkTerm(message: RaftMessage): boolean {
    if (message.term < this.#term) {
      if (message.type !== "staleTerm") this.#send(message.from, { type: "staleTerm" });
      return false;
    }
    // A node that cannot hear the leader, or has been removed, must not depose a working leader (§4.2.3).
    const isCampaign = message.type === "preVote" || (message.type === "requestVote" && !message.isTransfer);
    if (isCampaign && this.#hasLiveLeader) return false;
    if (message.term > this.#term) {
      this.#setTerm(message.term, undefined);
      // The timer keeps running, or a candidate that cannot win could keep the others from ever campaigning.
      this.#state = { name: "follower", leader: undefined };
    }
    return true;
  }

  get #hasLiveLeader(): boolean {
    return this.#leaderId === this.#id || (this.#leaderId !== undefined && this.#timer.isFresh);
  }

  #becomeFollower(leader: NodeId | undefined): void {
    this.#state = { name: "follower", leader };
    this.#timer.reset();
  }

  #stepDownIfNeeded(): void {
    if (this.#leader?.mustStepDown) this.#becomeFollower(undefined);
  }

  // Elections (§3.4, §9.6)

  /** A voter that is being removed may be the only electable node until its removal is committed (§4.2.2). */
  get #mayCampaign(): boolean {
    return isVoter(this.#log.membership, this.#id) || isVoter(this.#log.committedMembership, this.#id);
  }

  #startPreVote(): void {
    this.#state = { name: "preCandidate", votes: new Map() };
    this.#askVoters({ type: "preVote", lastLogIndex: this.#log.lastIndex, lastLogTerm: this.#log.lastTerm });
    this.#send(this.#id, { type: "preVoteReply", granted: true });
  }

  #startElection({ isTransfer }: { isTransfer: boolean }): void {
    this.#setTerm(this.#term + 1, this.#id);
    this.#state = { name: "candidate", votes: new Map() };
    const { lastIndex, lastTerm } = this.#log;
    this.#askVoters({ type: "requestVote", lastLogIndex: lastIndex, lastLogTerm: lastTerm, isTransfer });
    this.#send(this.#id, { type: "voteReply", granted: true });
  }

  #askVoters(request: PreVote | RequestVote): void {
    this.#timer.reset();
    const { voters, outgoing } = this.#log.membership;
    for (const voter of new Set([...voters, ...outgoing])) {
      if (voter !== this.#id) this.#send(voter, request);
    }
  }

  #handlePreVote(from: NodeId, { lastLogIndex, lastLogTerm }: PreVote): void {
    this.#send(from, { type: "preVoteReply", granted: this.#log.isUpToDate(lastLogIndex, lastLogTerm) });
  }

  /** A learner answers too, because the candidate's log may already have promoted it (§4.1). */
  #handleRequestVote(from: NodeId, { lastLogIndex, lastLogTerm }: RequestVote): void {
    const isFree = this.#votedFor === undefined || this.#votedFor === from;
    const granted = isFree && this.#log.isUpToDate(lastLogIndex, lastLogTerm);
    if (granted) {
      this.#setTerm(this.#term, from);
      this.#becomeFollower(undefined);
    }
    this.#send(from, { type: "voteReply", granted });
  }

  #countVote(phase: "preCandidate" | "candidate", from: NodeId, granted: boolean): void {
    if (this.#state.name !== phase) return;
    const outcome = tally(this.#log.membership, this.#state.votes.set(from, granted));
    if (outcome === "pending") return;
    if (outcome === "lost") this.#becomeFollower(undefined);
    else if (phase === "preCandidate") this.#startElection({ isTransfer: false });
    else this.#becomeLeader();
  }

  #becomeLeader(): void {
    const duties = new RaftLeader({
      id: this.#id,
      term: this.#term,
      log: this.#log,
      tuning: this.#tuning,
      store: (entry) => this.#storeEntry(entry),
      send: (to, body) => this.#send(to, body),
      confirmRead: (id) => this.#output.confirmRead({ id, index: this.#log.commitIndex }),
    });
    this.#state = { name: "leader", duties };
    this.#timer.reset();
  }

  // Log replication on a follower (§3.5, §5.1)

  #handleAppendEntries(from: NodeId, request: AppendEntries): void {
    this.#follow(from);
    const { round, prevLogIndex, prevLogTerm, entries, leaderCommit } = request;
    if (!this.#log.matches(prevLogIndex, prevLogTerm)) {
      this.#send(from, { type: "appendRejected", round, prevLogIndex, retryIndex: this.#log.retryIndex(prevLogIndex) });
      return;
    }
    // Only a conflict may truncate the log. A delayed request must not remove entries that a later one has added.
    for (const entry of entries) {
      if (!this.#log.matches(entry.index, entry.term)) this.#storeEntry(entry);
    }
    const matchIndex = prevLogIndex + entries.length;
    this.#log.commit(Math.min(leaderCommit, matchIndex));
    this.#send(from, { type: "appendAccepted", round, matchIndex });
  }

  #handleInstallSnapshot(from: NodeId, { round, snapshot }: InstallSnapshot): void {
    this.#follow(from);
    if (this.#log.matches(snapshot.index, snapshot.term)) {
      // The log already has the snapshot's entries, and may have acknowledged later ones that must be kept.
      this.#log.commit(snapshot.index);
    } else {
      this.#log.restore(snapshot);
      this.#deliveredIndex = snapshot.index;
      this.#checkpoint();
    }
    this.#send(from, { type: "appendAccepted", round, matchIndex: snapshot.index });
  }

  #follow(leader: NodeId): void {
    assert(this.#leader === undefined, `${this.#id} and ${leader} are both leaders of term ${this.#term}`);
    this.#becomeFollower(leader);
  }

  // Stable storage (§3.8) and output

  #setTerm(term: number, votedFor: NodeId | undefined): void {
    this.#term = term;
    this.#votedFor = votedFor;
    this.#output.store({ type: "term", term, votedFor });
  }

  #storeEntry(entry: RaftEntry): void {
    this.#log.put(entry);
    this.#output.store({ type: "entry", entry });
  }

  /**
   * Safety does not depend on a durable commit index; it only lets a restarted node apply its log before it hears from
   * a leader. It is therefore stored along with other records, or else at the next tick.
   */
  #storeCommitIndex(): void {
    if (this.#storedCommitIndex === this.#log.commitIndex) return;
    this.#storedCommitIndex = this.#log.commitIndex;
    this.#output.store({ type: "commit", index: this.#log.commitIndex });
  }

  #checkpoint(): void {
    this.#output.checkpoint(this.#log.snapshot!, [
      { type: "term", term: this.#term, votedFor: this.#votedFor },
      ...this.#log.slice(this.#log.snapshotIndex + 1).map((entry) => ({ type: "entry", entry }) as const),
      { type: "commit", index: this.#log.commitIndex },
    ]);
  }

  #replay(record: RaftRecord): void {
    if (record.type === "entry") {
      this.#log.put(record.entry);
    } else if (record.type === "commit") {
      this.#log.commit(record.index);
    } else {
      this.#term = record.term;
      this.#votedFor = record.votedFor;
    }
  }

  #send(to: NodeId, body: RaftBody): void {
    this.#output.send({ from: this.#id, to, term: this.#term, ...body });
  }
}
