/** The fuzzer must notice a wrong engine. These tests give it engines with planted defects. */

import { expect, it } from "vitest";
import { check } from "./compare.ts";
import { type Engine, type EngineOutcome, inProcess } from "./engines.ts";
import { fuzz } from "./fuzz.ts";
import { Choices } from "./generator/choices.ts";
import { smallProgram } from "./generator/program.ts";

const correct = inProcess(false);

function broken(damage: (outcome: EngineOutcome) => Partial<EngineOutcome>): Engine {
  return {
    name: "broken",
    async run(program) {
      const outcome = await correct.run(program);
      return { ...outcome, ...damage(outcome) };
    },
  };
}

const TRACED = `let calls = 0;
  const rdd = vc.range(0, 6, 1, 2).map((x) => trace("a", x) + ++calls).filter((x) => trace("b", x) > 1);
  return [() => rdd.collect()];`;
const THROWING = 'return [() => vc.range(0, 3, 1, 1).map((x) => trace("a", x) && null.x).collect()];';

it("accepts a correct engine, in which each task has its own state", async () => {
  expect(await check(TRACED, [correct])).toMatchObject({ oracle: "answers", difference: undefined });
  expect(await check(THROWING, [correct])).toMatchObject({ oracle: "throws", difference: undefined });
});

it.each<[string, string, Parameters<typeof broken>[0]]>([
  ["wrong result", TRACED, ({ results }) => ({ results: results.map((rows) => rows.toReversed()) })],
  ["wrong side effects", TRACED, ({ traces }) => ({ traces: traces.map((events) => events.slice(1)) })],
  ["side effects out of order", TRACED, ({ traces }) => ({ traces: traces.map((events) => events.toSorted()) })],
  ["unexpected error Error", TRACED, () => ({ results: [], error: new Error("internal") })],
  ["missing error", THROWING, () => ({ results: [[]], error: undefined })],
  ["wrong side effects", THROWING, ({ traces }) => ({ traces: [...traces, ["a 1"]] })],
])("reports %s", async (kind, source, damage) => {
  expect((await check(source, [broken(damage)])).difference?.kind).toBe(`broken: ${kind}`);
});

it("compares engines with each other where the oracle has no answer", async () => {
  const source = "return [() => vc.range(0, 50, 1, 2).sample(false, 0.5, 1).collect()];";
  const { oracle, difference } = await check(source, [correct, broken(() => ({ results: [[]] }))]);
  expect([oracle, difference?.kind]).toEqual(["abstains", "broken: wrong result"]);
});

it("replays recorded choices as the same program", () => {
  for (let seed = 1; seed <= 200; seed++) {
    const choices = new Choices(seed);
    const source = smallProgram(choices);
    expect(smallProgram(new Choices(choices.tree))).toBe(source);
  }
});

it("shrinks a failing program", async () => {
  const failing: Engine = { name: "broken", run: async () => ({ results: [], error: new Error("x"), traces: [] }) };
  let seed = 1;
  while (smallProgram(new Choices(seed)).length < 2000) seed++;
  const { report = "" } = await fuzz(seed, smallProgram, [correct, failing]);
  expect(report).toContain("broken: unexpected error");
  expect(report.slice(report.indexOf("\n\n")).length).toBeLessThan(300);
});
