/** Proposal numbers, as in section 2.2 of Lamport's "Paxos Made Simple". */

/** A proposal number. The proposer's id breaks ties, so two proposers never use the same number. @experimental */
export interface ProposalId {
  /** Rises with each attempt. */
  readonly round: number;
  /** Unique to the proposer. */
  readonly proposerId: string;
}

/** A value together with the number under which it is proposed. @experimental */
export interface Proposal<Value> {
  /** The proposal number. */
  readonly id: ProposalId;
  /** The proposed value. */
  readonly value: Value;
}

/** Orders proposal ids by round, then by proposer. `undefined` is lower than every id. */
export function compareIds(a: ProposalId | undefined, b: ProposalId | undefined): number {
  if (a === undefined || b === undefined) return Number(a !== undefined) - Number(b !== undefined);
  if (a.round !== b.round) return a.round - b.round;
  return Number(a.proposerId > b.proposerId) - Number(a.proposerId < b.proposerId);
}
