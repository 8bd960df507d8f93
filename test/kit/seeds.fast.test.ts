import { afterEach, expect, it, vi } from "vitest";
import { chooseSeeds, SeedProgress } from "./seeds.ts";

afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
});

it.each([
  ["", [4, 5]],
  ["0", [0]],
  ["7-9", [7, 8, 9]],
])("SEEDS=%s selects %j", (text, seeds) => {
  vi.stubEnv("SEEDS", text);
  expect(chooseSeeds("4-5")).toEqual(seeds);
});

it.each(["9-7", "1..3", "all"])("SEEDS=%s is refused instead of running nothing", (text) => {
  vi.stubEnv("SEEDS", text);
  expect(() => chooseSeeds("1")).toThrow("a number or a range");
});

it("a failure prints the command that repeats it", () => {
  const write = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  const progress = new SeedProgress([1, 2], "npm run stress sim");
  progress.finish(1, true);
  progress.finish(2, false, "-- --log");
  expect(write.mock.calls).toEqual([["Seed 2 failed. Repeat it with: SEEDS=2 npm run stress sim -- --log\n"]]);
});
