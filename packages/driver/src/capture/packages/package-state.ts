/**
 * Packages are normally serialized by name and loaded again on executors. If a fresh copy would differ from the
 * driver's, the package is serialized by value instead, like the user's own modules. This applies if the program has
 * configured the package (`dayjs.extend(utc)`), if its instances have private fields, or if it completes its classes on
 * first use.
 */

import { readFileSync } from "node:fs";
import { isBuiltin } from "node:module";
import { basename, dirname, extname, isAbsolute } from "node:path";
import type { CaptureOptions } from "@volley/engine/closure/types.js";
import { hasExternalState } from "@volley/engine/columnar/values/row-classes.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { memoizePerCapture } from "../capture-memo.js";
import type { CaptureWarning } from "../capture-warnings.js";
import { type Inspector, withInspector } from "../inspector/inspector.js";
import { scriptByUrl, scriptPath, userScriptCount } from "../inspector/scripts.js";
import { importTable } from "../modules/import-table.js";
import { importedNames } from "../modules/imported-names.js";
import { forEachLiveScript, requiredFiles } from "../modules/loaded-files.js";
import type { ModuleRef } from "../modules/module-refs.js";
import {
  entryRef,
  isPackageFile,
  nearestPackage,
  packageDirectory,
  packageRef,
  packageRoot,
  recordEntryFile,
  requirableSpecifier,
} from "../modules/module-refs.js";
import { isNative } from "../values/unserializable.js";
import { isAddedByLoading } from "./loaded-additions.js";
import { accessedPackages, type PackageChange, packageChangesOf, recordPackageAccesses } from "./package-changes.js";
import { innerClassRef } from "./package-classes.js";
import { configuredPackages } from "./package-setup.js";

/** A package, identified by its directory, or one of its classes. */
type PackageOrClass = string | Function;

/** Thrown to restart a capture with a package or class serialized by value. */
class RetryByValue extends Error {
  readonly what: PackageOrClass;

  constructor(what: PackageOrClass) {
    super("the capture must restart");
    this.what = what;
  }
}

/** The state is `tried` until a by-value capture finishes, then `works` if it succeeded or `never` if it failed. */
const states = new Map<PackageOrClass, "tried" | "works" | "never">();
/** The packages and classes that the current capture serializes by value. */
const used = new Set<PackageOrClass>();
const scannedScripts = new Set<string>();
const scannedFiles = new Set<string>();
/** Packages whose use in the user's sources has been analyzed. */
const analyzed = new Set<string>();
/** The calls and assignments with which the program has deliberately changed each package. */
const rootToAccesses = new Map<string, PackageChange["accesses"]>();
/** The options of the running capture. */
let current: CaptureOptions | undefined;
let scriptCountAtLastScan = -1;
/** Whether the program may load more of its own ES modules. Looking for them adds about 20 ms to each capture. */
let importsDynamically = false;
/** Matches `import(...)`, unless its argument is the name of a package. */
const DYNAMIC_IMPORT = /\bimport\s*\(\s*(?!\s|["'](?!file:)[\w@])/;
const ownDirectory = dirname(scriptPath(import.meta.url));

/**
 * Whether a function is serialized by name: it belongs to a package, and neither it nor the package needs to be copied.
 */
export function isSerializedByName(fn: Function, url: string, inspector: Inspector): boolean {
  if (!isPackageFile(url)) return false;
  scanPackageConfiguration();
  return !isPackageByValue(packageRoot(scriptPath(url)), inspector) && !isByValue(fn);
}

/** Whether a whole package is serialized by value. On first use, checks whether the program has changed its state. */
function isPackageByValue(root: string, inspector: Inspector): boolean {
  if (!analyzed.has(root)) {
    analyzed.add(root);
    const { roots, isDeliberate, accesses } = packageChangesOf(root, inspector);
    if (isDeliberate) rootToAccesses.set(root, accesses);
    for (const one of isDeliberate ? roots : []) if (!rootToAccesses.has(one)) rootToAccesses.set(one, []);
    for (const one of roots) {
      if (!states.has(one)) states.set(one, "tried");
    }
  }
  return isByValue(root);
}

/** Packages that `vc.setup` uses are never copied. */
function isAlwaysNamed(root: string): boolean {
  return current?.isSetup === true || current?.setups?.packages.has(root) === true;
}

function isByValue(what: PackageOrClass): boolean {
  // Yarn's Plug'n'Play: `require` does not find what an ES module in an archive imports.
  if (typeof what === "string" && /\.zip[\\/]/.test(what) && nearestPackage(`${what}x`)?.["type"] === "module")
    return true;
  const state = states.get(what);
  if (typeof what === "string" && isAlwaysNamed(what)) return false;
  if (state !== "tried" && state !== "works") return false;
  used.add(what);
  return true;
}

/** Returns the specifier to require for an import in a user file, or undefined if the module is serialized by value. */
export function nameOfModule(specifier: string, fromUrl: string, inspector: Inspector): string | undefined {
  const name = requirableSpecifier(specifier, fromUrl);
  if (name === undefined || isBuiltin(name)) return name;
  scanPackageConfiguration();
  const root = packageDirectory(specifier, scriptPath(fromUrl));
  return root !== undefined && isPackageByValue(root, inspector) ? undefined : name;
}

/** Restarts the capture with this file's package serialized by value. Does nothing if that has already been tried. */
export function requestPackageByValue(url: string): void {
  const root = packageRoot(scriptPath(url));
  if (states.get(root) === undefined && !isAlwaysNamed(root)) throw new RetryByValue(root);
}

/**
 * Serializes by value a class that keeps instance state in a WeakMap, along with its subclasses, because the executor's
 * WeakMap would have no entry for this instance.
 */
export function requestHiddenStateByValue(instance: unknown, constructor: Function): void {
  const chain: Function[] = [];
  for (let one: unknown = constructor; typeof one === "function" && !isNative(one); one = Object.getPrototypeOf(one))
    chain.push(one);
  const last = chain.findLastIndex((one) => hasExternalState(instance as object, one));
  const [requested, ...others] = chain.slice(0, last + 1).filter((one) => states.get(one) === undefined);
  for (const one of others) states.set(one, "tried");
  if (requested !== undefined) throw new RetryByValue(requested);
}

/** The member counts of package prototypes that have been verified as unmodified. */
const prototypeToCount = new WeakMap<object, number>();

/**
 * Serializes by value a class to which another file added methods when it was first used or extended. A fresh process
 * would lack those methods, unless loading the package adds them. `isOpen` means that the class has not been expanded
 * yet, so the capture need not restart.
 */
export function checkForAdditions(
  prototype: object,
  constructor: Function,
  url: string,
  isOpen: boolean,
  inspector: Inspector,
): void {
  const descriptors = Object.values(Object.getOwnPropertyDescriptors(prototype));
  if (!isPackageFile(url) || prototypeToCount.get(prototype) === descriptors.length) return;
  const source = scriptByUrl(url)?.source ?? "";
  const isElsewhere = (fn: unknown): boolean =>
    typeof fn === "function" &&
    !isNative(fn) &&
    !source.includes(Function.prototype.toString.call(fn)) &&
    !isAddedByLoading(fn, url, inspector);
  if (source !== "" && descriptors.some(({ value, get, set }) => [value, get, set].some(isElsewhere))) {
    if (states.get(constructor) === undefined) {
      if (!isOpen) throw new RetryByValue(constructor);
      states.set(constructor, "tried");
      return;
    }
  }
  prototypeToCount.set(prototype, descriptors.length);
}

/** Returns a reference to a package class that matches a freshly loaded one, except for additions made on first use. */
export function namedClass(fn: Function, url: string, inspector: Inspector): ModuleRef | undefined {
  if (!isPackageFile(url)) return undefined;
  scanPackageConfiguration();
  const ref = packageRef(fn, url) ?? entryRef(fn);
  return ref === undefined || isPackageByValue(packageRoot(ref.file), inspector) ? undefined : ref;
}

/** Returns a reference to a package's function, unless its package or class is serialized by value. */
export function exportOf(fn: Function, url: string): ModuleRef | undefined {
  const ref = packageRef(fn, url) ?? entryRef(fn) ?? innerClassRef(fn, url);
  if (ref !== undefined && isByValue(packageRoot(ref.file))) return undefined;
  return ref?.owner !== undefined && isByValue(ref.owner) ? undefined : ref;
}

/** Runs a capture, and retries it whenever a package turns out to need a different strategy. */
export function withPackages<T>(capture: () => T, options: CaptureOptions): T {
  const outer = current;
  current = options;
  try {
    return withRestarts(capture);
  } finally {
    current = outer;
  }
}

function withRestarts<T>(capture: () => T): T {
  for (;;) {
    used.clear();
    try {
      const captured = capture();
      settle("works");
      return captured;
    } catch (error) {
      if (error instanceof RetryByValue) states.set(error.what, "tried");
      else if (VolleyError.is(error) && !(error instanceof ConfigurationError)) return retryByName(capture, error);
      else throw error;
    }
  }
}

/**
 * Throws if executors would load a fresh copy of a configured package, by name or as a dependency. `sources` are the
 * functions that are sent, which may repeat the configuration.
 */
export function checkNamedPackages(named: ReadonlySet<string>, sources: readonly string[]): CaptureWarning[] {
  const { setups, isSetup, unconfiguredPackages = [], describe } = current!;
  if (isSetup === true) {
    setups?.sources.push(...sources);
    for (const root of named) setups?.packages.add(root);
    return [];
  }
  const roots = new Set([...named, ...(setups?.packages ?? [])]);
  if (roots.size === 0) return [];
  const warnings: CaptureWarning[] = [];
  const sent = [...sources, ...(setups?.sources ?? [])];
  const accessed = new Set(accessedPackages());
  for (const user of roots) {
    for (const root of directoriesOfDependencies(user)) {
      const name = nameOfPackage(root);
      if (unconfiguredPackages.includes(name)) continue;
      if (accessed.has(root) && !analyzed.has(root)) withInspector((inspector) => isPackageByValue(root, inspector));
      // The package has changed through an alias or another package, so there is no statement to be sure of.
      if (rootToAccesses.get(root)?.length === 0 && named.has(root) && !isAlwaysNamed(root)) {
        const { operator, ...place } = describe(0);
        const message = `the program seems to configure ${name}, but the function passed to ${operator} uses a fresh copy of it on executors. Configure it in vc.setup`;
        warnings.push({ variable: name, place, message });
      }
      const access = rootToAccesses
        .get(root)
        ?.find(({ member, file }) => !sent.some((text) => repeats(text, member) || importsFile(text, file)));
      if (access === undefined) continue;
      const lines = readSource(access.file).split("\n");
      const line = lines.findIndex((text) => repeats(text, access.member));
      const statement = (lines[line] ?? access.member).trim().slice(0, QUOTE_CHARS_MAX);
      const loader = user === root ? "" : ` through ${nameOfPackage(user)}`;
      throw new ConfigurationError(
        "CLOSURE_CAPTURE",
        `\`${statement}\` at ${access.file}:${line + 1} configures ${name} only on the driver, but the function passed to ${describe(0).operator} would use a fresh copy of it${loader}. Write \`await vc.setup(() => { ${statement} })\` instead. If the statement does not matter to executors, add "${name}" to the option unconfiguredPackages`,
      );
    }
  }
  return warnings;
}

/** Whether a function calls or assigns to the member itself. */
function repeats(source: string, member: string): boolean {
  const name = member.replace(/[.$]/g, "\\$&");
  return member !== "" && new RegExp(`(?<![\\w$])${name}\\)?\\s*(?:[([]|=(?![=>]))`).test(source);
}

const QUOTE_CHARS_MAX = 200;

/** No other way of capturing avoids this error. */
class ConfigurationError extends VolleyError {}

/** Whether a function loads the file, as in `() => import("./clients.js")`. */
function importsFile(source: string, file: string): boolean {
  return /import|require/.test(source) && source.includes(`/${basename(file, extname(file))}`);
}

function nameOfPackage(root: string): string {
  return String(nearestPackage(`${root}x`)?.["name"] ?? basename(root));
}

/** Whether a package's class is copied. It must then be copied everywhere in the closure. */
export function isCopiedClass(value: unknown): boolean {
  return typeof value === "function" && isByValue(value);
}

/** A package's state may be unserializable. In that case, falls back to serializing the package by name. */
function retryByName<T>(capture: () => T, originalError: VolleyError): T {
  const tried = settle("never");
  if (tried.length === 0) throw originalError;
  try {
    return withRestarts(capture);
  } catch (error) {
    for (const what of tried) states.set(what, "tried"); // the packages did not cause the failure
    throw error;
  }
}

function settle(state: "works" | "never"): PackageOrClass[] {
  const tried = [...used].filter((what) => states.get(what) === "tried");
  for (const what of tried) states.set(what, state);
  return tried;
}

/**
 * Scans each of the user's files once for package configuration. Listing V8's scripts is slow, so it is repeated only if
 * a capture has found a new script, or if the program may have imported one since.
 */
function scanPackageConfiguration(): void {
  if (importsDynamically || scriptCountAtLastScan !== userScriptCount()) scanLiveScripts();
  scriptCountAtLastScan = userScriptCount();
  scanRequiredFiles();
}

const scanLiveScripts = memoizePerCapture(() =>
  forEachLiveScript(({ scriptId, path, source }) => {
    if (scannedScripts.has(scriptId) || !isUserFile(path)) return;
    scannedScripts.add(scriptId);
    scanSource(/\.[cm]?js$/.test(path) ? readSource(path) : source(), path);
  }),
);

const scanRequiredFiles = memoizePerCapture(() => {
  for (const path of requiredFiles())
    if (!scannedFiles.has(path) && isUserFile(path)) scanSource(readSource(path), path);
});

function isUserFile(path: string): boolean {
  return isAbsolute(path) && !isPackageFile(path) && !path.startsWith(ownDirectory);
}

function scanSource(source: string, path: string): void {
  scannedFiles.add(path);
  importsDynamically ||= DYNAMIC_IMPORT.test(source);
  recordImports(source, path);
  recordPackageAccesses(source, path);
  analyzed.clear();
  for (const specifier of configuredPackages(source, (name) => packageDirectory(name, path) !== undefined)) {
    const root = packageDirectory(specifier, path);
    for (const one of root === undefined ? [] : directoriesOfDependencies(root))
      if (!states.has(one)) states.set(one, "tried");
  }
}

/**
 * Includes transitive dependencies: `import "moment-timezone"` modifies moment, and inversify's decorators modify
 * packages three levels down.
 */
function directoriesOfDependencies(root: string): ReadonlySet<string> {
  const found = new Set([root]);
  for (const directory of found) {
    const { dependencies, peerDependencies, peerDependenciesMeta } = nearestPackage(`${directory}x`) ?? {};
    for (const name of Object.keys({
      ...(dependencies as object),
      ...(peerDependencies as object),
      ...(peerDependenciesMeta as object),
    })) {
      const below = packageDirectory(name, `${directory}x`);
      if (below !== undefined) found.add(below);
    }
  }
  return found;
}

/** Larger sources are bundles, which already contain their packages. */
const PARSED_MAX = 1 << 20;

function recordImports(source: string, path: string): void {
  if (source.length > PARSED_MAX || importedNames(source).size === 0) return;
  const isImported = /(?:^|;)\s*import\b(?!\s*\()|__vite_ssr_import_/m.test(source);
  for (const { specifier } of importTable(source).names.values()) recordEntryFile(specifier, path, isImported);
}

function readSource(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch (error) {
    if (error instanceof Error && "code" in error) return ""; // the script has no file
    throw error;
  }
}
