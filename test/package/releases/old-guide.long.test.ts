// Needs Java.
/**
 * The programs of a8bf69ec's guide print, on this build, what their pages stated. record-programs.ts has recorded the
 * pages. docs/internals/releasing.md says what to do if one fails.
 */

import { copyFileSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { globSync } from "tinyglobby";
import { expect, it, vi } from "vitest";
import { ROOT } from "../../../scripts/workspace.mjs";
import { blocksOf, guideBlocks, programsOf } from "../../docs/code-blocks/guide.ts";
import { expectStatedOutput, GuideProject } from "../../docs/code-blocks/guide-project.ts";
import { SETUPS } from "../../docs/code-blocks/guide-setups.ts";
import { INSTALL_TIMEOUT_MS } from "../../kit/install.ts";
import { restoreFiles } from "../../kit/recorded-files.ts";

const sample = mkdtempSync(join(tmpdir(), "volley-old-guide-"));
restoreFiles(new URL("programs-a8bf69ec.gz", import.meta.url), sample);
const pages = globSync("**/*.md", { cwd: sample }).sort();
const blocks = pages.flatMap((page) => blocksOf(page, upgraded(readFileSync(join(sample, page), "utf8"))));
const programs = programsOf(blocks);
rmSync(sample, { recursive: true });

/**
 * Applies two steps of CHANGELOG.md. A program that prints the result of a Delta save takes `.version`. One that catches the error
 * for a CSV column with two readings expects its new code.
 */
function upgraded(page: string): string {
  return page
    .replace(/(await .*\.saveAsDeltaTable\(.*\))(?=\);\s*\/\/ (?:1 )?\{ version)/g, "{ version: ($1).version }")
    .replace(/(read\.csv\("days\.csv"\)\.orderBy.*\/\/ )SQL_ANALYSIS/, "$1INVALID_DATA");
}

// Setups also run the SQL and the commands of a program's page, which must be the old page.
vi.mock("../../docs/code-blocks/guide.ts", { spy: true });
vi.mocked(guideBlocks).mockReturnValue(blocks);

it("finds every program of the recording", () => {
  expect(programs).toHaveLength(96);
});

for (const program of programs) {
  it(`${program.name} gives its old output`, { timeout: INSTALL_TIMEOUT_MS }, async () => {
    // The README's program reads the license, which the package has only after it has been packed.
    if (program.page === "README.md") copyFileSync(join(ROOT, "LICENSE"), join(ROOT, "packages/volley/LICENSE"));
    const project = new GuideProject();
    if (program.setup === undefined) expectStatedOutput(program, await project.run(program.source).ended);
    else await SETUPS[program.setup]!(program, project);
  });
}
