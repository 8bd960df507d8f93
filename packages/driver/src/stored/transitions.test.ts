import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { type ResultState, TRANSITIONS, transition } from "./transitions.js";

const ROWS = Object.entries(TRANSITIONS).flatMap(([state, events]) =>
  Object.entries(events).map(([event, [next, ...instructions]]) => ({ state, event, next, instructions })),
);

it("reaches every state, and rejects an event that cannot happen", () => {
  const reached = new Set<ResultState>(["empty"]);
  for (const state of reached) {
    for (const [next] of Object.values(TRANSITIONS[state])) reached.add(next);
  }
  expect([...reached].sort()).toEqual(Object.keys(TRANSITIONS).sort());
  expect(() => transition("stored", "changed")).toThrow("stored can receive the event changed");
});

it("ARCHITECTURE.md shows every transition that does something", () => {
  const page = readFileSync("docs/internals/ARCHITECTURE.md", "utf8");
  const table = page.slice(page.indexOf("| State | Event |")).split("\n\n")[0] ?? "";
  const shown = table
    .split("\n")
    .slice(2)
    .flatMap((line) => {
      const [, states = "", event, next, instructions] = line.split("|").map((cell) => cell.trim());
      return states.split(", ").map((state) => [state, event, next === "the same" ? state : next, instructions]);
    });
  const active = ROWS.filter(({ state, next, instructions }) => next !== state || instructions.length > 0);
  const expected = active.map(({ state, event, next, instructions }) => [state, event, next, instructions.join(", ")]);
  expect(shown.sort()).toEqual(expected.sort());
});
