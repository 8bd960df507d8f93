/**
 * The versions of the optional peers that Volley supports. Its manifest accepts any version, because npm would otherwise
 * refuse to install it beside another one, even if the feature is never used.
 */

import { existsSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { warnInProcess } from "@volley/engine/lib/process-warnings.js";

/** DuckDB is not listed, because `volley/sql` requires one exact version. */
const SUPPORTED: Readonly<Record<string, readonly [oldest: string, newestMajor: number]>> = {
  "@aws-sdk/client-s3": ["3.750.0", 3],
  "@azure/identity": ["4.10.0", 4],
  "@azure/storage-blob": ["12.28.0", 12],
  "@google-cloud/storage": ["7.16.0", 9],
  "@kubernetes/client-node": ["1.4.0", 2],
  "@platformatic/kafka": ["1.35.0", 2],
  avsc: ["5.7.9", 5],
  pg: ["8.13.0", 8],
  "pg-copy-streams": ["7.0.0", 7],
  protobufjs: ["7.5.0", 8],
};

const checked = new Set<string>();

/**
 * Checks the version of a peer as it is resolved from the file `from`, and warns once if it is newer than those tested.
 *
 * @throws PACKAGE_UNAVAILABLE if it is too old
 */
export function checkPeerVersion(name: string, feature: string, from: string): void {
  const [oldest, newestMajor] = SUPPORTED[name] ?? [];
  if (oldest === undefined || newestMajor === undefined || checked.has(`${name} ${from}`)) return;
  // Many packages do not export their manifest.
  const manifest = (createRequire(from).resolve.paths(name) ?? [])
    .map((directory) => `${directory}/${name}/package.json`)
    .find((path) => existsSync(path));
  if (manifest === undefined) return;
  const { version } = JSON.parse(readFileSync(manifest, "utf8")) as { version: string };
  const install = `npm install ${name}@${newestMajor}`;
  if (version.localeCompare(oldest, "en", { numeric: true }) < 0)
    throw new VolleyError(
      "PACKAGE_UNAVAILABLE",
      `${feature} needs ${name} ${oldest} or later, but version ${version} is installed. Update it with: ${install}`,
    );
  checked.add(`${name} ${from}`);
  if (Number.parseInt(version, 10) <= newestMajor) return;
  const warning = `${feature} has not been tested with ${name} ${version}. If it fails, run: ${install}`;
  warnInProcess("UNTESTED_VERSION", warning);
}
