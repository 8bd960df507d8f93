/**
 * `npm run programs`: random programs, whose functions fit the shapes of their rows, against the same over arrays. Those with another answer are printed.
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

const option = (value: string) => ({ type: "string", default: value }) as const;
const { values } = parseArgs({
  options: { count: option("2000"), seed: option("1"), rows: option("5000"), master: option("local[2]") },
});
const folder = mkdtempSync(join(tmpdir(), "volley-programs-"));
process.on("exit", () => rmSync(folder, { recursive: true }));
for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => process.exit(1));

const vc = await VolleyContext.create({ master: values.master });
let differences = 0;
for (let seed = Number(values.seed); seed < Number(values.seed) + Number(values.count); seed++) {
  const program = programOf(seed, Number(values.rows));
  const difference = await differenceIn(program, vc, join(folder, "lines"));
  if (difference !== undefined)
    console.log(`${++differences}. seed ${seed}\n${program.body}\n${difference.slice(0, 700)}\n`);
  if (seed % 500 === 0) console.log(`seed ${seed} after ${process.uptime().toFixed()} s`);
}
await vc.stop();
console.log(`${values.count} programs, ${differences} with another answer`);
process.exitCode = differences > 0 ? 1 : 0;
