/**
 * `npm run programs`: random programs, whose functions fit the shapes of their rows, against the same over arrays. The shortest ones with another answer are printed.
 *
 * - `--count 2000` from `--seed 1` on
 * - `--rows 5000` at most in a source
 * - `--master local[2]`
 */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { VolleyContext } from "volley";
import { differenceIn, programOf } from "./program.ts";

const SHOWN_MAX = 14;

const option = (value: string) => ({ type: "string", default: value }) as const;
const { values } = parseArgs({
  options: { count: option("2000"), seed: option("1"), rows: option("5000"), master: option("local[2]") },
});
const folder = mkdtempSync(join(tmpdir(), "volley-programs-"));
process.on("exit", () => rmSync(folder, { recursive: true }));

const vc = await VolleyContext.create({ master: values.master });
const found: string[] = [];
for (let seed = Number(values.seed); seed < Number(values.seed) + Number(values.count); seed++) {
  const program = programOf(seed, Number(values.rows));
  const difference = await differenceIn(program, vc, join(folder, "lines"));
  if (difference !== undefined) found.push(`seed ${seed}\n${program.body}\n${difference.slice(0, 700)}\n`);
}
await vc.stop();
for (const report of found.sort((a, b) => a.length - b.length).slice(0, SHOWN_MAX)) console.log(report);
console.log(`${values.count} programs, ${found.length} with another answer`);
process.exitCode = found.length > 0 ? 1 : 0;
