/**
 * Files and packages that user functions need on executors (Spark's addFile, addPyFile). This module checks that
 * they exist when they are added, rather than in a task. `cluster/code/` sends them to other hosts.
 */

import { accessSync, constants } from "node:fs";
import { createRequire } from "node:module";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { VolleyError } from "@volley/engine/lib/errors.js";

export class AddedCode {
  readonly #files = new Set<string>();
  readonly #packages = new Set<string>();

  /** Returns the absolute path at which executors can read the file. Throws FILE_NOT_FOUND or FILE_UNREADABLE. */
  addFile(path: string): string {
    if (typeof path !== "string" || path === "")
      throw new VolleyError("INVALID_ARGUMENT", "addFile takes a file's path");
    const absolute = path.startsWith("file:") ? fileURLToPath(path) : resolve(path);
    try {
      accessSync(absolute, constants.R_OK);
    } catch (cause) {
      const missing = (cause as NodeJS.ErrnoException).code === "ENOENT";
      const why = missing ? "there is no such file" : "the file cannot be read";
      throw new VolleyError(missing ? "FILE_NOT_FOUND" : "FILE_UNREADABLE", `addFile: ${absolute}: ${why}`, { cause });
    }
    this.#files.add(absolute);
    return absolute;
  }

  /** Throws INVALID_ARGUMENT if the package cannot be resolved from the working directory. */
  addPackage(specifier: string): void {
    if (typeof specifier !== "string" || specifier === "") {
      throw new VolleyError("INVALID_ARGUMENT", "addPackage takes a package's name");
    }
    const require = createRequire(join(process.cwd(), "volley-resolves-from-here.js"));
    const directories = require.resolve.paths(specifier) ?? [];
    const found = directories.some((directory) => exists(join(directory, specifier, "package.json")));
    if (!found) {
      throw new VolleyError(
        "INVALID_ARGUMENT",
        `addPackage: cannot find the package ${JSON.stringify(specifier)} in the node_modules of ${process.cwd()} or its parents; install it first`,
      );
    }
    this.#packages.add(specifier);
  }

  get files(): readonly string[] {
    return [...this.#files];
  }

  get packages(): readonly string[] {
    return [...this.#packages];
  }
}

function exists(path: string): boolean {
  try {
    accessSync(path, constants.R_OK);
    return true;
  } catch {
    // A missing file is an expected result, not an error.
    return false;
  }
}
