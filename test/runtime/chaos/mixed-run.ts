/**
 * Runs mixed-victim.ts once. Every action must be correct or cancelled on request, and the script must end in time and
 * leak nothing.
 */

import { mkdirSync, rmSync } from "node:fs";
import { ScriptProcess } from "../../kit/script-process.js";

/** Actions per run, independent of the machine's speed. */
const ACTIONS = 30;
const LIMIT_MS = 90_000;

export interface MixedRun {
  readonly counts: Readonly<Record<string, number>>;
  readonly violations: readonly string[];
}

/** `directory` is created and then removed. */
export async function mixedRun(script: string, directory: string, seed: number): Promise<MixedRun> {
  mkdirSync(directory);
  const victim = new ScriptProcess(script, [String(seed), String(ACTIONS)], directory, LIMIT_MS, () => {});
  const { code, lines, stderr, hung } = await victim.ended;
  const reports = lines.map((line) => JSON.parse(line) as { problem?: string; counts?: Record<string, number> });
  const violations = reports.flatMap(({ problem }) => problem ?? []);
  if (hung) violations.push(`it did not end within ${LIMIT_MS} ms`);
  else if (code !== 0 || stderr !== "") violations.push(`it exited with ${code} and printed ${stderr}`);
  const left = victim.left();
  if (left.length > 0) violations.push(`it left ${left.join(", ")}`);
  rmSync(directory, { recursive: true });
  return { counts: reports.at(-1)?.counts ?? {}, violations };
}
