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
 * Cases 1 and 2 do not apply to a package that `vc.setup` uses, and case 1 not to one in the option `unconfiguredPackages`.
 * copied-classes.ts chooses single classes. package-references.ts names what is not copied.
 *
 * A choice lasts for the rest of the process. It can be made in the middle of a capture, which then starts again:
 *
 *     imported --choose--> chosen --a capture succeeds--> works
 *                            |
 *                            +--a capture fails, and succeeds with an import--> fails (imported from now on)
 */

import type { CaptureOptions } from "@volley/engine/closure/types.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { scriptPath } from "../inspector/scripts.js";
import { nearestPackage, packageRoot } from "../modules/module-refs.js";
import { nameOfPackage } from "../modules/package-dependencies.js";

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

/** What has no entry is imported. */
const choices = new Map<PackageOrClass, "chosen" | "works" | "fails">();

export class CopiedPackages {
  readonly configuration: PackageConfiguration;
  readonly #options: CaptureOptions;
  /** What the current attempt copies. */
  readonly #used = new Set<PackageOrClass>();

  constructor(options: CaptureOptions, configuration: PackageConfiguration) {
    this.#options = options;
    this.configuration = configuration;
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
    return !choices.has(root) && !this.#isUsedBySetup(root);
  }

  /** Chooses packages or classes for copying, and starts the capture again. */
  restartWith(chosen: Iterable<PackageOrClass>): never {
    for (const what of chosen) this.choose(what);
    throw new Restart();
  }

  /** Chooses something that this attempt has not encoded yet. What has been chosen before keeps its state. */
  choose(what: PackageOrClass): void {
    if (!this.wasChosen(what)) choices.set(what, "chosen");
  }

  /** It is also true if the copy has failed since. */
  wasChosen(what: PackageOrClass): boolean {
    return choices.has(what);
  }

  /** Whether a package's class is copied. It must then be copied everywhere in the closure. */
  copiesClass(value: unknown): boolean {
    return typeof value === "function" && this.copies(value);
  }

  /** Starts the capture again with a copy of this file's package. Returns only if that is not possible. */
  requestPackage(url: string): void {
    const root = packageRoot(scriptPath(url));
    if (this.canCopy(root)) this.restartWith([root]);
  }

  /** Chooses a package if the program has certainly configured it, and returns whether it is copied. */
  decideOn(root: string): boolean {
    this.configuration.recordEntryFiles();
    if (this.canCopy(root) && !this.needsNoConfiguration(root) && this.configuration.isConfigured(root))
      this.choose(root);
    return this.copies(root);
  }

  /** Whether something is copied by the choices so far. If so, the result of this attempt settles that choice. */
  copies(what: PackageOrClass): boolean {
    if (typeof what === "string") {
      // Yarn's Plug'n'Play: `require` does not find what an ES module in an archive imports.
      if (/\.zip[\\/]/.test(what) && nearestPackage(`${what}x`)?.["type"] === "module") return true;
      if (this.#isUsedBySetup(what)) return false;
    }
    const state = choices.get(what);
    if (state !== "chosen" && state !== "works") return false;
    this.#used.add(what);
    return true;
  }

  #isUsedBySetup(root: string): boolean {
    return this.#options.isSetup === true || this.#options.setups?.packages.has(root) === true;
  }

  /**
   * A copy fails if its package holds something that cannot be sent, such as a socket. The package is then imported, which
   * `checkPackages` refuses if it is configured.
   */
  #retryWithImports<T>(capture: () => T, originalError: VolleyError): T {
    const failed = this.#settle("fails");
    if (failed.length === 0) throw originalError;
    try {
      return this.withRestarts(capture);
    } catch (error) {
      // The packages did not cause the failure.
      for (const what of failed) choices.set(what, "chosen");
      throw error;
    }
  }

  #settle(state: "works" | "fails"): PackageOrClass[] {
    const chosen = [...this.#used].filter((what) => choices.get(what) === "chosen");
    for (const what of chosen) choices.set(what, state);
    return chosen;
  }
}
