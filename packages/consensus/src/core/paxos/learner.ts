import { majorityOf } from "../quorum.js";
import type { AcceptReply } from "./acceptor.js";
import type { Proposal } from "./proposal.js";

/**
 * The learner of single-decree Paxos (Lamport, "Paxos Made Simple", section 2.3). A value is chosen when a majority has
 * accepted one and the same proposal. A majority for the same value under different ids is not enough.
 *
 * @experimental
 * @example
 * const learner = new Learner<string>(3);
 * const proposal = { id: { round: 1, proposerId: "p" }, value: "blue" };
 * learner.receive({ acceptorId: "a", proposal });
 * learner.receive({ acceptorId: "b", proposal });
 * learner.chosen?.value; // "blue"
 */
export class Learner<Value> {
  readonly #majority: number;
  readonly #acceptorsByProposal = new Map<string, Set<string>>();
  #chosen: Proposal<Value> | undefined;

  constructor(acceptorCount: number) {
    this.#majority = majorityOf(acceptorCount);
  }

  /** The chosen proposal, once this learner knows it. */
  get chosen(): Proposal<Value> | undefined {
    return this.#chosen;
  }

  /** Counts an acceptance and returns `chosen`. */
  receive({ acceptorId, proposal }: AcceptReply<Value>): Proposal<Value> | undefined {
    const key = `${proposal.id.round}/${proposal.id.proposerId}`;
    const acceptors = this.#acceptorsByProposal.get(key) ?? new Set();
    this.#acceptorsByProposal.set(key, acceptors.add(acceptorId));
    if (acceptors.size >= this.#majority) this.#chosen ??= proposal;
    return this.#chosen;
  }
}
