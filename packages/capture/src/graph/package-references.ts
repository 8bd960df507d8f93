/** Names the values that executors import from packages. Each function returns undefined for a value that is copied instead. */

import { isBuiltin } from "node:module";
import { isPackageFile } from "@volley/engine/lib/call-sites/call-site.js";
import { scriptPath } from "../inspector/scripts.js";
import {
  entryRef,
  importedRef,
  type ModuleRef,
  packageDirectory,
  packageRef,
  packageRoot,
  requirableSpecifier,
} from "../modules/module-refs.js";
import { innerClassRef } from "../modules/package-classes.js";
import { packageSymbolRef } from "../modules/package-symbols.js";
import { sentinelRef } from "../modules/sentinels.js";
import type { ModuleLoad } from "../source/import-table.js";
import type { CopiedPackages } from "./copied-packages.js";

/** Whether a function belongs to a package, and neither it nor the package is copied. */
export function isImported(packages: CopiedPackages, fn: Function, url: string): boolean {
  return isPackageFile(url) && !packages.decideOn(packageRoot(scriptPath(url))) && !packages.copies(fn);
}

/** Returns the specifier to require for an import in a user's file, such as `dayjs/plugin/utc`. */
export function nameOfModule(packages: CopiedPackages, load: ModuleLoad, fromUrl: string): string | undefined {
  const name = requirableSpecifier(load, fromUrl);
  if (name === undefined || isBuiltin(name)) return name;
  const root = packageDirectory(load.specifier, scriptPath(fromUrl));
  return root !== undefined && packages.decideOn(root) ? undefined : name;
}

/** Returns a reference to a package's function. A static method is copied if its class is. */
export function exportOf(packages: CopiedPackages, fn: Function, url: string): ModuleRef | undefined {
  const ref = packageRef(fn, url) ?? entryRef(fn) ?? innerClassRef(fn, url) ?? sentinelOf(packages, fn);
  if (ref !== undefined && packages.copies(packageRoot(ref.file))) return undefined;
  return ref?.owner !== undefined && packages.copies(ref.owner) ? undefined : ref;
}

/** Returns a reference to a value that a package compares by identity, such as a symbol that it exports. */
export function sentinelOf(packages: CopiedPackages, value: object | symbol): ModuleRef | undefined {
  // This also lists the ES modules that are loaded, where a symbol is looked for.
  if (typeof value === "symbol") packages.configuration.recordEntryFiles();
  const ref = (typeof value === "symbol" ? packageSymbolRef(value) : undefined) ?? sentinelRef(value);
  return ref === undefined || packages.copies(packageRoot(ref.specifier)) ? undefined : ref;
}

/** Returns a reference to a class that the program can import by the package's name. */
export function publicClass(packages: CopiedPackages, fn: Function): ModuleRef | undefined {
  packages.configuration.recordEntryFiles();
  const ref = entryRef(fn);
  return ref === undefined || packages.copies(fn) || packages.decideOn(packageRoot(ref.file)) ? undefined : ref;
}

/** Returns a reference to a package's class even if that class is copied, because a freshly loaded one is its counterpart. */
export function namedClass(packages: CopiedPackages, fn: Function, url: string): ModuleRef | undefined {
  if (!isPackageFile(url)) return undefined;
  packages.configuration.recordEntryFiles();
  const ref = packageRef(fn, url) ?? entryRef(fn) ?? importedRef(fn, url);
  return ref === undefined || packages.decideOn(packageRoot(ref.file)) ? undefined : ref;
}
