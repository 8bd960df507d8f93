/** `npm run build`: builds the declarations and the bundles. Afterwards `npm pack -w packages/volley` creates the tarball. */
import { join } from "node:path";
import { IDENTITY } from "./release/identity.mjs";
import { ensureReady } from "./setup.mjs";
import { ROOT } from "./workspace.mjs";

await ensureReady();
// A static import would fail in a fresh clone, where the packages that these modules use are not installed yet.
const { buildTypes } = await import("./build-types.mjs");
const { writePackageDocuments } = await import("./release/package-documents.mjs");

console.log(`build: ${buildTypes()} declaration files`);
writePackageDocuments(join(ROOT, "packages/volley"), IDENTITY);
