/**
 * The one form in which Volley holds the paths of data. Names are separated by `/` on every platform, as in the URLs of
 * cloud stores, so all other code may split and compare paths as strings. On Windows, whose system calls accept this
 * form, a path looks like `C:/data/a.csv` or `//server/share/a.csv`.
 *
 * Use these functions in place of those of node:path, which on Windows return backslashes and misread URLs.
 */

import nodePath, { posix } from "node:path";
import { isRemote } from "@volley/engine/lib/files/locations.js";

/** Returns the functions for one platform, so that tests can check those of Windows anywhere. */
export function pathFunctions(system: typeof posix) {
  const isWindows = system.sep === "\\";
  const rulesOf = (path: string) => (isRemote(path) ? posix : system);

  /** Converts a local path that a user or the system has written. */
  function internalPath(path: string): string {
    if (!isWindows) return path;
    return path
      .replaceAll("\\", "/")
      .replace(/^\/\/\?\/(?:(?=[a-z]:)|(UNC\/))/i, (_, share) => (share === undefined ? "" : "//"))
      .replace(/^[a-z]:/, (drive) => drive.toUpperCase());
  }

  const resolve = (...paths: string[]) => internalPath(system.resolve(...paths));

  return {
    internalPath,
    /** For local paths only. */
    resolve,
    /** Slashes in a URL are not merged, and its dot segments are not resolved, because they are part of the key. */
    join(directory: string, ...names: string[]): string {
      if (!directory.includes("://")) return internalPath(system.join(directory, ...names));
      const base = directory.replace(/\/+$/, "");
      const name = names.join("/");
      return name === "" ? base : `${base}/${name.replace(/^\//, "")}`;
    },
    dirname: (path: string) => rulesOf(path).dirname(path),
    basename: (path: string) => rulesOf(path).basename(path),
    /** Whether a local path is `directory` or inside it. Both are absolute. */
    isInside(path: string, directory: string): boolean {
      const relative = system.relative(directory, path);
      return relative.split(system.sep)[0] !== ".." && !system.isAbsolute(relative);
    },
    /** Splits a local path into its root, such as `/` or `C:/`, and the rest. The root of a relative path is undefined. */
    splitAtRoot(path: string): { root: string | undefined; rest: string } {
      const { root } = system.parse(path);
      return { root: root === "" ? undefined : resolve(root), rest: path.slice(root.length) };
    },
    /** Converts the host and the decoded path of a `file:` URL. Returns undefined if the host cannot be reached as a path. */
    pathOfFileUrl(host: string, path: string): string | undefined {
      if (host === "" || host === "localhost")
        return isWindows ? internalPath(path.replace(/^\/(?=[a-z]:)/i, "")) : path;
      // `file://C:/data` is not valid, but it is what `"file://" + path` gives.
      return isWindows ? internalPath(/^[a-z]:$/i.test(host) ? host + path : `//${host}${path}`) : undefined;
    },
  };
}

export const { internalPath, resolve, join, dirname, basename, isInside, splitAtRoot, pathOfFileUrl } =
  pathFunctions(nodePath);
