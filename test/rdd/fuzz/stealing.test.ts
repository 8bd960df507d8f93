/** Random programs give the same answers when their rows are stolen at random, and the fuzzer notices if chunks go astray. */

import { expect, it } from "vitest";
import { chooseSeeds } from "../../kit/seeds.ts";
import { type Engine, inProcess } from "./engines.ts";
import { firstFailure } from "./fuzz.ts";
import { smallProgram } from "./generator/program.ts";
import { compile } from "./program.ts";
import { type Fault, RandomThieves } from "./random-thieves.ts";

function stealing(fault?: Fault) {
  const all: RandomThieves[] = [];
  const engine = inProcess(true, () => {
    all.push(new RandomThieves(all.length + 1, fault));
    return all.at(-1)!;
  });
  let runsWithKeptRows = 0;
  const run: Engine["run"] = async (program) => {
    const outcome = await engine.run(program);
    if (outcome.keptBlocks !== 0) runsWithKeptRows++;
    return outcome;
  };
  return {
    engine: { ...engine, run },
    runsWithKeptRows: () => runsWithKeptRows,
    runsWithTheft: () => all.filter(({ stolenRows }) => stolenRows > 0).length,
  };
}

it("random programs agree with plain arrays", { timeout: 1_800_000 }, async () => {
  const seeds = chooseSeeds("1-150");
  const { engine, runsWithTheft, runsWithKeptRows } = stealing();
  expect(await firstFailure(smallProgram, [engine], seeds[0], seeds.length)).toBeUndefined();
  expect(runsWithTheft()).toBeGreaterThanOrEqual(Math.floor(seeds.length / 5));
  expect(runsWithKeptRows()).toBeGreaterThanOrEqual(Math.floor(seeds.length / 100));
});

it.each<Fault>(["lost", "doubled", "swapped"])("notices a chunk that is %s", async (fault) => {
  expect(await firstFailure(smallProgram, [stealing(fault).engine], 1, 150)).toContain("wrong result");
});

it.each([
  "map(() => Math.random()).collect()",
  "filter(() => Math.random() < 0.5).flatMap(function* (n) { yield Math.random(); yield n; }).cache().collect()",
  "map(() => Math.random()).aggregate([], (all, x) => [...all, x + Math.random()], (a, b) => a.concat(b))",
  "filter(() => Math.random() < 0.5).zipWithIndex().map((row) => [row, Math.random()]).collect()",
  "sample(true, 2, 1).map((n) => n + Math.random()).collect()",
  "mapAsync(async () => [Math.random(), await null, Math.random()]).map((row) => [row, Math.random()]).collect()",
  "flatMap((n) => [n, Math.random(), n]).map((x) => [x, Math.random()]).collect()",
  "filter((n) => n % 100 === 0).flatMap((n) => Array(90).fill(n)).filter(() => Math.random() < 0.5).map(Math.random).collect()",
  "map(() => Math.random()).filter((x) => x < 0.7).mapAsync(async (x) => [x, await null, Math.random()]).collect()",
  "flatMapAsync(async (n) => [n, Math.random()]).flatMap((x) => [x, x]).mapAsync(async () => Math.random()).collect()",
  "map((n) => { if (Math.random() < 0.02) throw new Error(`row ` + n); }).collect()",
])("draws the same random numbers in %s", async (steps) => {
  const program = compile(`return [() => vc.range(0, 300, 1, 2).${steps}];`);
  const { results, error } = await inProcess(false).run(program);
  const { engine, runsWithTheft } = stealing();
  for (let run = 0; run < 8; run++) {
    const stolen = await engine.run(program);
    expect([stolen.results, stolen.error?.message]).toEqual([results, error?.message]);
  }
  expect(runsWithTheft()).toBeGreaterThan(0);
});

it.each([2, 40])("draws different random numbers for all elements that are made of %i rows", async (rows) => {
  const steps =
    "flatMap((n) => Array(50).fill(n)).flatMap(() => [Math.random(), 0]).mapAsync(async (x) => [x, Math.random()])";
  const program = compile(`return [() => vc.range(0, ${rows}, 1, 1).${steps}.collect()];`);
  const { results } = await inProcess(false).run(program);
  expect(new Set(String(results).match(/0\.\d+|[\d.]+e-\d+/g)).size).toBe(150 * rows);
  const { engine, runsWithTheft } = stealing();
  for (let run = 0; run < 8; run++) expect((await engine.run(program)).results).toEqual(results);
  expect(runsWithTheft()).toBeGreaterThan(0);
});

it.each([
  "map(() => Math.random()).sortBy((x) => x + Math.random()).glom().collect()",
  "mapPartitions((rows) => [...rows].map(() => Math.random())).map((x) => [x, Math.random()]).sortByKey().collect()",
  "mapAsync(async () => Math.random()).sortBy((x) => x).collect()",
])("draws the same random numbers in %s, whether all, some or none of its rows are kept", async (steps) => {
  const program = compile(`return [() => vc.range(0, 300, 1, 2).${steps}];`);
  const { engine, runsWithKeptRows } = stealing();
  const { results } = await engine.run(program);
  expect(results).toHaveLength(1);
  for (let run = 0; run < 30; run++) expect((await engine.run(program)).results).toEqual(results);
  expect(runsWithKeptRows()).toBe(31);
});
