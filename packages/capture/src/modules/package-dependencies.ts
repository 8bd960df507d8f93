/** The dependencies of installed packages, which are identified by their directories. */

import { createRequire } from "node:module";
import { basename } from "node:path";
import { isPackageFile } from "@volley/engine/lib/call-sites/call-site.js";
import { reachable } from "../source/reachable.js";
import { nearestPackage, packageDirectory, packageRoot } from "./module-refs.js";
import { isVolleyPackage } from "./user-sources.js";

const { cache } = createRequire(import.meta.url);
const rootToDirect = new Map<string, readonly string[]>();
const rootToAll = new Map<string, ReadonlySet<string>>();

export function nameOfPackage(root: string): string {
  return String(nearestPackage(`${root}x`)?.["name"] ?? basename(root));
}

function listedIn(root: string, ...fields: string[]): string[] {
  // Volley loads its optional peers only for the libraries that need them.
  const manifest = isVolleyPackage(root) ? undefined : nearestPackage(`${root}x`);
  const names = fields.flatMap((field) => Object.keys(manifest?.[field] ?? {}));
  return names.flatMap((name) => packageDirectory(name, `${root}x`) ?? []);
}

/** Includes the optional peers, such as the database drivers of knex. */
export function peersOf(root: string): string[] {
  return listedIn(root, "peerDependencies", "peerDependenciesMeta");
}

export function directDependencies(root: string): readonly string[] {
  const found = rootToDirect.get(root) ?? [...listedIn(root, "dependencies", "optionalDependencies"), ...peersOf(root)];
  rootToDirect.set(root, found);
  return found;
}

/** Returns a package and its transitive dependencies. */
export function withDependencies(root: string): ReadonlySet<string> {
  const found = rootToAll.get(root) ?? reachable([root], directDependencies);
  rootToAll.set(root, found);
  return found;
}

/** Returns a package and its dependencies in the same npm scope, which are parts of one product. */
export function familyOf(root: string): string[] {
  const [scope = ""] = nameOfPackage(root).split("/");
  if (!scope.startsWith("@")) return [root];
  return [...withDependencies(root)].filter((one) => nameOfPackage(one).startsWith(`${scope}/`));
}

/** Whether a package has loaded a native addon, itself or through a dependency. */
export function hasAddon(root: string): boolean {
  const addons = Object.keys(cache).flatMap((file) => (file.endsWith(".node") ? (cache[file] ?? []) : []));
  // `parent` is deprecated, but it is the only record of which module loaded this one.
  const loaders = reachable(addons, ({ parent }) => (parent ? [parent] : []));
  return [...loaders].some(({ filename }) => isPackageFile(filename ?? "") && packageRoot(filename) === root);
}
