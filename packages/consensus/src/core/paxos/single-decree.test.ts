import { describe, expect, it } from "vitest";
import { Acceptor, type AcceptorState, type AcceptReply, type PrepareReply } from "./acceptor.js";
import { Learner } from "./learner.js";
import { compareIds, type Proposal, type ProposalId } from "./proposal.js";
import { Proposer } from "./proposer.js";

const ACCEPTORS = ["a", "b", "c"];
const PROPOSERS = ["p", "q"];
/** How many rounds each proposer may start. */
const ROUNDS = [1, 1];

type Message =
  | { type: "timeout" }
  | { type: "prepare"; id: ProposalId }
  | { type: "promise"; reply: PrepareReply<string> }
  | { type: "accept"; proposal: Proposal<string> }
  | { type: "accepted"; reply: AcceptReply<string> };

/** A proposer is represented by its inputs in its current round, from which the real object is rebuilt. */
type Process =
  | { role: "proposer"; name: string; roundsLeft: number; round: number; promises: PrepareReply<string>[] }
  | { role: "acceptor"; name: string; state: AcceptorState<string> };

interface Model {
  /** Plant a bug by changing what a proposer sees of a promise, or what an acceptor remembers. */
  readonly seen?: (promise: PrepareReply<string>) => PrepareReply<string>;
  readonly remembered?: (state: AcceptorState<string>) => AcceptorState<string>;
}

/** Delivers a message to a process. Returns the process's next state and the message that it sends, if any. */
function deliver(process: Process, message: Message, model: Model): [Process, Message | undefined] {
  const { seen = (promise) => promise, remembered = (state) => state } = model;
  if (process.role === "acceptor") {
    const acceptor = new Acceptor(process.name, remembered(process.state));
    const promise = message.type === "prepare" ? acceptor.prepare(message.id) : undefined;
    if (promise !== undefined)
      return [
        { ...process, state: acceptor.state },
        { type: "promise", reply: promise },
      ];
    const accepted = message.type === "accept" ? acceptor.accept(message.proposal) : undefined;
    if (accepted !== undefined)
      return [
        { ...process, state: acceptor.state },
        { type: "accepted", reply: accepted },
      ];
    return [process, undefined];
  }
  const { name, round, roundsLeft, promises } = process;
  const proposer = new Proposer(name, ACCEPTORS.length, `value of ${name}`);
  if (message.type === "timeout" && roundsLeft > 0) {
    const id = proposer.prepare(round + 1);
    return [
      { ...process, round: id.round, roundsLeft: roundsLeft - 1, promises: [] },
      { type: "prepare", id },
    ];
  }
  if (message.type !== "promise" || round === 0) return [process, undefined];
  const id = proposer.prepare(round);
  for (const promise of promises) proposer.receive(seen(promise));
  const proposal = proposer.receive(seen(message.reply));
  // Foreign, stale and repeated promises are delivered but not recorded, which keeps the number of states finite.
  const isNew =
    compareIds(message.reply.id, id) === 0 &&
    promises.every(({ acceptorId }) => acceptorId !== message.reply.acceptorId);
  const recorded = isNew && promises.length < 2 ? [...promises, message.reply] : promises;
  recorded.sort((a, b) => a.acceptorId.localeCompare(b.acceptorId));
  return [{ ...process, promises: recorded }, proposal && { type: "accept", proposal }];
}

/** The values that a learner can learn, by listening to the acceptances of any one proposal. */
function learnableValues(sent: readonly Message[]): Set<string> {
  const learners = new Map<string, Learner<string>>();
  for (const message of sent) {
    if (message.type !== "accepted") continue;
    const key = JSON.stringify(message.reply.proposal.id);
    learners.set(key, learners.get(key) ?? new Learner(ACCEPTORS.length));
    learners.get(key)!.receive(message.reply);
  }
  return new Set([...learners.values()].flatMap(({ chosen }) => chosen?.value ?? []));
}

/** Numbers distinct values, so that a global state is a short list of integers. */
class Numbering<T> {
  readonly values: T[] = [];
  readonly #numbers = new Map<string, number>();

  numberOf(value: T): number {
    const key = JSON.stringify(value);
    if (!this.#numbers.has(key)) this.#numbers.set(key, this.values.push(value) - 1);
    return this.#numbers.get(key)!;
  }
}

/**
 * Visits every reachable state, and stops at the first in which two values are chosen. Sent messages are never
 * removed, so any of them can reach any process at any time, repeatedly or not at all.
 */
function explore(model: Model): { states: number; chosen: string[]; isSafe: boolean } {
  const processes = new Numbering<Process>();
  const messages = new Numbering<Message>();
  const transitions: [state: number, output: number][][] = [];
  const transition = (state: number, input: number): [number, number] => {
    const [next, output = messages.values[input]!] = deliver(processes.values[state]!, messages.values[input]!, model);
    return [processes.numberOf(next), messages.numberOf(output)];
  };
  const initial = [
    ...ACCEPTORS.map((name): Process => ({ role: "acceptor", name, state: new Acceptor<string>(name).state })),
    ...PROPOSERS.map(
      (name, at): Process => ({ role: "proposer", name, roundsLeft: ROUNDS[at]!, round: 0, promises: [] }),
    ),
  ];
  const pending = [
    { states: initial.map((each) => processes.numberOf(each)), sent: [messages.numberOf({ type: "timeout" })] },
  ];
  const visited = new Set<string>();
  const chosen = new Set<string>();
  for (let world = pending.pop(); world !== undefined; world = pending.pop()) {
    const values = learnableValues(world.sent.map((number) => messages.values[number]!));
    for (const value of values) chosen.add(value);
    if (values.size > 1) return { states: visited.size, chosen: [...chosen].sort(), isSafe: false };
    for (const [at, state] of world.states.entries()) {
      for (const input of world.sent) {
        const [next, output] = ((transitions[state] ??= [])[input] ??= transition(state, input));
        const sent = world.sent.includes(output) ? world.sent : [...world.sent, output].sort((a, b) => a - b);
        if (next === state && sent === world.sent) continue;
        const states = world.states.with(at, next);
        if (visited.size < visited.add(String.fromCharCode(...states, ...sent)).size) pending.push({ states, sent });
      }
    }
  }
  return { states: visited.size, chosen: [...chosen].sort(), isSafe: true };
}

describe("exhaustive exploration with three acceptors and two proposers", () => {
  it("finds that either value can be chosen, but never both", () => {
    const { states, ...verdict } = explore({});
    expect(verdict).toEqual({ isSafe: true, chosen: ["value of p", "value of q"] });
    expect(states).toBeGreaterThan(1000);
  });

  it("catches a proposer that ignores accepted values", () => {
    expect(explore({ seen: (promise) => ({ ...promise, accepted: undefined }) }).isSafe).toBe(false);
  });

  it("catches an acceptor that forgets its promise", () => {
    expect(explore({ remembered: (state) => ({ ...state, promised: undefined }) }).isSafe).toBe(false);
  });
});

describe("Proposer", () => {
  const accepted = (round: number, value: string | undefined) => ({ id: { round, proposerId: "q" }, value });

  it.each([
    [accepted(1, "older"), accepted(2, undefined)],
    [accepted(2, undefined), accepted(1, "older")],
  ])("adopts the value of the highest accepted proposal, even if it is undefined", (first, second) => {
    const proposer = new Proposer<string | undefined>("p", 3, "own");
    const id = proposer.prepare(3);
    expect(proposer.receive({ acceptorId: "a", id, accepted: first })).toBeUndefined();
    expect(proposer.receive({ acceptorId: "b", id, accepted: second })).toEqual({ id, value: undefined });
  });

  it("does not count promises for an earlier round, and does not reuse a round", () => {
    const proposer = new Proposer("p", 3, "own");
    const earlier = proposer.prepare();
    const id = proposer.prepare();
    proposer.receive({ acceptorId: "a", id: earlier, accepted: undefined });
    expect(proposer.receive({ acceptorId: "b", id, accepted: undefined })).toBeUndefined();
    expect(() => proposer.prepare(id.round)).toThrow(/must be higher/);
  });
});

it("a learner counts distinct acceptors of one proposal, not of one value", () => {
  const learner = new Learner<string>(3);
  const proposal = (round: number) => ({ id: { round, proposerId: "p" }, value: "x" });
  learner.receive({ acceptorId: "a", proposal: proposal(1) });
  learner.receive({ acceptorId: "a", proposal: proposal(1) });
  expect(learner.receive({ acceptorId: "b", proposal: proposal(2) })).toBeUndefined();
  expect(learner.receive({ acceptorId: "c", proposal: proposal(2) })).toEqual(proposal(2));
});
