/**
 * Loads the user's modules on a cluster host. The driver's files are unpacked under a root directory, each at its
 * absolute path on the driver, so Node's own resolution works once the root is put in front of the importing file.
 */

import { existsSync } from "node:fs";
import { isBuiltin } from "node:module";
import { isAbsolute, join, sep } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { setStringTranslator } from "@volley/engine/closure/envelope-reader.js";
import { vitePath } from "@volley/engine/closure/vite-path.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import type { CodeHost } from "@volley/engine/runtime/stage-runner.js";
import type { StageEnvironment } from "@volley/engine/runtime/task/task-spec.js";
import { type Require, setPeerLoader } from "@volley/storage/peers/require-peer.js";
import type { SlotChannel } from "../shared/slot-channel.js";
import type { FetchedCode } from "../shared/slot-messages.js";

const PLATFORM = `${process.platform}-${process.arch}`;
const NOT_FOUND = new Set(["MODULE_NOT_FOUND", "ERR_MODULE_NOT_FOUND"]);

export class RemoteCode implements CodeHost {
  readonly #host: CodeHost;
  readonly #channel: SlotChannel;
  readonly #root: string;
  /** The modules that have been loaded, by importing file and specifier. */
  readonly #loaded = new Set<string>();
  #additions = 0;
  #workingDirectory: string = sep;
  readonly compile: CodeHost["compile"];
  readonly variableOf: CodeHost["variableOf"];

  constructor(host: CodeHost, channel: SlotChannel, root: string) {
    this.#host = host;
    this.#channel = channel;
    this.#root = root;
    this.compile = host.compile;
    this.variableOf = host.variableOf;
    setPeerLoader((file) => this.requireFrom(file));
  }

  /** Call before each task. Fetches the files and packages that the program has added since the last one. */
  adopt({ additions = 0, workingDirectory = sep }: Partial<StageEnvironment> = {}): void {
    this.#workingDirectory = workingDirectory;
    if (additions <= this.#additions) return;
    const { addedFiles } = this.#channel.ask({ op: "fetchCode", from: "" });
    const isAdded = (text: string) => addedFiles.some((path) => text === path || text.startsWith(path + sep));
    setStringTranslator((text) => (isAdded(text) ? this.#root + text : text));
    this.#additions = additions;
  }

  requireFrom(file: string, loader?: string): Require {
    const from = this.#driverPath(file);
    const require = this.#host.requireFrom(this.#hostPath(from), loader && this.#hostPath(loader)) as NodeJS.Require;
    return Object.assign((specifier: string) => this.#load(from, specifier, require), {
      resolve: (specifier: string) => this.#load(from, specifier, require.resolve),
      cache: require.cache,
      main: require.main,
    });
  }

  importFrom(file: string, loader?: string): (specifier: string, options?: object) => Promise<unknown> {
    const from = this.#driverPath(file);
    const load = this.#host.importFrom(this.#hostPath(from), loader && this.#hostPath(loader));
    return async (specifier, options) => this.#load(from, String(specifier), (local) => load(local, options));
  }

  resolveFrom(file: string): (specifier: string) => string {
    const from = this.#driverPath(file);
    return (specifier) => this.#load(from, specifier, this.#host.resolveFrom(this.#hostPath(from)));
  }

  /** Fetches a module's files unless it has been loaded before, and calls `load` with its specifier on this host. */
  #load<T>(from: string, specifier: string, load: (specifier: string) => T): T {
    const key = `${from}\n${specifier}`;
    if (isBuiltin(specifier)) return load(specifier);
    if (this.#loaded.has(key)) return load(this.#hostSpecifier(specifier, from));
    const fetched = this.#channel.ask({ op: "fetchCode", from, specifier });
    const succeed = <V>(value: V): V => {
      this.#loaded.add(key);
      return value;
    };
    const fail = (error: unknown): never => {
      throw explain(error, specifier, fetched);
    };
    try {
      const result = load(this.#hostSpecifier(specifier, from));
      return result instanceof Promise ? (result.then(succeed, fail) as T) : succeed(result);
    } catch (error) {
      return fail(error);
    }
  }

  #hostSpecifier(specifier: string, from: string): string {
    if (specifier.startsWith("file:")) return pathToFileURL(this.#hostPath(fileURLToPath(specifier))).href;
    if (!isAbsolute(specifier) || specifier.startsWith(this.#root)) return specifier;
    return this.#hostPath(vitePath(specifier, from, (path) => existsSync(this.#hostPath(path))));
  }

  #hostPath(path: string): string {
    return path.startsWith(this.#root) ? path : this.#root + path;
  }

  /** `file` is a path or URL on the driver or under the root. Code without a file uses the working directory. */
  #driverPath(file: string): string {
    const path = file.startsWith("file:") ? fileURLToPath(file) : file;
    if (!isAbsolute(path)) return join(this.#workingDirectory, "volley-eval.js");
    return path.startsWith(this.#root) ? path.slice(this.#root.length) : path;
  }
}

/** Adds the likely cause to an error that would not have happened on the driver's machine. */
function explain(error: unknown, specifier: string, { nativePackages, platform }: FetchedCode): unknown {
  if (!(error instanceof Error) || VolleyError.is(error)) return error;
  const { code = "" } = error as NodeJS.ErrnoException;
  if (code === "ERR_DLOPEN_FAILED" || (nativePackages.length > 0 && platform !== PLATFORM)) {
    const names = nativePackages.length > 0 ? [...new Set(nativePackages)].join(", ") : specifier;
    return new VolleyError(
      "PACKAGE_UNAVAILABLE",
      `${specifier} cannot be loaded on this host (${PLATFORM}), because the native code of ${names} was built for another platform (${error.message.split("\n", 1)[0]}). Install the build for the cluster's platform in the project, or run the driver on that platform`,
      { cause: error, details: { isPermanent: true, isOtherPlatform: true } },
    );
  }
  if (NOT_FOUND.has(code))
    error.message += `
  (A cluster host receives the modules that a function imports by a literal name. Add others with vc.addPackage or vc.addFile.)`;
  return error;
}
