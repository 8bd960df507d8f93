import { expect, it } from "vitest";
import { shareOfDay, tierOf } from "./test-tiers.ts";

it.each([
  ["packages/sql/src/a.test.ts", "fast"],
  ["packages/sql/src/a.slow.test.ts", "slow"],
  ["test/rdd/slow-rows/a.test.ts", "slow"],
  ["test/rdd/a.fast.test.ts", "fast"],
  ["test/rdd/a.long.test.ts", "long"],
  ["test/rdd/a.limits.test.ts", "limits"],
])("%s is in the %s tier", (path, tier) => expect(tierOf(path)).toBe(tier));

it("ten consecutive days run each file once", () => {
  const files = Array.from({ length: 37 }, (_, index) => `${index}.long.test.ts`);
  const days = Array.from({ length: 10 }, (_, day) => shareOfDay(files, 20_823 + day));
  expect(days.flat().sort()).toEqual(files.sort());
  expect(Math.max(...days.map(({ length }) => length))).toBe(4);
});
