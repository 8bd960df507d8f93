/** `npm run build`: builds the declarations and the bundles. Afterwards `npm pack -w packages/volley` creates the tarball. */
import { spawnSync } from "node:child_process";
import { copyFileSync } from "node:fs";
import { join } from "node:path";
import { buildTypes } from "./build-types.mjs";
import { ensureReady } from "./setup.mjs";
import { LIBRARIES, ROOT } from "./workspace.mjs";

await ensureReady();

const tsc = join(ROOT, "node_modules/typescript/bin/tsc");
const projects = ["volley", ...LIBRARIES].map((name) => `packages/${name}`);
const { status } = spawnSync(process.execPath, [tsc, "-b", ...projects], { cwd: ROOT, stdio: "inherit" });
if (status !== 0) process.exit(status ?? 1);
console.log(`build: ${buildTypes()} declaration files`);
for (const name of ["LICENSE", "NOTICE", "README.md"])
  copyFileSync(join(ROOT, name), join(ROOT, "packages/volley", name));
