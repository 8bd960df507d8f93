import { expect, it } from "vitest";
import { decodeUserValue, encodeUserValue } from "./codec.js";
import { type SessionCommand, SessionStateMachine } from "./state-machine.js";

function newMachine(): SessionStateMachine {
  return new SessionStateMachine({
    initial: () => [],
    apply(state: unknown[], command) {
      state.push(command);
      return { state, result: state };
    },
  });
}

function command(sequence: number, rest: Partial<SessionCommand> = {}): SessionCommand {
  return { replicaId: "a", incarnation: 1, sequence, firstPending: 1, command: encodeUserValue(sequence), ...rest };
}

it("applies each command once, in whatever order its copies arrive, and also across a snapshot", () => {
  const machine = newMachine();
  const restored = newMachine();
  for (const sequence of [2, 1, 2]) machine.apply(command(sequence));
  restored.restore(machine.snapshot());
  for (const sequence of [1, 3, 2]) restored.apply(command(sequence));
  expect(restored.state).toEqual([2, 1, 3]);
  const { result } = restored.sessionOf("a")!.outcomes.get(1) as { result: Uint8Array };
  expect(decodeUserValue(result)).toEqual([2, 1]);
});

it("forgets the outcomes that the proposer no longer needs, and still ignores their commands", () => {
  const machine = newMachine();
  machine.apply(command(1));
  machine.apply(command(3, { firstPending: 3 }));
  expect([...machine.sessionOf("a")!.outcomes.keys()]).toEqual([3]);
  for (const sequence of [1, 2]) machine.apply(command(sequence));
  expect(machine.state).toEqual([1, 3]);
});

it("keeps replicas and their restarts apart, and ignores a process that has been superseded", () => {
  const machine = newMachine();
  for (const session of [{}, { replicaId: "b" }, { incarnation: 2 }, {}]) machine.apply(command(1, session));
  machine.apply(command(2));
  expect(machine.state).toEqual([1, 1, 1]);
});
