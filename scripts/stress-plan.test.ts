import { expect, it } from "vitest";
import { COMMANDS } from "./commands.mjs";
import { nightlyShards } from "./stress-plan.mjs";

it("the shards of consecutive nights run every seed exactly once", () => {
  const shards = [0, 1, 2].flatMap((night) => nightlyShards(night));
  for (const [name, command] of Object.entries(COMMANDS.stress)) {
    if (!("numSeeds" in command)) continue;
    let next = 1;
    for (const { seeds } of shards.filter(({ suite }) => suite === name)) {
      const [first, last] = seeds.split("-").map(Number);
      expect(first, name).toBe(next);
      next = Number(last) + 1;
    }
    expect(next - 1, name).toBe(3 * command.numSeeds);
  }
});
