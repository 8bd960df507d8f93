/** Every condition has a test, and every default error has one in this directory that also runs its remedy. */

import { readFileSync } from "node:fs";
import { isDefaultError, WARNING_CODES } from "@volley/engine/lib/warning-codes.js";
import { globSync } from "tinyglobby";
import { expect, it } from "vitest";
import { ROOT } from "../../../scripts/workspace.mjs";

function textOf(...patterns: string[]): string {
  const files = globSync(patterns, { cwd: ROOT, absolute: true, ignore: ["**/node_modules/**"] });
  return files.map((file) => readFileSync(file, "utf8")).join("\n");
}

it("refuses a wrong program for each default error", () => {
  const tests = textOf("test/operations/default-errors/*.test.ts");
  const refused = new Set([...tests.matchAll(/expectRefusal\(\s*"(\w+)"/g)].map((match) => match[1]));
  expect(WARNING_CODES.filter((code) => isDefaultError(code) && !refused.has(code))).toEqual([]);
});

it("names each code in a test", () => {
  const tests = textOf("{test,packages,examples}/**/*.test.ts", "test/**/*.backend.ts");
  expect(WARNING_CODES.filter((code) => !tests.includes(code))).toEqual([]);
});
