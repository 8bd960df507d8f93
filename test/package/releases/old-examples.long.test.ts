// Needs Java.
/**
 * The examples of a8bf69ec print, on this build, what they printed on that one. record-programs.ts has recorded both.
 * docs/internals/releasing.md says what to do if one fails.
 */

import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { globSync } from "tinyglobby";
import { expect, it } from "vitest";
import { GuideProject } from "../../docs/code-blocks/guide-project.ts";
import { INSTALL_TIMEOUT_MS } from "../../kit/install.ts";
import { restoreFiles } from "../../kit/recorded-files.ts";
import { NOT_RUN, runExample } from "./run-example.ts";

const RECORDING = new URL("programs-a8bf69ec.gz", import.meta.url);

/** For the examples whose output depends on timing, or is not all promised, these return the part to compare. */
const STABLE_PART: Readonly<Record<string, (output: string) => unknown>> = {
  // The flights of each batch vary from run to run, also on a8bf69ec. Their sum and the final state do not.
  "kafka-to-postgres": (output) => ({
    numFlights: (output.match(/\d+(?= flights)/g) ?? []).reduce((sum, count) => sum + Number(count), 0),
    end: /\d+ airports, \d+ offsets behind\n$/.exec(output)?.[0],
  }),
  // It ends with a summary of times and sizes.
  "pagerank-wordnet": (output) => output.split(/^\d+ jobs, /m)[0],
  // Any replica may win an election.
  "replicated-key-value": (output) => output.replaceAll(/\b[abc]\b|\d+ ms/g, "..."),
  // The client writes for as long as the upgrades take, and the replicas are listed in the order in which they started.
  "rolling-upgrade": (output) => {
    const count = /counted (\d+)/.exec(output)?.[1];
    const lines = output.replaceAll(new RegExp(`(?<=counted |visits,)${count}\\b`, "g"), "all").split("\n");
    return lines.sort();
  },
  // The table follows a plan, whose wording is not promised.
  "sql-flights": (output) => output.slice(output.indexOf("+---")),
};

const sample = mkdtempSync(join(tmpdir(), "volley-old-examples-"));
restoreFiles(RECORDING, sample);
const examples = globSync("examples/*.ts", { cwd: sample }).map((path) => basename(path, ".ts"));
rmSync(sample, { recursive: true });

it("finds every example of the recording", () => {
  expect(examples).toHaveLength(49);
});

for (const name of examples) {
  if (name in NOT_RUN) {
    it.skip(`${name} is not run, because ${NOT_RUN[name]}`);
    continue;
  }
  it(`${name} gives its old output`, { timeout: INSTALL_TIMEOUT_MS }, async () => {
    const { directory } = new GuideProject();
    restoreFiles(RECORDING, directory);
    const stablePart = STABLE_PART[name] ?? String;
    const oldOutput = readFileSync(join(directory, `outputs/${name}.txt`), "utf8");
    expect(stablePart(await runExample(directory, name))).toEqual(stablePart(oldOutput));
  });
}
