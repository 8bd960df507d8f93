import { DEFAULT_TUNING } from "../core/consensus-node.js";
import type { NodeId } from "../core/membership.js";
import { volleyError } from "../errors.js";
import { decodeUserValue, encode } from "./codec.js";
import type { RequestOptions } from "./options.js";
import type { Operation, Request, RequestQueue } from "./request-queue.js";
import type { Founding, Outcome, Session, SessionCommand } from "./state-machine.js";
import type { DesiredState, LeaderReply, LeaderRequest } from "./transport/messages.js";

/** The interval after which a request that may have been lost is sent again. */
export const RETRY_TICKS = 2 * DEFAULT_TUNING.electionTicks;

/** A request that the local node has taken can be lost only by a leader change; a forwarded one can be lost anytime. */
const TICKS_UNTIL_RETRY = { taken: Number.POSITIVE_INFINITY, forwarded: RETRY_TICKS, refused: 1 };

export type Submit = (request: LeaderRequest) => keyof typeof TICKS_UNTIL_RETRY;

/** A request that is complete when the leader has named an index and this replica has applied it. */
interface Barrier {
  readonly request: Request<void>;
  index: number | undefined;
}

/** The client side of a replica: it sends the callers' requests to the leader and matches outcomes to them. */
export class Client {
  readonly #replicaId: NodeId;
  readonly #incarnation: number;
  readonly #queue: RequestQueue;
  readonly #submit: Submit;
  /** By sequence number, in ascending order. */
  readonly #proposals = new Map<number, Request<unknown>>();
  readonly #barriers = new Map<string, Barrier>();
  /** The barriers whose index is known but not yet applied. */
  readonly #answered = new Set<Barrier>();
  #lastSequence = 0;
  #lastBarrier = 0;
  #appliedIndex = 0;

  constructor(replicaId: NodeId, incarnation: number, queue: RequestQueue, submit: Submit) {
    this.#replicaId = replicaId;
    this.#incarnation = incarnation;
    this.#queue = queue;
    this.#submit = submit;
  }

  propose(command: Uint8Array, options: RequestOptions, founding: () => Founding): Promise<unknown> {
    const sequence = ++this.#lastSequence;
    const attempt = () => {
      const [firstPending = sequence] = this.#proposals.keys();
      const session = { replicaId: this.#replicaId, incarnation: this.#incarnation };
      const data = encode({ ...session, sequence, firstPending, command, ...founding() } satisfies SessionCommand);
      return TICKS_UNTIL_RETRY[this.#submit({ kind: "propose", data })];
    };
    const cleanUp = () => this.#proposals.delete(sequence);
    const operation = { name: "the command", hasEffect: true, bytes: command.length, attempt, cleanUp };
    const request = this.#queue.add(operation, options);
    this.#proposals.set(sequence, request);
    return request.promise;
  }

  /** Resolves once the local state includes every command that had completed anywhere when this was called. */
  catchUp(name: string, options: RequestOptions): Promise<void> {
    const send = (requestId: string) => TICKS_UNTIL_RETRY[this.#submit({ kind: "read", requestId })];
    return this.#addBarrier({ name, hasEffect: false }, send, options);
  }

  /** Resolves once the desired state is reached. The leader acts only for as long as the request is repeated. */
  reconcile(name: string, desiredState: DesiredState, options: RequestOptions): Promise<void> {
    const send = (requestId: string) =>
      Math.min(RETRY_TICKS, TICKS_UNTIL_RETRY[this.#submit({ kind: "desiredState", requestId, desiredState })]);
    return this.#addBarrier({ name, hasEffect: true }, send, options);
  }

  handleReply(reply: LeaderReply): void {
    const barrier = this.#barriers.get(reply.requestId);
    if (barrier === undefined || barrier.index !== undefined) return;
    if (reply.kind === "invalid") {
      barrier.request.reject(volleyError("INVALID_ARGUMENT", reply.reason));
    } else if (reply.index <= this.#appliedIndex) {
      barrier.request.resolve();
    } else {
      barrier.index = reply.index;
      this.#answered.add(barrier);
    }
  }

  handleOutcome({ replicaId, incarnation, sequence }: SessionCommand, outcome: Outcome): void {
    if (replicaId === this.#replicaId && incarnation === this.#incarnation) this.#settle(sequence, outcome);
  }

  /** Settles the commands that this replica will never apply itself because a snapshot includes them. */
  handleRestoredSession(session: Session | undefined): void {
    if (session?.incarnation !== this.#incarnation) return;
    for (const [sequence, outcome] of session.outcomes) this.#settle(sequence, outcome);
  }

  handleApplied(appliedIndex: number): void {
    this.#appliedIndex = appliedIndex;
    for (const { index, request } of this.#answered) {
      if (index! <= appliedIndex) request.resolve();
    }
  }

  #settle(sequence: number, outcome: Outcome): void {
    const request = this.#proposals.get(sequence);
    if ("result" in outcome) request?.resolve(decodeUserValue(outcome.result));
    else request?.reject(volleyError(outcome.code, outcome.message, outcome.cause));
  }

  #addBarrier(
    description: Pick<Operation, "name" | "hasEffect">,
    send: (requestId: string) => number,
    options: RequestOptions,
  ): Promise<void> {
    // The incarnation keeps a delayed reply to an earlier process from completing a request of this one.
    const requestId = `${this.#incarnation}.${++this.#lastBarrier}`;
    const attempt = () => (barrier.index === undefined ? send(requestId) : Number.POSITIVE_INFINITY);
    const cleanUp = () => {
      this.#barriers.delete(requestId);
      this.#answered.delete(barrier);
    };
    const request = this.#queue.add<void>({ ...description, bytes: 0, attempt, cleanUp }, options);
    const barrier: Barrier = { request, index: undefined };
    this.#barriers.set(requestId, barrier);
    return request.promise;
  }
}
