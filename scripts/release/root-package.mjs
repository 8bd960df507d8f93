/**
 * Lets the repository be installed from a Git URL. Package managers then pack its root, in a temporary clone, so `prepare` and
 * `prepack` run this file to turn the root into `packages/volley`. In any other clone, `.npmrc` keeps both from running.
 */
import { cpSync, existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { ROOT, readJson } from "../workspace.mjs";

const COPIED = ["bin", "deploy", "dist", "llms.txt"];
/** The root has these pages for contributors beside the guide. */
const LEFT_OUT = ["!docs/internals", "!docs/.vitepress", "!docs/package*.json"];

/**
 * Returns the text of the root's package.json, with the fields that a package manager reads before it runs a script. It has no
 * `exports`, because `import "volley"` would then find the root from any file outside a workspace.
 */
export function rootManifest() {
  const { workspaces, scripts, overrides, devDependencies } = readJson("package.json");
  const { name, version, type, license, engines, bin, files, dependencies } = readJson("packages/volley/package.json");
  const shared = { name, version, private: true, type, license, engines, bin, files: [...files, ...LEFT_OUT] };
  return textOf({ ...shared, workspaces, scripts, dependencies, overrides, devDependencies });
}

function textOf(manifest) {
  return `${JSON.stringify(manifest, null, 2)}\n`;
}

async function turnIntoPackage() {
  // Some package managers run both scripts, and a clone that has been built is a working copy, which must stay as it is.
  if (existsSync(join(ROOT, "packages/volley/dist"))) return;
  const { files } = readJson("package.json");
  await import("../build.mjs");
  for (const name of COPIED) cpSync(join(ROOT, "packages/volley", name), join(ROOT, name), { recursive: true });
  const { devDependencies: _workspaces, ...published } = readJson("packages/volley/package.json");
  writeFileSync(join(ROOT, "package.json"), textOf({ ...published, files }));
}

if (process.argv[1] === fileURLToPath(import.meta.url)) await turnIntoPackage();
