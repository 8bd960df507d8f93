/** Paths and tables that the build scripts share. Imports only Node built-ins, because it is loaded before `npm ci`. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";

export const ROOT = resolve(dirname(fileURLToPath(import.meta.url)), "..");
export const DIST = join(ROOT, "packages/volley/dist");

/**
 * The workspaces that are published as subpaths of the `volley` package: those whose package.json sets `volleyLibrary`.
 * `packages/<name>/src/index.ts` is bundled, typed and documented as `volley/<name>`. See docs/internals/libraries.md.
 */
export const LIBRARIES = readdirSync(join(ROOT, "packages"))
  .filter((name) => existsSync(join(ROOT, `packages/${name}/package.json`)))
  .filter((name) => readJson(`packages/${name}/package.json`).volleyLibrary === true)
  .sort();

/** The libraries that users can import. `formats` and `schema` serve only the core and the other libraries. */
export const PUBLIC_LIBRARIES = LIBRARIES.filter((name) => name !== "formats" && name !== "schema");

/** The source entry point of each library, by its name. */
export const LIBRARY_ENTRIES = Object.fromEntries(LIBRARIES.map((name) => [name, `packages/${name}/src/index.ts`]));

/** The source of `volley/internal`, a second entry of the library `extend` that only the other workspaces can import. */
export const INTERNAL_ENTRY = "packages/extend/src/internal.ts";

/** The source of every `volley/<name>` that a workspace can import, by its name. */
export const SUBPATH_ENTRIES = { ...LIBRARY_ENTRIES, internal: INTERNAL_ENTRY };

/**
 * @template [T=any]
 * @param {string} path relative to the root
 * @returns {T}
 */
export function readJson(path) {
  return JSON.parse(readFileSync(resolve(ROOT, path), "utf8"));
}

/** Returns the packages that npm installs next to `volley`. They are imported at run time instead of being bundled. */
export function externalPackages() {
  const { dependencies, peerDependencies } = readJson("packages/volley/package.json");
  return Object.keys({ ...dependencies, ...peerDependencies });
}

/** The oldest Node that Volley runs on, as `major.minor`. */
export const NODE_MIN = readJson("packages/volley/package.json").engines.node.replace(">=", "");

/** The version of the published package. */
export const VERSION = readJson("packages/volley/package.json").version;
