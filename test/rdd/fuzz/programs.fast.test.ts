/** A fixed set of seeds of the differential fuzzer, run in this process, and programs that it has found in the past. */

import { OPTIMIZATION_NAMES } from "@volley/engine/lib/optimizations.js";
import { describe, expect, it } from "vitest";
import { check } from "./compare.ts";
import { inProcess } from "./engines.ts";
import { firstFailure, fuzz } from "./fuzz.ts";
import { withPrelude } from "./generator/prelude.ts";
import { recordProgram, smallProgram } from "./generator/program.ts";

const IN_PROCESS = [inProcess(false), inProcess(true)];

it.each([1, 101])("100 random programs from seed %i agree with plain arrays", async (first) => {
  expect(await firstFailure(smallProgram, IN_PROCESS, first, 100)).toBeUndefined();
});

it("actions that read different fields of one shuffle agree with plain arrays", async () => {
  expect(await firstFailure(recordProgram, IN_PROCESS.slice(1), 1, 40)).toBeUndefined();
});

it("the fixed seeds exercise every compiler pass", async () => {
  const missing = new Set<string>(OPTIMIZATION_NAMES);
  // These are choices of the block writer, the file readers and writers, and `volley/sql`, so no plan of an RDD reports them.
  const ofFiles = ["inlineDecoding", "mergeSmallPartitions", "zodCompiler"];
  for (const name of ["stringDictionaries", "sharedSortKeys", ...ofFiles, "sqlChecks", "skewJoin", "workStealing"])
    missing.delete(name);
  for (let seed = 1; seed <= 200 && missing.size > 0; seed++)
    for (const name of (await fuzz(seed, smallProgram, IN_PROCESS.slice(1), { shrinks: false })).applied ?? [])
      missing.delete(name);
  expect([...missing]).toEqual([]);
});

describe("regressions", () => {
  async function expectAgreement(rdd: string): Promise<void> {
    const source = `"use strict";${withPrelude(`return [() => ${rdd}.collect()];`, 9)}`;
    expect(await check(source, IN_PROCESS)).toMatchObject({ oracle: "answers", difference: undefined });
  }

  it.each([
    "map(({ x }) => { x[0]++; return x; }).map((x) => dot(x, x))",
    "filter(({ y }) => { y.reverse(); return true; }).map(({ y }) => dot(y, w))",
    "filter((p) => addTo(p.x, w)[0] > 5)",
    "filter((p) => math.addTo(p.y, w)[0] > 5).map((p) => JSON.stringify(p))",
    "map((p) => p.x).cache().filter((x) => addTo(x, w)[0] > 5)",
  ])("later steps see the changes to a cached vector: %s", (steps) =>
    expectAgreement(`vc.range(0, 300, 1, 2).map((i) => ({ x: filled(i), y: w.map((v) => v + i) })).cache().${steps}`),
  );

  it.each([
    "map((r) => { const pair = r.pair; pair[0]++; return r.pair[0]; })",
    "map((r) => { const { at } = r; at.x = -1; return r.at.x; })",
    "cache().map((r) => { const pair = r.pair; pair[0]++; return r.pair[0]; })",
    "cache().map((r) => { const { at } = r; at.x = -1; return r.at.x; })",
  ])("a nested field can be changed through an alias: %s", (steps) =>
    expectAgreement(`vc.range(0, 300, 1, 2).map((i) => ({ pair: [i, 1], at: { x: i } })).${steps}`),
  );

  it.each([
    "map((i) => ({ x: i % 2 ? BigInt(i) : String(i) })).cache().map((r) => (typeof r.x === 'string' ? +r.x : 0))",
    "map((i) => ({ x: new Date(i) })).cache().map((r) => { r.x.setUTCHours(3); return +r.x; })",
    "map((i) => [[i], i]).cache().map((r) => { r[0].pop(); return Number(r[0]); })",
    "map((i) => ({ x: String(i) })).cache().map((r) => w.map((v) => v + Number(r.x)))",
  ])("a value is converted to a number only where the function does so: %s", (steps) =>
    expectAgreement(`vc.range(0, 300, 1, 2).${steps}`),
  );
});
