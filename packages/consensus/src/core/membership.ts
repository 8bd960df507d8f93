/** Cluster configurations and the transitions between them (Ongaro's dissertation, chapter 4). */

import { volleyError } from "../errors.js";

export type NodeId = string;

/** The members of a cluster. While `outgoing` is not empty, this is the joint configuration C_old,new. */
export interface Membership {
  /** The voting members; C_new in a joint configuration. */
  readonly voters: readonly NodeId[];
  /** C_old in a joint configuration. */
  readonly outgoing: readonly NodeId[];
  /** Members that receive the log but do not vote. A demoted voter still votes while it is also in `outgoing`. */
  readonly learners: readonly NodeId[];
  /** Where members can be reached. The protocols replicate addresses but do not interpret them. */
  readonly addresses: ReadonlyMap<NodeId, string>;
}

/** Adds a node as a voter or learner, changes it into one, or removes it. */
export interface MembershipChange {
  /** The node to change. */
  readonly id: NodeId;
  /** Its new status. */
  readonly to: "voter" | "learner" | "removed";
  /** Its address, if that is new. */
  readonly address?: string | undefined;
}

/** Returns a membership in which all the given nodes vote. @experimental */
export function membershipOf(voters: Iterable<NodeId>, addresses: ReadonlyMap<NodeId, string> = new Map()): Membership {
  return { voters: [...voters].sort(), outgoing: [], learners: [], addresses };
}

export function isJoint(membership: Membership): boolean {
  return membership.outgoing.length > 0;
}

export function isVoter(membership: Membership, id: NodeId): boolean {
  return membership.voters.includes(id) || membership.outgoing.includes(id);
}

/** Returns the voters of both configurations and the learners, sorted. */
export function allMembers({ voters, outgoing, learners }: Membership): NodeId[] {
  return [...new Set([...voters, ...outgoing, ...learners])].sort();
}

/** Returns the membership that results from the changes. It is safe to switch to directly if the voters are equal. */
export function applyChanges(current: Membership, changes: readonly MembershipChange[]): Membership {
  if (isJoint(current)) throw volleyError("INVALID_ARGUMENT", "another membership change is in progress");
  const voters = new Set(current.voters);
  const learners = new Set(current.learners);
  const addresses = new Map(current.addresses);
  for (const { id, to, address } of changes) {
    voters.delete(id);
    learners.delete(id);
    if (to === "voter") voters.add(id);
    if (to === "learner") learners.add(id);
    if (address !== undefined) addresses.set(id, address);
  }
  if (voters.size === 0) throw volleyError("INVALID_ARGUMENT", "a cluster must keep at least one voting member");
  return { voters: [...voters].sort(), outgoing: [], learners: [...learners].sort(), addresses };
}

/** Returns C_old,new, in which every decision needs a majority of the old voters and of the new voters (§4.3). */
export function enterJoint(current: Membership, changes: readonly MembershipChange[]): Membership {
  if (current.voters.length === 0) throw volleyError("INVALID_ARGUMENT", "a cluster without voters cannot change");
  return { ...applyChanges(current, changes), outgoing: current.voters };
}

/** Returns C_new. */
export function leaveJoint(joint: Membership): Membership {
  if (!isJoint(joint)) throw volleyError("INVALID_ARGUMENT", "no membership change is in progress");
  const remains = (id: NodeId) => joint.voters.includes(id) || joint.learners.includes(id);
  return { ...joint, outgoing: [], addresses: new Map([...joint.addresses].filter(([id]) => remains(id))) };
}

/** Returns the next membership on the way to the changes: a joint one unless only learners are affected. */
export function beginChange(current: Membership, changes: readonly MembershipChange[]): Membership {
  const affectsVoters = changes.some(({ id, to }) => (to === "voter") !== current.voters.includes(id));
  return affectsVoters ? enterJoint(current, changes) : applyChanges(current, changes);
}
