/**
 * `npm run corpus -- [folder...]`: functions that others have written, for anything, are given to operators; the answers must be those of arrays. A grammar makes only
 * what its author has thought of. By default the functions of `node_modules`. They are run: name only folders that you trust.
 */

import { checkFunction, standsAlone } from "./check-function.ts";
import { functionsIn } from "./functions-in.ts";

const { texts, unreadFiles } = functionsIn(process.argv.length > 2 ? process.argv.slice(2) : ["node_modules"]);
const chosen = [...texts].filter(standsAlone);
console.log(`${chosen.length} of ${texts.size} functions stand alone; ${unreadFiles} files could not be read`);

let [allJobs, differences] = [0, 0];
for (const text of chosen) {
  const { jobs, difference } = await checkFunction(text);
  allJobs += jobs;
  if (difference !== undefined) console.log(`${++differences}. ${text.replace(/\s+/g, " ")}\n   ${difference}`);
}
console.log(`${allJobs} jobs, ${differences} functions with another answer`);
process.exitCode = differences > 0 ? 1 : 0;
