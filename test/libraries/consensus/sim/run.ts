/**
 * npm run stress consensus-sim -- [--seeds=10000] [--seed=0] [--protocol=raft|paxos]
 *
 * Runs the consensus simulator and prints the command that replays each failing seed.
 */

import { parseArgs } from "node:util";
import type { Protocol } from "./cluster.js";
import { simulate } from "./simulate.js";

const { values } = parseArgs({
  options: {
    seed: { type: "string", default: "0" },
    seeds: { type: "string", default: "10000" },
    protocol: { type: "string", multiple: true, default: ["raft", "paxos"] },
  },
});
const [first, count] = [Number(values.seed), Number(values.seeds)];

for (const protocol of values.protocol as Protocol[]) {
  const totals: Record<string, number> = {};
  let failures = 0;
  for (let seed = first; seed < first + count; seed++) {
    try {
      for (const [name, value] of Object.entries(simulate(protocol, seed))) totals[name] = (totals[name] ?? 0) + value;
    } catch (error) {
      failures++;
      console.log(`npm run stress consensus-sim -- --protocol=${protocol} --seed=${seed} --seeds=1`);
      console.log(count === 1 ? error : `  ${error}`);
    }
  }
  console.log(`${protocol}: ${failures} of ${count} seeds failed`, totals);
  if (failures > 0) process.exitCode = 1;
}
