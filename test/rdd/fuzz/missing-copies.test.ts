/** Checks that the fuzzer notices if an operator's rows are no longer copied. */

import type { RddNode } from "@volley/engine/lineage/node.js";
import { expect, it, vi } from "vitest";
import { inProcess } from "./engines.ts";
import { firstFailure } from "./fuzz.ts";
import { REPEATING } from "./generator/modifying.ts";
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

it.each(Object.keys(REPEATING))("notices if the rows of %s are not copied", async (kind) => {
  const failure = () => firstFailure((choices) => modifyingProgram(choices, kind), [inProcess(true)], 1, SEED_COUNT);
  fault.kind = "";
  expect(await failure()).toBeUndefined();
  fault.kind = kind;
  expect(await failure()).toContain("wrong result");
});
