/** Asks Node which file of a package a specifier names. `import` and `require` may load different builds. */

import { existsSync, realpathSync } from "node:fs";
import { createRequire, Module } from "node:module";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { errorCode } from "@volley/storage/local/file-store.js";

type Resolve = (specifier: string) => string;

/** The URL keeps this module out of the lists of the program's files. */
const RESOLVER_SOURCE = "export const { resolve } = import.meta;\n//# sourceURL=volley:resolver";
const directoryToResolve = new Map<string, Resolve>();

/** Returns the exports of an ES module. Node's own loader returns a module that is already loaded without running it. */
export function compileModule(file: string, source: string): unknown {
  const found = new Module(file) as NodeJS.Module & { _compile(source: string, file: string, format: string): void };
  found.filename = file;
  found._compile(source, file, "module");
  return found.exports;
}

/** Returns the file that `import` loads in the file `from`, or undefined if there is none. */
export function importedFile(specifier: string, from: string): string | undefined {
  try {
    const url = resolverIn(dirname(from))(specifier);
    const path = url.startsWith("file:") ? fileURLToPath(url) : "";
    return existsSync(path) ? realpathSync(path) : undefined;
  } catch {
    // The package is not installed, or a test runner has replaced Node's loader. Callers then ask `require`.
    return undefined;
  }
}

/** `import.meta.resolve` takes another parent only under a flag, so each directory gets a module of its own, in memory. */
function resolverIn(directory: string): Resolve {
  let resolve = directoryToResolve.get(directory);
  if (resolve === undefined) {
    ({ resolve } = compileModule(join(directory, "volley-resolver.mjs"), RESOLVER_SOURCE) as { resolve: Resolve });
    directoryToResolve.set(directory, resolve);
  }
  return resolve;
}

/** Returns the file that `require` loads in the file `from`, or that `import` loads if the package has no other build. */
export function requiredFile(specifier: string, from: string): string | undefined {
  try {
    return createRequire(from).resolve(specifier);
  } catch (error) {
    if (errorCode(error) === undefined) throw error;
    // The error has a path if the manifest names a build that a deployment has left out.
    const isInstalled = errorCode(error) === "ERR_PACKAGE_PATH_NOT_EXPORTED" || "path" in Object(error);
    return isInstalled ? importedFile(specifier, from) : undefined;
  }
}
