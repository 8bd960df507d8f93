/** Stores a directory as one compressed file, which no formatter or conversion of line endings changes. */

import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import { globSync } from "tinyglobby";

/** Leaves out locks, which name the host. It never replaces a recording. */
export function recordFiles(directory: string, recording: URL): void {
  const files = globSync("**", { cwd: directory, dot: true })
    .filter((path) => !/lock|lease/i.test(path))
    .map((path) => [path, readFileSync(join(directory, path), "base64")]);
  writeFileSync(recording, gzipSync(JSON.stringify(Object.fromEntries(files))), { flag: "wx" });
}

export function restoreFiles(recording: URL, directory: string): void {
  const files = JSON.parse(String(gunzipSync(readFileSync(recording)))) as Record<string, string>;
  for (const [path, contents] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    writeFileSync(join(directory, path), contents, "base64");
  }
}
