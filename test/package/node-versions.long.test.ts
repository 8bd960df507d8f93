/** The shortcuts that depend on V8's version fall back silently, so these tests check that they are on. */

import { execFile } from "node:child_process";
import { createRequire } from "node:module";
import { promisify } from "node:util";
import { beforeAll, describe, expect, it } from "vitest";
import { ROOT } from "../../scripts/workspace.mjs";
import { INSTALL_TIMEOUT_MS, installNode } from "../kit/install.ts";

const { DEFAULT_BUDGETS } = createRequire(import.meta.url)("../../scripts/patches/wasm-parser.cjs");

describe.each([20, 22, 24, 26])("Node %i", (major) => {
  let node: string;
  beforeAll(() => {
    node = process.version.startsWith(`v${major}.`) ? process.execPath : installNode(major);
  }, INSTALL_TIMEOUT_MS);
  const run = async (...args: string[]) => (await promisify(execFile)(node, args, { cwd: ROOT })).stdout;

  it.for([{ repeats: "own-properties" }])(
    "compares hidden classes, with the same answers as listing keys",
    async ({ repeats }) => {
      const vitest = ["node_modules/vitest/vitest.mjs", "run", "--project=internal", "--reporter=json", repeats];
      const { numPassedTests, numTotalTests } = JSON.parse(await run(...vitest));
      expect(numPassedTests).toBeGreaterThan(0);
      expect(numPassedTests).toBe(numTotalTests);
    },
  );

  it("has the tiering budget that the bundled HTTP parser restores", async () => {
    const v8 = Number.parseInt(await run("-p", "process.versions.v8"), 10);
    expect(await run("--v8-options")).toContain(`default: --wasm-tiering-budget=${DEFAULT_BUDGETS[v8]}\n`);
  });
});
