/**
 * Packages are normally serialized by name and loaded again on executors. If a fresh copy would differ from the
 * driver's, the package is serialized by value instead, like the user's own modules. This applies if the program has
 * configured the package (`dayjs.extend(utc)`), if its instances have private fields, or if it completes its classes on
 * first use.
 */

import { isBuiltin } from "node:module";
import type { FunctionAnalysis } from "@volley/engine/analysis/function-analysis.js";
import type { CaptureOptions } from "@volley/engine/closure/types.js";
import { hasExternalState } from "@volley/engine/columnar/values/row-classes.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import type { Inspector } from "../inspector/inspector.js";
import { scriptByUrl, scriptPath } from "../inspector/scripts.js";
import type { ModuleLoad } from "../source/import-table.js";
import { requiredFiles } from "../modules/loaded-files.js";
import type { ModuleRef } from "../modules/module-refs.js";
import {
  entryRef,
  importedRef,
  isPackageFile,
  nearestPackage,
  packageDirectory,
  packageRef,
  packageRoot,
  requirableSpecifier,
} from "../modules/module-refs.js";
import { isVolleyPackage } from "../modules/user-sources.js";
import { isNative } from "../values/unserializable.js";
import {
  ConfigurationError,
  configurationError,
  FETCH_PACKAGE,
  lostConfigurations,
  lostStateWarning,
  unseenConfigurationWarning,
} from "./configuration-check.js";
import { hasGlobalState, readsAddedGlobal } from "./global-state.js";
import { isAddedByLoading } from "../modules/loaded-additions.js";
import { innerClassRef } from "../modules/package-classes.js";
import { programConfiguration } from "./package-configuration.js";
import { familyOf, nameOfPackage } from "../modules/package-dependencies.js";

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
/** The options of the running capture. */
let current: CaptureOptions | undefined;

/**
 * Whether a function is serialized by name: it belongs to a package, and neither it nor the package needs to be copied.
 */
export function isSerializedByName(fn: Function, url: string): boolean {
  if (!isPackageFile(url)) return false;
  return !isPackageByValue(packageRoot(scriptPath(url))) && !isByValue(fn);
}

/** Whether a whole package is serialized by value. A guessed change leads to a copy only in `checkNamedPackages`. */
function isPackageByValue(root: string): boolean {
  const program = programConfiguration();
  if (!states.has(root) && !isAlwaysNamed(root) && !isExcused(root)) {
    const changes = program.of(root);
    if (changes.some(({ isCopyable, isGuess, author }) => isCopyable && !isGuess && author === undefined))
      states.set(root, "tried");
  }
  return isByValue(root);
}

function isExcused(root: string): boolean {
  return current?.unconfiguredPackages?.includes(nameOfPackage(root)) === true;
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
export function nameOfModule(load: ModuleLoad, fromUrl: string): string | undefined {
  const name = requirableSpecifier(load, fromUrl);
  if (name === undefined || isBuiltin(name)) return name;
  const root = packageDirectory(load.specifier, scriptPath(fromUrl));
  return root !== undefined && isPackageByValue(root) ? undefined : name;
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
export function namedClass(fn: Function, url: string): ModuleRef | undefined {
  if (!isPackageFile(url)) return undefined;
  programConfiguration(); // records the entry points of packages
  const ref = packageRef(fn, url) ?? entryRef(fn) ?? importedRef(fn, url);
  return ref === undefined || isPackageByValue(packageRoot(ref.file)) ? undefined : ref;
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
    addImportsOfSetups();
    return withRestarts(capture);
  } finally {
    current = outer;
  }
}

/** Records the packages of a module such as the one in `vc.setup(() => import("./clients.js"))`. */
function addImportsOfSetups(): void {
  const { sources, packages } = current?.setups ?? { sources: [] };
  if (!sources.some((source) => source.includes("import") || source.includes("require"))) return;
  const isSent = (text: string) => sources.some((source) => source.includes(text));
  for (const root of programConfiguration().loadedBy(isSent).packages) packages?.add(root);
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
 * Restarts the capture or throws if executors would miss the configuration of a package. `named` holds the packages that
 * the closure refers to by name, `functions` are those that it sends, and `operators` are the methods that run them.
 */
export function checkNamedPackages(
  named: ReadonlySet<string>,
  functions: readonly SentFunction[],
  operators: () => readonly string[],
): void {
  const { setups, isSetup } = current!;
  const sources = functions.map(({ text }) => text);
  if (isSetup === true) {
    setups?.sources.push(...sources);
    for (const root of named) setups?.packages.add(root);
    return;
  }
  // Such a job runs no code that could miss the configuration.
  if (functions.length === 0 && named.size === 0) return;
  const all = new Set([...named, ...(setups?.packages ?? [])]);
  const copied = new Set([...used].filter((what) => typeof what === "string"));
  const uses = (name: string) => functions.some(({ analysis }) => analysis.free?.names.has(name) === true);
  const isAsync = ({ text }: SentFunction) => text.startsWith("async");
  const hasPackages = all.size + copied.size > 0;
  const mayFetch =
    (sources.some((source) => source.includes("fetch")) ||
      (hasPackages && (functions.some(isAsync) || operators().some((name) => name.endsWith("Async"))))) &&
    requiredFiles().some((file) => file.includes(FETCH_PACKAGE));
  const loads =
    uses("require") || uses("__vite_ssr_dynamic_import__") || sources.some((source) => source.includes("import("));
  if (!hasPackages && !mayFetch && !loads) return;
  const program = programConfiguration();
  const sent = { sources: [...sources, ...(setups?.sources ?? [])], named: all, copied, mayFetch };
  for (const lost of lostConfigurations(program, sent)) {
    const { target, loader, isCopyable, roots } = lost;
    if (isExcused(target) || isExcused(lost.root)) continue;
    if (!isCopyable || !named.has(target) || states.has(target) || isAlwaysNamed(target) || loader !== target) {
      if (lost.access.isByName !== true) throw configurationError(lost, program);
      current?.warnOnce?.(
        target,
        () => `judging by the name of a property, ${configurationError(lost, program).message}`,
      );
      continue;
    }
    for (const root of roots) {
      if (!states.has(root)) states.set(root, "tried");
    }
    throw new RetryByValue(target);
  }
  const imported = program.loadedBy((text) => loads && sources.some((source) => source.includes(text))).packages;
  for (const root of new Set([...named, ...imported])) {
    if (program.isHidden(root))
      warnOfUnseen(root, "and Volley cannot see configuration through a bundler or a computed import()");
  }
}

/** Whether the user has said how executors get a package's configuration. */
function isCovered(root: string): boolean {
  if (isExcused(root) || isVolleyPackage(root)) return true;
  return [...(current?.setups?.packages ?? [])].some((one) => familyOf(one).includes(root));
}

function warnOfUnseen(root: string, reason: string): void {
  if (!isCovered(root)) current?.warnOnce?.(root, () => unseenConfigurationWarning(root, reason));
}

/**
 * Warns of configuration that a package keeps in the global object, which neither a fresh load nor a copy has. An error
 * tracker then drops its reports. `nodes` are the values of the closure, and `sentGlobals` are the properties of the global
 * object among them.
 */
export function warnOfLostState(
  nodes: readonly { value: unknown; fn?: SentFunction | undefined }[],
  named: ReadonlySet<string>,
  sentGlobals: ReadonlySet<string> | undefined,
): void {
  if (current?.isSetup === true) return;
  const copied = used.size > 0 && readsAddedGlobal(nodes, sentGlobals) ? [...used] : [];
  const lost = [...named].filter((root) => !isCovered(root) && hasGlobalState(root));
  for (const root of [...lost, ...copied.filter((what) => typeof what === "string")]) {
    const program = programConfiguration();
    const product = [...program.imported].find((one) => familyOf(one).includes(root)) ?? root;
    if (isCovered(product)) continue;
    const call = program.of(product).find(({ isDeliberate, access }) => isDeliberate && access.kind === "call");
    if (call !== undefined) current?.warnOnce?.(product, () => lostStateWarning(call));
    else if (named.has(root)) warnOfUnseen(root, "such as the state that it keeps in globalThis");
  }
}

interface SentFunction {
  readonly text: string;
  readonly analysis: FunctionAnalysis;
}

/** Whether a package's class is copied. It must then be copied everywhere in the closure. */
export function isCopiedClass(value: unknown): boolean {
  return typeof value === "function" && isByValue(value);
}

/** A package's state may be unserializable. It is then named, which `checkNamedPackages` rejects if it is configured. */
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
