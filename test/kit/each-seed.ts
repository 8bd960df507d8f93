import { relative } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { SeedProgress } from "./seeds.ts";

/** Returns the command that runs the current test file. */
export function commandOfTestFile(): string {
  return `npm test -- ${relative(".", expect.getState().testPath ?? ".")}`;
}

/** Defines one test per seed. `%i` in `name` stands for the seed. */
export function itEachSeed(
  seeds: readonly number[],
  name: string,
  run: (seed: number) => unknown,
  timeout?: number,
): void {
  let progress: SeedProgress | undefined;
  it.each(seeds)(
    name,
    async (seed) => {
      progress ??= new SeedProgress(seeds, commandOfTestFile());
      const own = progress;
      onTestFinished(({ task }) => own.finish(seed, task.result?.state !== "fail"));
      await run(seed);
    },
    timeout,
  );
}
