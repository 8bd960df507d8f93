/**
 * Decides whether a package is imported on executors or copied to them, like the user's own modules.
 *
 * A package is imported, unless a fresh load would differ from what the driver has. It is copied in three cases:
 *
 * 1. The program has configured it, as `dayjs.extend(utc)` does. `PackageConfiguration` reports a proven change at
 *    once. For a suspected one, `checkPackages` calls `restartWith` when it has seen the finished graph.
 * 2. The closure holds an instance that the imported class could not rebuild, because it has private fields or its class is
 *    not exported. The encoder that meets the instance calls `requestPackage`.
 * 3. It is an ES module in one of Yarn's archives, which executors cannot require.
 *
 * A single class is copied if it keeps the state of its instances in a WeakMap, or if its package added methods to it
 * when it was first used, so that a fresh load lacks them.
 *
 * Cases 1 and 2 do not apply to a package that `vc.setup` uses, or whose copy has failed before. Case 1 does not apply to one
 * in the option `unconfiguredPackages`. An imported package can be chosen for copying in the middle of any capture, which
 * then starts again. It stays copied for the rest of the process, unless its copy fails.
 */

import { isBuiltin } from "node:module";
import type { CaptureOptions } from "@volley/engine/closure/types.js";
import { hasExternalState } from "@volley/engine/columnar/values/row-classes.js";
import { isPackageFile } from "@volley/engine/lib/call-sites/call-site.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import type { Inspector } from "../inspector/inspector.js";
import { isNative } from "../inspector/reflection.js";
import { scriptByUrl, scriptPath } from "../inspector/scripts.js";
import { isAddedByLoading } from "../modules/loaded-additions.js";
import {
  entryRef,
  importedRef,
  type ModuleRef,
  nearestPackage,
  packageDirectory,
  packageRef,
  packageRoot,
  requirableSpecifier,
} from "../modules/module-refs.js";
import { innerClassRef } from "../modules/package-classes.js";
import { nameOfPackage } from "../modules/package-dependencies.js";
import { packageSymbolRef } from "../modules/package-symbols.js";
import { sentinelRef } from "../modules/sentinels.js";
import type { ModuleLoad } from "../source/import-table.js";

/** All that the encoders know about the analysis of the program, which `configuration/` implements. */
export interface PackageConfiguration {
  /** Records the files through which the program loads its packages, where `entryRef` finds their exports. */
  recordEntryFiles(): void;
  /** Whether the program has certainly changed the package in this directory, in a way that a copy keeps. */
  isConfigured(root: string): boolean;
}

/** An error that no other choice between importing and copying avoids. */
export class ConfigurationError extends VolleyError {}

/** A package, identified by its directory, or one of its classes. */
type PackageOrClass = string | Function;

/** Thrown to start a capture again, after something has been chosen for copying. */
class Restart extends Error {}

/** A copy is `chosen` until a capture with it has ended. What has no entry is imported. */
const copies = new Map<PackageOrClass, "chosen" | "works" | "fails">();
/** The member counts of package prototypes that have been verified as unmodified. */
const prototypeToCount = new WeakMap<object, number>();

export class CopiedPackages {
  readonly #options: CaptureOptions;
  readonly #configuration: PackageConfiguration;
  /** What the current attempt copies. */
  readonly #used = new Set<PackageOrClass>();

  constructor(options: CaptureOptions, configuration: PackageConfiguration) {
    this.#options = options;
    this.#configuration = configuration;
  }

  /** Runs a capture, and runs it again whenever a decision changes. */
  withRestarts<T>(capture: () => T): T {
    for (;;) {
      this.#used.clear();
      try {
        const captured = capture();
        this.#settle("works");
        return captured;
      } catch (error) {
        if (error instanceof Restart) continue;
        if (!VolleyError.is(error) || error instanceof ConfigurationError) throw error;
        return this.#retryWithImports(capture, error);
      }
    }
  }

  /** The directories of the packages that this attempt has copied so far. */
  get roots(): string[] {
    return [...this.#used].filter((what) => typeof what === "string");
  }

  /** Whether this attempt has copied any package or class. */
  get hasCopies(): boolean {
    return this.#used.size > 0;
  }

  /** Whether the user has said that tasks need no configuration of a package. */
  needsNoConfiguration(root: string): boolean {
    return this.#options.unconfiguredPackages?.includes(nameOfPackage(root)) === true;
  }

  /** Whether a package is imported, and could still be chosen for copying. */
  canCopy(root: string): boolean {
    return !copies.has(root) && !this.#isUsedBySetup(root);
  }

  /** Chooses packages or classes for copying, and starts the capture again. */
  restartWith(chosen: Iterable<PackageOrClass>): never {
    for (const what of chosen) {
      if (!copies.has(what)) copies.set(what, "chosen");
    }
    throw new Restart();
  }

  /** Whether a function belongs to a package, and neither it nor the package is copied. */
  isImported(fn: Function, url: string): boolean {
    return isPackageFile(url) && !this.#copiesPackage(packageRoot(scriptPath(url))) && !this.#copies(fn);
  }

  /** Whether a package's class is copied. It must then be copied everywhere in the closure. */
  copiesClass(value: unknown): boolean {
    return typeof value === "function" && this.#copies(value);
  }

  /** Returns the specifier to require for an import in a user file, or undefined if the module is copied. */
  nameOfModule(load: ModuleLoad, fromUrl: string): string | undefined {
    const name = requirableSpecifier(load, fromUrl);
    if (name === undefined || isBuiltin(name)) return name;
    const root = packageDirectory(load.specifier, scriptPath(fromUrl));
    return root !== undefined && this.#copiesPackage(root) ? undefined : name;
  }

  /** Returns a reference to a package's function, unless its package or class is copied. */
  exportOf(fn: Function, url: string): ModuleRef | undefined {
    const ref = packageRef(fn, url) ?? entryRef(fn) ?? innerClassRef(fn, url) ?? this.sentinelOf(fn);
    if (ref !== undefined && this.#copies(packageRoot(ref.file))) return undefined;
    return ref?.owner !== undefined && this.#copies(ref.owner) ? undefined : ref;
  }

  /** Returns a reference to a value that a package compares by identity, unless the package is copied. */
  sentinelOf(value: object | symbol): ModuleRef | undefined {
    const ref = (typeof value === "symbol" ? this.#symbolRef(value) : undefined) ?? sentinelRef(value);
    return ref === undefined || this.#copies(packageRoot(ref.specifier)) ? undefined : ref;
  }

  /** Returns a reference to a class that the program can import, unless it or its package is copied. */
  publicClass(fn: Function): ModuleRef | undefined {
    this.#configuration.recordEntryFiles();
    const ref = entryRef(fn);
    return ref === undefined || this.#copies(fn) || this.#copiesPackage(packageRoot(ref.file)) ? undefined : ref;
  }

  /** Returns a reference to a package class that matches a freshly loaded one, except for additions made on first use. */
  namedClass(fn: Function, url: string): ModuleRef | undefined {
    if (!isPackageFile(url)) return undefined;
    this.#configuration.recordEntryFiles();
    const ref = packageRef(fn, url) ?? entryRef(fn) ?? importedRef(fn, url);
    return ref === undefined || this.#copiesPackage(packageRoot(ref.file)) ? undefined : ref;
  }

  /** Starts the capture again with a copy of this file's package. Returns only if that is not possible. */
  requestPackage(url: string): void {
    const root = packageRoot(scriptPath(url));
    if (this.canCopy(root)) this.restartWith([root]);
  }

  /**
   * Copies a class that keeps instance state in a WeakMap, along with its subclasses, because the executor's WeakMap would
   * have no entry for this instance.
   */
  checkForHiddenState(instance: object, constructor: Function): void {
    const chain: Function[] = [];
    for (let one: unknown = constructor; typeof one === "function" && !isNative(one); one = Object.getPrototypeOf(one))
      chain.push(one);
    const last = chain.findLastIndex((one) => hasExternalState(instance, one));
    const imported = chain.slice(0, last + 1).filter((one) => !copies.has(one));
    if (imported.length > 0) this.restartWith(imported);
  }

  /**
   * Copies a class to which another file added methods when it was first used or extended. A fresh process would lack those
   * methods, unless loading the package adds them. `isOpen` means that the class has not been encoded yet, so the capture need
   * not start again.
   */
  checkForAdditions(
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
    const hasAdditions =
      source !== "" && descriptors.some(({ value, get, set }) => [value, get, set].some(isElsewhere));
    if (!hasAdditions || copies.has(constructor)) prototypeToCount.set(prototype, descriptors.length);
    else if (isOpen) copies.set(constructor, "chosen");
    else this.restartWith([constructor]);
  }

  #symbolRef(symbol: symbol): ModuleRef | undefined {
    // This also lists the ES modules that are loaded.
    this.#configuration.recordEntryFiles();
    return packageSymbolRef(symbol);
  }

  /** A change that the analysis only suspects leads to a copy later, when the finished graph is checked. */
  #copiesPackage(root: string): boolean {
    this.#configuration.recordEntryFiles();
    if (this.canCopy(root) && !this.needsNoConfiguration(root) && this.#configuration.isConfigured(root))
      copies.set(root, "chosen");
    return this.#copies(root);
  }

  #copies(what: PackageOrClass): boolean {
    if (typeof what === "string") {
      // Yarn's Plug'n'Play: `require` does not find what an ES module in an archive imports.
      if (/\.zip[\\/]/.test(what) && nearestPackage(`${what}x`)?.["type"] === "module") return true;
      if (this.#isUsedBySetup(what)) return false;
    }
    const state = copies.get(what);
    if (state !== "chosen" && state !== "works") return false;
    this.#used.add(what);
    return true;
  }

  #isUsedBySetup(root: string): boolean {
    return this.#options.isSetup === true || this.#options.setups?.packages.has(root) === true;
  }

  /** A package's state may be unserializable. It is then imported, which the checks reject if it is configured. */
  #retryWithImports<T>(capture: () => T, originalError: VolleyError): T {
    const failed = this.#settle("fails");
    if (failed.length === 0) throw originalError;
    try {
      return this.withRestarts(capture);
    } catch (error) {
      // The packages did not cause the failure.
      for (const what of failed) copies.set(what, "chosen");
      throw error;
    }
  }

  #settle(state: "works" | "fails"): PackageOrClass[] {
    const chosen = [...this.#used].filter((what) => copies.get(what) === "chosen");
    for (const what of chosen) copies.set(what, state);
    return chosen;
  }
}
