/** `npm run release pack`: writes the tarball to `dist/release/`, unless something that a release needs is missing. */
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { ROOT, VERSION } from "../workspace.mjs";
import { IDENTITY, identityProblems } from "./identity.mjs";
import { packTarball } from "./tarball.mjs";

const problems = identityProblems(IDENTITY);
if (!VERSION.includes("-") && !readFileSync(join(ROOT, "CHANGELOG.md"), "utf8").includes(`\n## ${VERSION}\n`))
  problems.push(`Add the section "## ${VERSION}" to CHANGELOG.md.`);

if (problems.length > 0) {
  console.error([...problems, "See docs/internals/releasing.md."].join("\n"));
  process.exitCode = 1;
} else {
  const destination = join(ROOT, "dist/release");
  rmSync(destination, { recursive: true, force: true });
  console.log(`wrote ${packTarball(IDENTITY, destination)}`);
}
