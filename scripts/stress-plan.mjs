/** Which stress suites run together, and how the nightly workflow divides their seeds. */
import { COMMANDS } from "./commands.mjs";

/** These suites take a checkout of another project as an argument. */
const NEED_A_CHECKOUT = ["consensus-tables", "file-corpus", "graphalytics", "iceberg-corpus"];

export const STRESS_SUITES = Object.keys(COMMANDS.stress).filter(
  (name) => name !== "all" && !NEED_A_CHECKOUT.includes(name),
);

/** Returns the jobs of one night. Different nights, which are numbered from 0, have no seed in common. */
export function nightlyShards(night) {
  return STRESS_SUITES.flatMap((suite) => {
    const { numSeeds, numShards } = COMMANDS.stress[suite];
    if (numSeeds === undefined) return [{ suite, seeds: "" }];
    const seedsBefore = (shard) => night * numSeeds + Math.round((shard * numSeeds) / numShards);
    return Array.from({ length: numShards }, (_, shard) => ({
      suite,
      seeds: `${seedsBefore(shard) + 1}-${seedsBefore(shard + 1)}`,
    }));
  });
}
