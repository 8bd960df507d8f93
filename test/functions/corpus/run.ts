/**
 * `npm run stress corpus -- [directory...]`: passes arbitrary third-party functions to operators and compares the results with arrays. A grammar generates only
 * the cases that its author thought of. The default directory is `node_modules`. The functions are executed, so use only directories that you trust.
 *
 * Each seed draws about a hundred functions, which take a minute.
 */

import { parseArgs } from "node:util";
import { mixSeed } from "@volley/engine/lib/math/prng.js";
import { chooseSeeds, SeedProgress } from "../../kit/seeds.ts";
import { checkFunction, isSelfContained } from "./check-function.ts";
import { functionsIn } from "./functions-in.ts";

const FUNCTIONS_PER_SEED = 100;

const { positionals } = parseArgs({ allowPositionals: true });
const { texts, unreadFiles } = functionsIn(positionals.length > 0 ? positionals : ["node_modules"]);
const eligible = [...texts].filter(isSelfContained);
console.log(`${eligible.length} of ${texts.size} functions are self-contained; ${unreadFiles} files could not be read`);

const seeds = chooseSeeds("1");
const progress = new SeedProgress(seeds, ["npm run stress corpus --", ...positionals].join(" "));
let allJobs = 0;
let differences = 0;
for (const seed of seeds) {
  const differencesBefore = differences;
  for (const text of eligible.filter((_, index) => mixSeed(seed, index) % eligible.length < FUNCTIONS_PER_SEED)) {
    const { jobs, difference } = await checkFunction(text);
    allJobs += jobs;
    if (difference === undefined) continue;
    differences++;
    console.log(`${differences}. ${text.replace(/\s+/g, " ")}\n   ${difference}`);
  }
  progress.finish(seed, differences === differencesBefore);
}
console.log(`${allJobs} jobs, ${differences} functions with a different result`);
process.exitCode = differences > 0 ? 1 : 0;
