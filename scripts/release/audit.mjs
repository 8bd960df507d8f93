/** `npm run release audit`: runs `npm audit` on the npm packages in the SBOM, which a user's own audit cannot see. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { DIST, readJson } from "../workspace.mjs";

const dependencies = {};
const packages = { "": { dependencies } };
for (const [index, { purl = "" }] of readJson(join(DIST, "sbom.cdx.json")).components.entries()) {
  const [, name, version] = /^pkg:npm\/(.+)@(.+)$/.exec(decodeURIComponent(purl)) ?? [];
  if (name === undefined) continue;
  // Aliases allow several versions of one package.
  dependencies[`bundled-${index}`] = `npm:${name}@${version}`;
  packages[`node_modules/bundled-${index}`] = { name, version };
}

const project = mkdtempSync(join(tmpdir(), "volley-audit-"));
writeFileSync(join(project, "package.json"), JSON.stringify({ dependencies }));
writeFileSync(join(project, "package-lock.json"), JSON.stringify({ lockfileVersion: 3, packages }));
console.log(`auditing ${Object.keys(dependencies).length} bundled packages`);
process.exitCode =
  spawnSync("npm", ["audit", ...process.argv.slice(2)], { cwd: project, stdio: "inherit" }).status ?? 1;
rmSync(project, { recursive: true });
