/** `npm run build`: builds the declarations and the bundles. Afterwards `npm pack -w packages/volley` creates the tarball. */
import { copyFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ensureReady } from "./setup.mjs";
import { ROOT } from "./workspace.mjs";

await ensureReady();
// A static import would fail in a fresh clone, where the packages that these modules use are not installed yet.
const { buildTypes } = await import("./build-types.mjs");
const { repositoryUrl, rewriteLinks } = await import("./markdown-links.mjs");

console.log(`build: ${buildTypes()} declaration files`);
for (const name of ["LICENSE", "NOTICE"]) copyFileSync(join(ROOT, name), join(ROOT, "packages/volley", name));
// The package does not have the files that the README links to.
const readme = rewriteLinks(readFileSync(join(ROOT, "README.md"), "utf8"), repositoryUrl);
writeFileSync(join(ROOT, "packages/volley/README.md"), readme);
