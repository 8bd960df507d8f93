import { volleyError } from "../../errors.js";
import { majorityOf } from "../quorum.js";
import type { PrepareReply } from "./acceptor.js";
import { compareIds, type Proposal, type ProposalId } from "./proposal.js";

/**
 * The proposer of single-decree Paxos (Lamport, "Paxos Made Simple", section 2.2).
 *
 * @experimental
 * @example
 * const acceptors = ["a", "b", "c"].map((id) => new Acceptor<string>(id));
 * const proposer = new Proposer("p", acceptors.length, "blue");
 * const id = proposer.prepare(1);
 * proposer.receive(acceptors[0]!.prepare(id)!); // undefined
 * proposer.receive(acceptors[1]!.prepare(id)!); // { id: { round: 1, proposerId: "p" }, value: "blue" }
 */
export class Proposer<Value> {
  readonly #proposerId: string;
  readonly #majority: number;
  readonly #ownValue: Value;
  readonly #promisedBy = new Set<string>();
  #id: ProposalId | undefined;
  #highestAccepted: Proposal<Value> | undefined;

  /** `value` is proposed unless an acceptor reports a value that may already be chosen. */
  constructor(proposerId: string, acceptorCount: number, value: Value) {
    this.#proposerId = proposerId;
    this.#majority = majorityOf(acceptorCount);
    this.#ownValue = value;
  }

  /**
   * Phase 1a. Abandons any earlier attempt and returns the id to send to the acceptors. A proposer must never use a
   * round twice, even across a restart. Throws INVALID_ARGUMENT unless the round is higher than the previous one.
   */
  prepare(round: number = (this.#id?.round ?? 0) + 1): ProposalId {
    if (this.#id !== undefined && round <= this.#id.round) {
      throw volleyError("INVALID_ARGUMENT", `round ${round} must be higher than the previous round, ${this.#id.round}`);
    }
    this.#id = { round, proposerId: this.#proposerId };
    this.#promisedBy.clear();
    this.#highestAccepted = undefined;
    return this.#id;
  }

  /** Phase 2a. Returns the proposal to send to the acceptors if this promise is the one that completes a majority. */
  receive({ acceptorId, id, accepted }: PrepareReply<Value>): Proposal<Value> | undefined {
    if (compareIds(id, this.#id) !== 0 || this.#promisedBy.has(acceptorId)) return undefined;
    this.#promisedBy.add(acceptorId);
    if (compareIds(accepted?.id, this.#highestAccepted?.id) > 0) this.#highestAccepted = accepted;
    if (this.#promisedBy.size !== this.#majority) return undefined;
    // Invariant P2c: if any value can have been chosen, it is that of the highest proposal that a majority reports.
    return { id, value: this.#highestAccepted === undefined ? this.#ownValue : this.#highestAccepted.value };
  }
}
