import { execFileSync } from "node:child_process";
import { createRequire } from "node:module";
import { expect, it } from "vitest";

const { DEFAULT_BUDGETS } = createRequire(import.meta.url)("./wasm-parser.cjs");

// The patch does nothing on a version of V8 that it does not know.
it("restores the tiering budget that this Node has", () => {
  const budget = DEFAULT_BUDGETS[Number.parseInt(process.versions.v8, 10)];
  expect(String(execFileSync(process.execPath, ["--v8-options"]))).toContain(
    `default: --wasm-tiering-budget=${budget}\n`,
  );
});
