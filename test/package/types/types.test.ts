/** The type tests compile within a budget of instantiations, because each one slows down users' editors. */

import { execFile } from "node:child_process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { expect, test } from "vitest";

/** Slightly more than the 17,400 last measured for the programs alone (TypeScript 7.1). */
const INSTANTIATIONS_MAX = 17_900;

/** Runs single-threaded, because multiple threads count shared instantiations repeatedly. */
async function report(project: string): Promise<string> {
  const tsc = fileURLToPath(new URL("../../../node_modules/typescript/bin/tsc", import.meta.url));
  const path = fileURLToPath(new URL(project, import.meta.url));
  const args = [tsc, "-p", path, "--extendedDiagnostics", "--singleThreaded"];
  const { stdout } = await promisify(execFile)(process.execPath, args).catch((error: { stdout: string }) => error);
  return stdout;
}

const instantiationsOf = (text: string) => Number(/Instantiations:\s+(\d+)/.exec(text)?.[1]);

test("pipelines infer without annotation, misuse does not compile, within a budget of instantiations", async () => {
  // The engine's own sources are among the files of both.
  const [programs, empty] = await Promise.all([report("tsconfig.json"), report("tsconfig.empty.json")]);
  expect(programs.split("\n").filter((line) => /error TS/.test(line))).toEqual([]);
  const added = instantiationsOf(programs) - instantiationsOf(empty);
  expect(added).toBeGreaterThan(0);
  expect(added).toBeLessThan(INSTANTIATIONS_MAX);
});
