/** The files of this installation that cluster hosts run: the boot script, and the program that it downloads. */

import { existsSync, readdirSync, readFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { gzip } from "node:zlib";
import { readManifest } from "@volley/capture/references/package-contents.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { PROGRAM_FORMAT, type Program } from "./boot.js";
import type { BootOptions } from "./boot-options.js";

const NODE_MIN = "26.15";
/** This module runs as part of `dist/index.cjs`, or from its source file in tests. */
const DIST_CANDIDATES = ["./", "../../../volley/dist/"];

/** Returns the directory that contains the built bundles. */
export function distDirectory(): string {
  const directories = DIST_CANDIDATES.map((candidate) => fileURLToPath(new URL(candidate, import.meta.url)));
  const found = directories.find((directory) => existsSync(join(directory, "entries/boot.cjs")));
  if (found !== undefined) return found;
  throw new VolleyError("NO_EXECUTORS", "the built file entries/boot.cjs is missing: run `npm run build`");
}

/** Returns the version of the installed package, or "" if it has been bundled into the program. */
export function volleyVersion(): string {
  const directories = DIST_CANDIDATES.map((candidate) => fileURLToPath(new URL(candidate, import.meta.url)));
  const manifest = directories.map((dist) => readManifest(dirname(dist))).find((each) => each?.bin?.volley);
  return String(manifest?.["version"] ?? "");
}

/**
 * Returns the arguments with which `node` runs an executor on any host. They contain the whole boot script. The process
 * exits with 0 when the application ends, or with 1 and an error code on stderr. SIGTERM decommissions the executor.
 *
 * @example const command = ["node", ...bootArguments({ ...application.bootOptions(executor), secretFile })];
 */
export function bootArguments(options: BootOptions): string[] {
  return ["-e", bootScript(), JSON.stringify(options)];
}

/** Returns the boot script. Saved as a `.cjs` file, it runs as `node FILE OPTIONS_AS_JSON`. */
export function bootScript(): string {
  return readFileSync(join(distDirectory(), "entries/boot.cjs"), "utf8");
}

/** Returns the response to GET /v1/program: every entry, and the bundles that entries load on an executor. */
export async function packProgram(): Promise<Buffer> {
  const dist = distDirectory();
  const entries = readdirSync(join(dist, "entries")).filter((name) => name !== "boot.cjs");
  // Slots use a library's one bundle, unless it has another for them.
  const bundleOf = (name: string) => (existsSync(join(dist, "code", name)) ? name : name.replace(/^library-/, ""));
  const bundles = entries.map((name) => `code/${bundleOf(name)}`);
  const modules = ["code/module.wasm", "code/parquet_wasm_bg.wasm"];
  const names = [...entries.map((name) => `entries/${name}`), ...bundles, ...modules];
  // The package's manifest makes Node treat `.js` entries as ES modules.
  const files: Record<string, string> = { [join(dist, "package.json")]: JSON.stringify({ type: "module" }) };
  for (const path of names.map((name) => join(dist, name)).filter(existsSync))
    files[path] = await readFile(path, "latin1");
  const launcher = join(dist, "entries/launcher.cjs");
  const program: Program = { format: PROGRAM_FORMAT, node: NODE_MIN, launcher, files };
  return promisify(gzip)(JSON.stringify(program), { level: 1 });
}
