/**
 * Switches on Node's compile cache for the packages that a slot loads. It is stored beside Volley's own code cache, in a directory
 * that only the user can write, because its files are run as code. A read-only installation runs without it.
 */

import { lstatSync, mkdirSync } from "node:fs";
import module from "node:module";
import { dirname } from "node:path";
import { fileURLToPath } from "node:url";

const WRITABLE_BY_OTHERS = 0o022;

export function enableCompileCache(): void {
  if (process.env["VOLLEY_CODE_CACHE"] === "off") return;
  const user = process.getuid?.();
  const directory = fileURLToPath(new URL(`../.code-cache/packages-${user ?? "user"}`, import.meta.url));
  // Not recursive, because a cluster host removes its copy of the program before its processes exit.
  makeDirectory(dirname(directory), 0o777);
  makeDirectory(directory, 0o700);
  if (isPrivate(directory, user)) module.enableCompileCache(directory);
}

/** Writes the code of the modules that were compiled since the last call. A thread that is terminated would write none. */
export function saveCompileCache(): void {
  module.flushCompileCache();
}

function makeDirectory(path: string, mode: number): void {
  try {
    mkdirSync(path, { mode });
  } catch {
    // It exists already, or the installation is read-only. `isPrivate` tells which.
  }
}

function isPrivate(directory: string, user: number | undefined): boolean {
  try {
    const stats = lstatSync(directory);
    return (
      stats.isDirectory() && (user === undefined || (stats.uid === user && (stats.mode & WRITABLE_BY_OTHERS) === 0))
    );
  } catch {
    // The cache is optional.
    return false;
  }
}
