import { compareIds, type Proposal, type ProposalId } from "./proposal.js";

/** An acceptor's promise to accept no proposal below `id`, with the highest proposal that it has accepted. @experimental */
export interface PrepareReply<Value> {
  /** The sender. */
  readonly acceptorId: string;
  /** The id of the prepare request. */
  readonly id: ProposalId;
  /** The highest proposal that the sender has accepted, if any. */
  readonly accepted: Proposal<Value> | undefined;
}

/** An acceptor's notice to the learners that it has accepted a proposal. @experimental */
export interface AcceptReply<Value> {
  /** The sender. */
  readonly acceptorId: string;
  /** The accepted proposal. */
  readonly proposal: Proposal<Value>;
}

/** Everything that an acceptor must remember across a crash. @experimental */
export interface AcceptorState<Value> {
  /** The highest id that it has promised or accepted. */
  readonly promised: ProposalId | undefined;
  /** The highest proposal that it has accepted. */
  readonly accepted: Proposal<Value> | undefined;
}

/**
 * The acceptor of single-decree Paxos (Lamport, "Paxos Made Simple", section 2.2). The caller must persist `state`
 * before it sends a reply, and pass it to the constructor after a restart.
 *
 * @experimental
 * @example
 * const acceptor = new Acceptor<string>("a");
 * acceptor.prepare({ round: 2, proposerId: "p" }); // a promise
 * acceptor.accept({ id: { round: 1, proposerId: "q" }, value: "late" }); // undefined
 */
export class Acceptor<Value> {
  readonly #id: string;
  #state: AcceptorState<Value>;

  constructor(id: string, state: AcceptorState<Value> = { promised: undefined, accepted: undefined }) {
    this.#id = id;
    this.#state = state;
  }

  /** The highest id promised and the highest proposal accepted. */
  get state(): AcceptorState<Value> {
    return this.#state;
  }

  /** Phase 1b. Returns a promise, or undefined if a higher id has been promised. */
  prepare(id: ProposalId): PrepareReply<Value> | undefined {
    if (compareIds(id, this.#state.promised) < 0) return undefined;
    this.#state = { ...this.#state, promised: id };
    return { acceptorId: this.#id, id, accepted: this.#state.accepted };
  }

  /** Phase 2b. Accepts the proposal, or returns undefined if a higher id has been promised. */
  accept(proposal: Proposal<Value>): AcceptReply<Value> | undefined {
    if (compareIds(proposal.id, this.#state.promised) < 0) return undefined;
    this.#state = { promised: proposal.id, accepted: proposal };
    return { acceptorId: this.#id, proposal };
  }
}
