/** Runs the examples, which include a program of each library, on machines with many cores. */

import { readdirSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect, it } from "vitest";
import { runOnMachine } from "../../kit/run-on-machine.ts";
import { chooseSeeds } from "../../kit/seeds.ts";
import { useStrictWarnings } from "../../kit/warnings.ts";

useStrictWarnings();

const EXAMPLES = resolve(import.meta.dirname, "../../../examples");
/** These need a server, a model or arguments. Their own tests provide those. */
const NEEDS_SETUP = /postgres|embeddings|npm-logs/;
const names = readdirSync(EXAMPLES).filter((file) => file.endsWith(".ts") && !NEEDS_SETUP.test(file));

const MACHINES = [
  { cores: 16, gibibytes: 16 },
  { cores: 64, gibibytes: 256 },
];
/** A seed runs each example on one of the machines, and the next seed on the other. */
const runs = chooseSeeds("1").flatMap((seed) =>
  names.map((name, index) => ({ name, machine: MACHINES[(index + seed) % MACHINES.length] })),
);

it.each(runs)(
  "$name on $machine.cores cores ends without advice about its partitions",
  { timeout: 600_000 },
  async ({ name, machine }) => {
    const { stdout, stderr } = await runOnMachine(machine, join(EXAMPLES, name));
    expect(stdout).not.toBe("");
    expect(stdout + stderr).not.toMatch(/The stage used only \d+ of/);
  },
);
