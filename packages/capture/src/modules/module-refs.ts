/**
 * Finds references to values from Node modules and packages. They are serialized as a specifier and an export path, and
 * required on the executor. Capture first consults the import table of the script that uses a name, and then this
 * module, which searches loaded exports by identity.
 */

import { existsSync, readFileSync, realpathSync } from "node:fs";
import { createRequire, isBuiltin } from "node:module";
import { dirname, isAbsolute, join, sep } from "node:path";
import { promisify, types } from "node:util";
import { vitePath } from "@volley/engine/closure/vite-path.js";
import { isPackageFile } from "@volley/engine/lib/call-sites/call-site.js";
import { errorCode } from "@volley/storage/local/file-store.js";
import { memoizePerCapture } from "../inspector/capture-memo.js";
import { scriptPath } from "../inspector/scripts.js";
import type { ModuleLoad } from "../source/import-table.js";
import { parsedFilesIn } from "./loaded-files.js";
import { compileModule, importedFile, requiredFile } from "./resolve-package.js";
import { typeScriptLoader } from "./typescript-loader.js";

export interface ModuleRef {
  readonly specifier: string;
  /** The file from which the specifier is resolved. */
  readonly file: string;
  readonly path: readonly string[];
  /** The exported function or class of which the value is a member. */
  readonly owner?: Function;
}

const ownRequire = createRequire(import.meta.url);

/** Built-in modules that warn when loaded, or that only re-export others. */
/** `process` and `module` hold references to the user's own modules. */
const SKIPPED = /^(_|process$|punycode$|sys$|wasi$|internal\/|domain$|trace_events$|test$)/;

const DEPTH_MAX = 3;
const builtinRefs = new Map<object, ModuleRef>();
const scanned = new Set<string>();

/** Finds an object or function among the exports of Node's modules. Only loaded modules are searched. */
export function builtinRef(value: object): ModuleRef | undefined {
  const known = builtinRefs.get(value);
  if (known !== undefined) return known;
  scanBuiltins();
  return builtinRefs.get(value) ?? namespaceRef(value);
}

const scanBuiltins = memoizePerCapture(() => {
  for (const id of loadedBuiltins()) {
    if (scanned.has(id)) continue;
    scanned.add(id);
    addExports(builtinRefs, ownRequire(`node:${id}`), { specifier: `node:${id}`, file: "", path: [] });
  }
});

/** Finds the built-in function for which `util.promisify` returns `promised`, which no module exports. */
export function builtinPromisedBy(promised: Function): Function | undefined {
  builtinRef(promised);
  for (const value of builtinRefs.keys()) {
    if (typeof value !== "function") continue;
    if (Object.getOwnPropertyDescriptor(value, promisify.custom)?.value === promised) return value;
  }
  return undefined;
}

function loadedBuiltins(): string[] {
  const { moduleLoadList } = process as unknown as { moduleLoadList?: readonly string[] };
  const loaded = (moduleLoadList ?? [])
    .filter((entry) => entry.startsWith("NativeModule "))
    .map((entry) => entry.slice("NativeModule ".length));
  return loaded.filter((id) => !SKIPPED.test(id) && isBuiltin(`node:${id}`));
}

/** `import * as path from "node:path"` creates a separate namespace object around the exports. */
function namespaceRef(value: object): ModuleRef | undefined {
  const isNamespace = (value as { [Symbol.toStringTag]?: unknown })[Symbol.toStringTag] === "Module";
  const inner: unknown = isNamespace ? (value as { default?: unknown }).default : undefined;
  if ((typeof inner !== "object" && typeof inner !== "function") || inner === null) return undefined;
  const ref = builtinRefs.get(inner);
  return ref?.path.length === 0 ? ref : undefined;
}

interface Found {
  readonly value: unknown;
  readonly path: readonly string[];
  readonly owner: Pick<ModuleRef, "owner">;
}

function addExports(refs: Map<object, ModuleRef>, exported: unknown, base: ModuleRef): void {
  const pending: Found[] = [{ value: exported, path: base.path, owner: {} }];
  for (let at = 0; at < pending.length; at++) {
    const { value, path, owner } = pending[at]!;
    if ((typeof value !== "object" && typeof value !== "function") || value === null || refs.has(value)) continue;
    refs.set(value, { ...base, path, ...owner });
    const below = typeof value === "function" ? { owner: value } : owner;
    if (path.length >= depthMax(base, path)) continue;
    for (const key of Object.getOwnPropertyNames(value)) {
      if (key.startsWith("_") && base.file === "") continue; // Node's internals, and the cache of the user's modules
      const descriptor = Object.getOwnPropertyDescriptor(value, key);
      // Compilers implement live bindings as getters on CommonJS exports. These only read a variable, so they are safe
      // to call.
      const isExportGetter = path.length === base.path.length && descriptor?.get !== undefined && base.file !== "";
      const isPromises = base.file === "" && path.length === 0 && key === "promises";
      const member: unknown = isExportGetter || isPromises ? tryRead(value, key) : descriptor?.value;
      // Executors follow a path by reading it, and a proxy may then return something other than the property.
      if (types.isProxy(value) && tryRead(value, key) !== member) continue;
      if (member !== undefined) pending.push({ value: member, path: [...path, key], owner: below });
    }
  }
}

/** For packages, only exports and their members are indexed. Deeper values may be state that another process lacks. */
function depthMax(base: ModuleRef, path: readonly string[]): number {
  return base.file === "" || path.at(-1) === "prototype" ? DEPTH_MAX : 2;
}

function tryRead(object: object, key: string): unknown {
  try {
    return (object as Record<string, unknown>)[key];
  } catch {
    return undefined; // an export that is not initialized yet cannot have been captured
  }
}

const packageRefs = new Map<string, Map<object, ModuleRef>>();

/** Finds a value among a package's exports, searching the file that defines it first and then the whole package. */
export function packageRef(value: object, url: string): ModuleRef | undefined {
  const file = scriptPath(url);
  if (file === "") return undefined;
  const own = refsOfFile(file)?.get(value);
  if (own !== undefined) return own;
  return requiredRefs(packageRoot(file)).get(value) ?? refsOfEsm(file)?.get(value);
}

const currentRefs = memoizePerCapture(() => new Map<string, ReadonlyMap<object, ModuleRef>>());

/** Returns the exports of all files of a package that have been required. */
function requiredRefs(root: string): ReadonlyMap<object, ModuleRef> {
  const known = currentRefs().get(root);
  if (known !== undefined) return known;
  const found = new Map<object, ModuleRef>();
  for (const file of Object.keys(ownRequire.cache)) {
    if (!file.startsWith(root)) continue;
    for (const [value, ref] of refsOfFile(file) ?? []) {
      if (!found.has(value)) found.set(value, ref);
    }
  }
  currentRefs().set(root, found);
  return found;
}

/** Returns the exports of one file. */
export function exportsOfFile(url: string): ReadonlyMap<object, ModuleRef> | undefined {
  const file = scriptPath(url);
  return refsOfFile(file) ?? refsOfEsm(file);
}

function refsOfFile(file: string): Map<object, ModuleRef> | undefined {
  let refs = packageRefs.get(file);
  const loaded = ownRequire.cache[file];
  if (refs === undefined && loaded?.loaded === true) {
    refs = new Map();
    addExports(refs, loaded.exports, { specifier: file, file: entryOf(file, loaded), path: [] });
    packageRefs.set(file, refs);
  }
  return refs;
}

/**
 * Returns the entry file through which this module was loaded, because circular modules only initialize correctly in
 * that order. A package that the user does not import was loaded by another package, which may have configured it.
 */
export function entryOf(file: string, loaded: NodeJS.Module): string {
  const root = packageRoot(file);
  const within = [...entries].some((entry) => entry.startsWith(root)) ? root : "";
  let entry = loaded;
  // `parent` is deprecated, but it is the only record of which module loaded this one.
  for (let at = loaded.parent; at?.filename?.startsWith(within) === true && at !== entry; at = at.parent) {
    if (!isPackageFile(at.filename)) break;
    entry = at;
  }
  // A JSON file that an ES module has imported has no `filename`.
  return entry === loaded ? file : entry.filename;
}

/** Returns the loaded ES modules of a file's package. Node compiles a module before its imports, so entries come first. */
function modulesBeside(file: string): string[] {
  return parsedFilesIn(packageRoot(file), file).filter(isEsm);
}

/** Finds a value in a package that no import declaration names, and records the entry file that exports it. */
export function importedRef(value: object, url: string): ModuleRef | undefined {
  const file = scriptPath(url);
  const entry = isEsm(file) ? modulesBeside(file).find((one) => exportsOfFile(one)?.has(value)) : undefined;
  if (entry === undefined) return undefined;
  entries.add(entry);
  return { ...(exportsOfFile(entry)?.get(value) as ModuleRef), file: entry };
}

/** Requiring an ES module that is already loaded does not run it again, and returns the same exports as `import`. */
function refsOfEsm(file: string): Map<object, ModuleRef> | undefined {
  if (ownRequire.cache[file] !== undefined || !isEsm(file)) return undefined;
  let refs = packageRefs.get(file);
  if (refs === undefined) {
    refs = esmExports(file);
    packageRefs.set(file, refs);
  }
  return refs;
}

/** Files of packages that the user's scripts import. */
const entries = new Set<string>();

/** Records the loaded file that a top-level import or `require` in a user file resolves to. */
export function recordEntryFile(load: ModuleLoad, from: string): void {
  const file = isBuiltin(load.specifier) ? undefined : packageFile(load, from);
  if (file === undefined) return;
  if (ownRequire.cache[file] !== undefined || (isImported(load, from) && isEsm(file))) entries.add(file);
}

/** Returns the entry files of a package that the user's scripts import. */
export function entriesOf(root: string): string[] {
  return [...entries].filter((file) => file.startsWith(root));
}

/**
 * Finds a value among the exports of the packages that the user imports, wherever it is defined. For example, the typed
 * functions of mathjs are defined in another package.
 */
export function entryRef(value: object): ModuleRef | undefined {
  for (const file of entries) {
    const found = (refsOfFile(file) ?? refsOfEsm(file))?.get(value);
    if (found !== undefined) return found;
  }
  return undefined;
}

/**
 * Returns the exports of the module that a specifier in a user file resolves to, or undefined if it is not loaded or
 * cannot be inspected.
 */
export function loadedExports(specifier: string, from: string): object | undefined {
  const file = loadedFile(specifier, from);
  if (file === undefined) return undefined;
  const exported: unknown = ownRequire.cache[file]?.exports ?? (isEsm(file) ? namespaceOf(file) : undefined);
  return (typeof exported === "object" || typeof exported === "function") && exported !== null ? exported : undefined;
}

/** Returns a loaded build of what a specifier names, for reading its code. Tasks get the build of `requirableSpecifier`. */
export function loadedFile(specifier: string, from: string): string | undefined {
  const required = packageFile({ specifier, isImport: false }, from);
  if (required === undefined || ownRequire.cache[required] !== undefined) return required;
  return packageFile({ specifier, isImport: true }, from);
}

/** Returns the exports of all loaded files of a package. */
export function exportsOf(directory: string): Map<object, ModuleRef> {
  const found = new Map<object, ModuleRef>();
  const files = [...Object.keys(ownRequire.cache), ...entries, ...packageRefs.keys()];
  for (const file of new Set(files.filter((one) => one.startsWith(directory)))) {
    for (const [value, ref] of refsOfFile(file) ?? refsOfEsm(file) ?? []) {
      if (!found.has(value)) found.set(value, ref);
    }
  }
  return found;
}

/** Returns the entry point through which an ES module was loaded, which may finish initializing the module's exports. */
export function esmEntryOf(file: string): string {
  return entriesOf(packageRoot(file)).find(isEsm) ?? modulesBeside(file)[0] ?? file;
}

function esmExports(file: string): Map<object, ModuleRef> {
  const refs = new Map<object, ModuleRef>();
  const namespace = namespaceOf(file) ?? {};
  const entry = esmEntryOf(file);
  for (const [name, member] of Object.entries(namespace)) {
    if (typeof member !== "object" && typeof member !== "function") continue;
    addExports(refs, member, { specifier: file, file: entry, path: [name] });
  }
  return refs;
}

export function namespaceOf(file: string): object | undefined {
  try {
    return loadedNamespace(file) as object;
  } catch (error) {
    // A module with top-level await, or a Node that cannot require it: its values are captured by other means.
    if (errorCode(error) === undefined) throw error;
    return undefined;
  }
}

/**
 * `require` normally returns the ES module that `import` loaded, but under tsx it creates a second instance with
 * different classes and functions. Calling `_compile` bypasses tsx's hooks and uses Node's own loader, which checks the
 * loaded modules first.
 */
function loadedNamespace(file: string): unknown {
  return typeScriptLoader() === "" ? ownRequire(file) : compileModule(file, readFileSync(file, "utf8"));
}

export function isEsm(file: string): boolean {
  if (file.endsWith(".mjs")) return true;
  return file.endsWith(".js") && nearestPackage(file)?.["type"] === "module";
}

const roots = new Map<string, string>();

/** Returns the `<...>/node_modules/<name>/` directory that contains a file. */
export function packageRoot(file: string): string {
  const known = roots.get(file);
  if (known !== undefined) return known;
  const root = findRoot(file);
  roots.set(file, root);
  return root;
}

function findRoot(file: string): string {
  const at = file.lastIndexOf("node_modules");
  const [scope = "", name = ""] = file.slice(at + "node_modules".length + 1).split(/[\\/]/);
  return join(file.slice(0, at), "node_modules", scope.startsWith("@") ? join(scope, name) : scope) + sep;
}

const packages = new Map<string, Record<string, unknown> | undefined>();

/** Returns the nearest package.json above a file. */
export function nearestPackage(file: string): Record<string, unknown> | undefined {
  const start = dirname(file);
  if (!packages.has(start)) packages.set(start, findPackage(start));
  return packages.get(start);
}

function findPackage(start: string): Record<string, unknown> | undefined {
  for (let directory = start; ; directory = dirname(directory)) {
    const path = join(directory, "package.json");
    if (existsSync(path)) return JSON.parse(readFileSync(path, "utf8")) as Record<string, unknown>;
    if (directory === dirname(directory)) return undefined;
  }
}

const resolved = new Map<string, string | undefined>();

/**
 * Returns what executors should require for a load in a user file, or undefined for the user's own modules, which are
 * serialized by value. A build that `require` would not choose is identified by its path.
 */
export function requirableSpecifier(load: ModuleLoad, fromUrl: string): string | undefined {
  const { specifier } = load;
  if (isBuiltin(specifier)) return specifier.startsWith("node:") ? specifier : `node:${specifier}`;
  const from = scriptPath(fromUrl);
  if (from === "") return undefined;
  const key = `${specifier}\n${isImported(load, from)}\n${dirname(from)}`;
  if (!resolved.has(key)) {
    const file = packageFile(load, from);
    const needsPath = file === undefined || isPath(specifier) || isEsm(file) || file !== requiredFile(specifier, from);
    resolved.set(key, needsPath ? file : specifier);
  }
  return resolved.get(key);
}

/** Returns the directory of the package that a module reference points into. */
export function directoryOf(specifier: string, from: string): string | undefined {
  return isAbsolute(specifier) ? packageRoot(specifier) : packageDirectory(specifier, from);
}

const directories = new Map<string, string | undefined>();

/** The directory of the package that a specifier names in a user's file; undefined for builtins and the user's own modules. */
export function packageDirectory(specifier: string, from: string): string | undefined {
  if (isBuiltin(specifier) || specifier === "" || from === "") return undefined;
  const key = `${specifier}\n${dirname(from)}`;
  if (!directories.has(key)) {
    const file = packageFile({ specifier, isImport: false }, from);
    directories.set(key, file === undefined || !existsSync(file) ? undefined : packageRoot(realpathSync(file)));
  }
  return directories.get(key);
}

/** Returns the file that a load resolves to, if it belongs to a package. */
function packageFile(load: ModuleLoad, from: string): string | undefined {
  const { specifier } = load;
  if (specifier.startsWith(".")) return undefined;
  let file = isPath(specifier) ? vitePath(scriptPath(specifier), from, existsSync) : undefined;
  if (isImported(load, from)) file ??= importedFile(specifier, from);
  file ??= requiredFile(specifier, from);
  return file !== undefined && isPackageFile(file) ? file : undefined;
}

function isPath(specifier: string): boolean {
  return specifier.startsWith("file:") || specifier.startsWith("/");
}

/** A loader may have compiled a file's import declarations to calls of `require`. */
function isImported({ isImport }: ModuleLoad, from: string): boolean {
  const required = ownRequire.cache[from];
  return isImport && (required === undefined || types.isModuleNamespaceObject(required.exports));
}
