/** Quorum arithmetic. A quorum is a majority of the voters and, in a joint configuration, of the outgoing voters. */

import type { Membership, NodeId } from "./membership.js";

type Voters = Pick<Membership, "voters" | "outgoing">;

export function majorityOf(count: number): number {
  return Math.floor(count / 2) + 1;
}

/** Returns the highest value, such as a log index, that a quorum has reached. */
export function quorumValue({ voters, outgoing }: Voters, valueOf: (id: NodeId) => number): number {
  return Math.min(majorityValue(voters, valueOf), majorityValue(outgoing, valueOf));
}

/** Returns whether the nodes that satisfy the predicate form a quorum. */
export function hasQuorum(membership: Voters, predicate: (id: NodeId) => boolean): boolean {
  return quorumValue(membership, (id) => (predicate(id) ? 1 : 0)) >= 1;
}

/** Counts votes. An election is lost once the missing votes can no longer complete a quorum. */
export function tally(membership: Voters, votes: ReadonlyMap<NodeId, boolean>): "won" | "lost" | "pending" {
  if (hasQuorum(membership, (id) => votes.get(id) === true)) return "won";
  return hasQuorum(membership, (id) => votes.get(id) !== false) ? "pending" : "lost";
}

/** An empty set imposes no limit, so a configuration that is not joint needs no special case. */
function majorityValue(ids: readonly NodeId[], valueOf: (id: NodeId) => number): number {
  const descending = ids.map(valueOf).sort((a, b) => b - a);
  return descending[majorityOf(ids.length) - 1] ?? Number.POSITIVE_INFINITY;
}
