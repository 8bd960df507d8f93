/**
 * `npm run corpus -- [folder...]`: functions that others have written, for anything, are given to operators; the answers must be those of arrays. A grammar makes only
 * what its author has thought of. By default the functions of `node_modules`. They are run: name only folders that you trust.
 *
 * - `--count 1000` of them, drawn by `--seed 1`; a thousand take some minutes
 */

import { parseArgs } from "node:util";
import { mixSeed } from "@volley/engine/lib/prng.js";
import { checkFunction, standsAlone } from "./check-function.ts";
import { functionsIn } from "./functions-in.ts";

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: { count: { type: "string", default: "1000" }, seed: { type: "string", default: "1" } },
});
const { texts, unreadFiles } = functionsIn(positionals.length > 0 ? positionals : ["node_modules"]);
const fit = [...texts].filter(standsAlone);
const chosen = fit.filter((_, index) => mixSeed(Number(options.seed), index) % fit.length < Number(options.count));
console.log(
  `${fit.length} of ${texts.size} functions stand alone, ${chosen.length} are tried; ${unreadFiles} files could not be read`,
);

let [allJobs, differences] = [0, 0];
for (const text of chosen) {
  const { jobs, difference } = await checkFunction(text);
  allJobs += jobs;
  if (difference !== undefined) console.log(`${++differences}. ${text.replace(/\s+/g, " ")}\n   ${difference}`);
}
console.log(`${allJobs} jobs, ${differences} functions with another answer`);
process.exitCode = differences > 0 ? 1 : 0;
