/** Checks that the fuzzer notices if an operator's rows are no longer copied, or are copied although they must not be. */

import type { RddNode } from "@volley/engine/lineage/node.js";
import { expect, it, onTestFinished, vi } from "vitest";
import { type Engine, inProcess, onMaster } from "./engines.ts";
import { firstFailure } from "./fuzz.ts";
import { type DrawStep, memoizedStep, REPEATING, SHARING } from "./generator/modifying.ts";
import { modifyingProgram } from "./generator/program.ts";

const fault = vi.hoisted(() => ({ kind: "", repeats: undefined as "row" | undefined }));

vi.mock("@volley/engine/compiler/operator-registry.js", async (importOriginal) => {
  const original = await importOriginal<typeof import("@volley/engine/compiler/operator-registry.js")>();
  return {
    ...original,
    repeatedPartOf: (node: RddNode) => (node.kind === fault.kind ? fault.repeats : original.repeatedPartOf(node)),
  };
});

// The cache would return the pipelines that were compiled with another fault.
vi.mock("@volley/engine/compiler/pipeline-cache.js", async () => ({
  compileCached: (await import("@volley/engine/compiler/compile-pipeline.js")).compilePipeline,
}));

const SEED_COUNT = 10;

async function expectToNotice(kind: string, step: DrawStep, repeats: "row" | undefined, engine: Engine): Promise<void> {
  const failure = () => firstFailure((choices) => modifyingProgram(choices, step), [engine], 1, SEED_COUNT);
  fault.kind = "";
  expect(await failure()).toBeUndefined();
  fault.kind = kind;
  fault.repeats = repeats;
  expect(await failure()).toContain("wrong result");
}

it.each(Object.entries(REPEATING))("notices if the rows of %s are not copied", (kind, step) =>
  expectToNotice(kind, step, undefined, inProcess(true)),
);

it.each(Object.entries(SHARING))("notices if the rows of %s are copied", (kind, step) =>
  expectToNotice(kind, step, "row", inProcess(true)),
);

it("notices on executors if memoized rows are copied", async () => {
  const engine = await onMaster("local[2]", true);
  onTestFinished(() => engine.stop());
  await expectToNotice("memoize.restore", memoizedStep, "row", engine);
});
