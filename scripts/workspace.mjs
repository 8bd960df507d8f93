/** Paths and tables that the build scripts share. Imports only Node built-ins, because it is loaded before `npm ci`. */
import { readFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";

/**
 * The workspaces that are published as subpaths of the `volley` package. To add a library, add its name here:
 * `packages/<name>/src/index.ts` is then bundled, typed and documented as `volley/<name>`. See docs/HACKING.md.
 */
export const LIBRARIES = ["consensus"];

export const ROOT = resolve(dirname(fileURLToPath(import.meta.url)), "..");
export const DIST = join(ROOT, "packages/volley/dist");

export function readJson(path) {
  return JSON.parse(readFileSync(resolve(ROOT, path), "utf8"));
}

/** Returns the packages that npm installs next to `volley`. They are imported at run time instead of being bundled. */
export function externalPackages() {
  const { dependencies, peerDependencies } = readJson("packages/volley/package.json");
  return Object.keys({ ...dependencies, ...peerDependencies });
}
