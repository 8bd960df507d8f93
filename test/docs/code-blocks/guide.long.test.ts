// Needs Java.
/** The programs in docs/ run on the built package, and print the stated output. */

import { copyFileSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { buildTypes } from "../../../scripts/build-types.mjs";
import { ROOT } from "../../../scripts/workspace.mjs";
import { INSTALL_TIMEOUT_MS } from "../../kit/install.ts";
import { blocksOf, FAST_PAGES, guideBlocks, programsOf } from "./guide.ts";
import { expectStatedOutput, GuideProject, importsClient } from "./guide-project.ts";
import { SETUPS } from "./guide-setups.ts";

const programs = programsOf(guideBlocks());
const readmeBlocks = blocksOf("README.md", readFileSync(join(ROOT, "README.md"), "utf8"));
const readmeProgram = readmeBlocks[0]!.text;

it("the programs that import a client compile against the published types", { timeout: INSTALL_TIMEOUT_MS }, () => {
  const project = new GuideProject();
  project.addClients();
  // The packaging test rewrites the package's own copy of the types, possibly at the same time.
  buildTypes(project.directory);
  project.expectToCompile(programs.filter(importsClient), project.directory);
});

for (const program of programs.filter(({ page }) => !FAST_PAGES.includes(page))) {
  const { name, setup, source } = program;
  if (setup === undefined) {
    it(`${name} prints the stated output`, { timeout: 180_000 }, async () => {
      expectStatedOutput(program, await new GuideProject().run(source).ended);
    });
  } else {
    it(`${name} runs with the setup ${setup}`, { timeout: INSTALL_TIMEOUT_MS }, async () => {
      expect(Object.keys(SETUPS)).toContain(setup);
      await SETUPS[setup]!(program, new GuideProject());
    });
  }
}

it("the README's program prints the stated output, and needs no other package", {
  timeout: 180_000,
}, async () => {
  // The program reads the license, which the package has only after it has been packed.
  copyFileSync(join(ROOT, "LICENSE"), join(ROOT, "packages/volley/LICENSE"));
  const { stdout, stderr } = await new GuideProject().run(readmeProgram).ended;
  expect(stdout.trim(), stderr).toBe(readmeBlocks[1]!.text.trim());
  expect(readmeProgram).not.toMatch(/(from "|node_modules\/)(?!volley["/])/);
});
