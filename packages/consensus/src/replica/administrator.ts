import { allMembers, isJoint, type Membership, type NodeId } from "../core/membership.js";
import type { RaftNode } from "../core/raft/raft-node.js";
import { RETRY_TICKS } from "./client.js";
import type { DesiredState, LeaderReply } from "./transport/messages.js";

interface Task {
  readonly from: NodeId;
  readonly requestId: string;
  readonly desiredState: DesiredState;
  /** The task is dropped unless its request is repeated, so that an abandoned change does not happen much later. */
  ticksLeft: number;
  /** Why the learner is being removed again. The request fails only when that is committed, or a new leader might keep it. */
  refusal: string | undefined;
}

/** What the leader knows of the code that its peers run. */
export interface PeerCode {
  problemOf(peer: NodeId): string | undefined;
  forget(peer: NodeId): void;
}

/** Carries out membership changes and leadership transfers on a Raft leader, one protocol step at a time. */
export class Administrator {
  readonly #node: RaftNode;
  readonly #reply: (to: NodeId, reply: LeaderReply) => void;
  readonly #code: PeerCode;
  readonly #tasks = new Set<Task>();

  constructor(node: RaftNode, reply: (to: NodeId, reply: LeaderReply) => void, code: PeerCode) {
    this.#code = code;
    this.#node = node;
    this.#reply = reply;
  }

  add(from: NodeId, requestId: string, desiredState: DesiredState): void {
    const earlier = [...this.#tasks].find((task) => task.from === from && task.requestId === requestId);
    for (const task of this.#tasks) {
      if (task === earlier) this.#tasks.delete(task);
      else if (conflicts(task.desiredState, desiredState))
        this.#reject(task, "a later request conflicts with this one");
    }
    this.#tasks.add({ from, requestId, desiredState, ticksLeft: 2 * RETRY_TICKS, refusal: earlier?.refusal });
  }

  tick(): void {
    for (const task of this.#tasks) {
      if (--task.ticksLeft === 0) this.#tasks.delete(task);
    }
  }

  /** Answers the tasks that are complete or impossible, and takes the next step of the others. */
  work(): void {
    for (const task of this.#tasks) {
      const { from, requestId, desiredState } = task;
      const problem = problemWith(desiredState, this.#node.status.membership);
      if (problem !== undefined) {
        this.#reject(task, problem);
      } else if (task.refusal !== undefined) {
        if (this.#isReached({ type: "remove", id: desiredState.id })) this.#reject(task, task.refusal);
      } else if (this.#isReached(desiredState)) {
        this.#tasks.delete(task);
        // A removed member receives no more entries, so it cannot wait for them.
        const index = desiredState.type === "remove" && desiredState.id === from ? 0 : this.#node.status.commitIndex;
        this.#reply(from, { kind: "done", requestId, index });
      } else {
        this.#takeStep(task);
      }
    }
  }

  #isReached({ type, id }: DesiredState): boolean {
    const { role, leader, membership } = this.#node.status;
    // Only the new leader confirms a transfer, so that the requester already knows it when the request completes.
    if (type === "transfer") return role === "leader" && leader === id;
    if (membership !== this.#node.committedMembership || isJoint(membership)) return false;
    return type === "add" ? membership.voters.includes(id) : !allMembers(membership).includes(id);
  }

  /** The node refuses a step that is not possible yet, and `work` then tries it again. */
  #takeStep(task: Task): void {
    const { desiredState } = task;
    const { id } = desiredState;
    const { membership } = this.#node.status;
    if (desiredState.type === "transfer") this.#node.transferLeadership(id);
    else if (desiredState.type === "remove") this.#node.changeMembership([{ id, to: "removed" }]);
    else if (allMembers(membership).includes(id)) this.#promote(task);
    else {
      this.#code.forget(id);
      this.#node.changeMembership([{ id, to: "learner", address: desiredState.url }]);
    }
  }

  /** A replica with old code stops at its first entry. As a voter, it would count toward every quorum all the same. */
  #promote(task: Task): void {
    const { id } = task.desiredState;
    const problem = this.#code.problemOf(id);
    if (problem === undefined) {
      if (this.#node.isCaughtUp(id)) this.#node.changeMembership([{ id, to: "voter" }]);
      return;
    }
    const isRemoved = this.#node.changeMembership([{ id, to: "removed" }]);
    if (isRemoved) task.refusal = problem;
  }

  #reject(task: Task, reason: string): void {
    this.#tasks.delete(task);
    this.#reply(task.from, { kind: "invalid", requestId: task.requestId, reason });
  }
}

/** Two desired states that cannot both hold would otherwise undo each other forever. */
function conflicts(a: DesiredState, b: DesiredState): boolean {
  if (a.type === "transfer" || b.type === "transfer") return a.type === b.type && a.id !== b.id;
  return a.id === b.id && a.type !== b.type;
}

function problemWith(desiredState: DesiredState, { voters, addresses }: Membership): string | undefined {
  if (desiredState.type === "transfer")
    return voters.includes(desiredState.id) ? undefined : `"${desiredState.id}" is not a voting member`;
  if (desiredState.type === "remove") {
    return voters.length === 1 && voters[0] === desiredState.id
      ? `"${desiredState.id}" is the last voting member`
      : undefined;
  }
  const clash = [...addresses].find(([id, url]) => (id === desiredState.id) !== (url === desiredState.url));
  return clash && `"${clash[0]}" is already a member at ${clash[1]}; remove it first`;
}
