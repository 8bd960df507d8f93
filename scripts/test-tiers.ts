/** Says which tests run when. The place and the name of a file decide its tier; see "Tests" in docs/internals/HACKING.md. */
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "./workspace.mjs";

export type Tier = "fast" | "slow" | "long" | "limits";

/** CI runs each long test that needs no Java once in this many days. */
const DAYS_PER_ROUND = 10;
const SECONDS_PER_DAY = 86_400;

/** A name such as `a.long.test.ts` states its tier. Otherwise a test is fast beside its source, and slow in `test/`. */
export function tierOf(path: string): Tier {
  const stated = /\.(fast|slow|long|limits)\.test\.ts$/.exec(path)?.[1] as Tier | undefined;
  return stated ?? (path.startsWith("test/") ? "slow" : "fast");
}

/** Returns every tenth file, so that ten consecutive days have each file once. */
export function shareOfDay(files: readonly string[], day: number): string[] {
  return files.toSorted().filter((_, index) => index % DAYS_PER_ROUND === day % DAYS_PER_ROUND);
}

/** Returns the long tests that CI runs. The day is that of the last commit, so a developer gets the same ones. */
export function dailyTests(longFiles: readonly string[]): string[] {
  const seconds = Number(execFileSync("git", ["log", "-1", "--format=%ct"], { cwd: ROOT, encoding: "utf8" }));
  const withoutJava = longFiles.filter((path) => !readFileSync(join(ROOT, path), "utf8").startsWith("// Needs Java."));
  return shareOfDay(withoutJava, Math.floor(seconds / SECONDS_PER_DAY));
}
