/**
 * [SEEDS=1-10000] npm run stress consensus-sim -- [--protocol=raft|paxos]
 *
 * Runs the consensus simulator and prints the command that replays each failing seed.
 */

import { parseArgs } from "node:util";
import { chooseSeeds, SeedProgress } from "../../../kit/seeds.ts";
import type { Protocol } from "./cluster.js";
import { simulate } from "./simulate.js";

const { values } = parseArgs({
  options: {
    protocol: { type: "string", multiple: true, default: ["raft", "paxos"] },
  },
});
const seeds = chooseSeeds("1");

for (const protocol of values.protocol as Protocol[]) {
  const totals: Record<string, number> = {};
  let failures = 0;
  const progress = new SeedProgress(seeds, `npm run stress consensus-sim -- --protocol=${protocol}`);
  for (const seed of seeds) {
    try {
      for (const [name, value] of Object.entries(simulate(protocol, seed))) totals[name] = (totals[name] ?? 0) + value;
      progress.finish(seed, true);
    } catch (error) {
      failures++;
      console.log(seeds.length === 1 ? error : String(error));
      progress.finish(seed, false);
    }
  }
  console.log(`${protocol}: ${failures} of ${seeds.length} seeds failed`, totals);
  if (failures > 0) process.exitCode = 1;
}
