/** Checks that the fuzzer notices if an operator's rows are no longer copied. */

import type { RddNode } from "@volley/engine/lineage/node.js";
import { expect, it, onTestFinished, vi } from "vitest";
import { type Engine, inProcess, onMaster } from "./engines.ts";
import { firstFailure } from "./fuzz.ts";
import { REPEATING, REPEATING_ON_EXECUTORS } from "./generator/modifying.ts";
import { modifyingProgram } from "./generator/program.ts";

const fault = vi.hoisted(() => ({ kind: "" }));

vi.mock("@volley/engine/compiler/operator-registry.js", async (importOriginal) => {
  const original = await importOriginal<typeof import("@volley/engine/compiler/operator-registry.js")>();
  return { ...original, repeatsObjects: (node: RddNode) => node.kind !== fault.kind && original.repeatsObjects(node) };
});

// The cache would return the pipelines that were compiled with another fault.
vi.mock("@volley/engine/compiler/pipeline-cache.js", async () => ({
  compileCached: (await import("@volley/engine/compiler/compile-pipeline.js")).compilePipeline,
}));

const SEED_COUNT = 10;

async function expectToNotice(kind: string, engine: Engine): Promise<void> {
  const failure = () => firstFailure((choices) => modifyingProgram(choices, kind), [engine], 1, SEED_COUNT);
  fault.kind = "";
  expect(await failure()).toBeUndefined();
  fault.kind = kind;
  expect(await failure()).toContain("wrong result");
}

it.each(Object.keys(REPEATING))("notices if the rows of %s are not copied", (kind) =>
  expectToNotice(kind, inProcess(true)),
);

it.each(Object.keys(REPEATING_ON_EXECUTORS))("notices on executors if the rows of %s are not copied", async (kind) => {
  const engine = await onMaster("local[1]", true);
  onTestFinished(() => engine.stop());
  await expectToNotice(kind, engine);
});
