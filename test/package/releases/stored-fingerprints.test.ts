/**
 * `memoize` and `durable` store a fingerprint of the user's code, which an upgrade must not change. Each program runs in plain
 * Node over the files that bd6317e3 wrote for it. If it finds another fingerprint, it fails or stores further files.
 */

import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { globSync } from "tinyglobby";
import { expect, it } from "vitest";
import { temporaryDirectory } from "../../kit/marker-files.ts";
import { restoreFiles } from "../../kit/recorded-files.ts";

it.each([
  ["memoize knows each kind of function and class", "stored-functions", "*/results/*"],
  ["durable knows each operator", "stored-operators", "*/*/_plan"],
])("%s", async (_, name, pattern) => {
  const directory = temporaryDirectory();
  restoreFiles(new URL(`${name}.gz`, import.meta.url), directory);
  const stored = globSync(pattern, { cwd: directory }).sort();
  expect(stored).not.toEqual([]);

  // The samples were recorded without these variables, which are part of what identifies a function.
  const env = { ...process.env, TZ: undefined, LANG: undefined, LC_ALL: undefined };
  await promisify(execFile)(process.execPath, [join(import.meta.dirname, `${name}.mjs`), directory], { env });

  expect(globSync(pattern, { cwd: directory }).sort()).toEqual(stored);
});
