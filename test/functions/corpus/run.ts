/**
 * `npm run stress corpus -- [directory...]`: passes arbitrary third-party functions to operators and compares the results with arrays. A grammar generates only
 * the cases that its author thought of. The default directory is `node_modules`. The functions are executed, so use only directories that you trust.
 *
 * - `--count 1000` functions, sampled with `--seed 1`; a thousand take a few minutes
 */

import { parseArgs } from "node:util";
import { mixSeed } from "@volley/engine/lib/math/prng.js";
import { checkFunction, isSelfContained } from "./check-function.ts";
import { functionsIn } from "./functions-in.ts";

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: { count: { type: "string", default: "1000" }, seed: { type: "string", default: "1" } },
});
const { texts, unreadFiles } = functionsIn(positionals.length > 0 ? positionals : ["node_modules"]);
const eligible = [...texts].filter(isSelfContained);
const chosen = eligible.filter(
  (_, index) => mixSeed(Number(options.seed), index) % eligible.length < Number(options.count),
);
console.log(
  `${eligible.length} of ${texts.size} functions are self-contained, ${chosen.length} are tried; ${unreadFiles} files could not be read`,
);

let [allJobs, differences] = [0, 0];
for (const text of chosen) {
  const { jobs, difference } = await checkFunction(text);
  allJobs += jobs;
  if (difference !== undefined) console.log(`${++differences}. ${text.replace(/\s+/g, " ")}\n   ${difference}`);
}
console.log(`${allJobs} jobs, ${differences} functions with a different result`);
process.exitCode = differences > 0 ? 1 : 0;
