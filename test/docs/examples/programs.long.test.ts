/** Runs examples as programs, which must print their result and exit. */

import { execFile } from "node:child_process";
import { join, resolve } from "node:path";
import { promisify } from "node:util";
import { expect, it } from "vitest";
import { useStrictWarnings } from "../../kit/warnings.ts";

useStrictWarnings();

const EXAMPLES = resolve(import.meta.dirname, "../../../examples");

async function run(name: string): Promise<string> {
  const script = join(EXAMPLES, `${name}.ts`);
  const { stdout, stderr } = await promisify(execFile)(process.execPath, ["--import", "tsx", script]);
  expect(stderr).toBe("");
  return stdout;
}

it("word count prints ten words, and the same ones on a cluster", { timeout: 120_000 }, async () => {
  const local = await run("word-count");
  expect(local).toMatch(/^( *\d+ {2}[a-z]+\n){10}$/);
  expect(await run("external-cluster")).toBe(local);
});

it("the queue simulation and the survey of syntax trees print their answers", { timeout: 60_000 }, async () => {
  expect(await run("monte-carlo-queue")).toMatch(/^a caller waits (0\.9|1\.0)\d minutes on average\n$/);
  expect(await run("syntax-trees")).toMatch(/^\d+ files have \d+ calls, and the largest is .*\.js\n$/);
});

it("Monte Carlo pi prints a number near pi", { timeout: 60_000 }, async () => {
  const [, number] = /^pi is about ([\d.]+)\n$/.exec(await run("monte-carlo-pi")) ?? [];
  expect(Math.abs(Number(number) - Math.PI)).toBeLessThan(0.01);
});

it("the Iceberg query finds the most airports in Alaska", { timeout: 120_000 }, async () => {
  expect(await run("iceberg-query")).toMatch(/AK.*\n.*TX.*\n.*CA/);
});
