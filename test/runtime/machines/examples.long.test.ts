/** Runs the examples, which include a program of each library, on machines with many cores. */

import { readdirSync } from "node:fs";
import { join, resolve } from "node:path";
import { describe, expect, it } from "vitest";
import { runOnMachine } from "../../kit/run-on-machine.ts";
import { useStrictWarnings } from "../../kit/warnings.ts";

useStrictWarnings();

const EXAMPLES = resolve(import.meta.dirname, "../../../examples");
/** These need a server, a model or arguments. Their own tests provide those. */
const NEEDS_SETUP = /postgres|embeddings|npm-logs/;
const names = readdirSync(EXAMPLES).filter((file) => file.endsWith(".ts") && !NEEDS_SETUP.test(file));

describe.each([
  { cores: 16, gibibytes: 16 },
  { cores: 64, gibibytes: 256 },
])("on $cores cores", (machine) => {
  it.each(names)("%s ends without advice about its partitions", { timeout: 600_000 }, async (name) => {
    const { stdout, stderr } = await runOnMachine(machine, join(EXAMPLES, name));
    expect(stdout).not.toBe("");
    expect(stdout + stderr).not.toMatch(/The stage used only \d+ of/);
  });
});
