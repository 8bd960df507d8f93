/**
 * Supports TypeScript files that a function loads itself with `import()` or `require`. If the driver runs under tsx, or
 * Node alone cannot load the file, the slot registers tsx. It does so on first use, because most functions do not need
 * it and it takes half a second. Without tsx, `import()` uses the hooks of `volley run`.
 */

import { existsSync } from "node:fs";
import { createRequire, isBuiltin, registerHooks } from "node:module";
import { fileURLToPath } from "node:url";

interface Loader {
  register(): unknown;
}

/** Resolved relative to the slot's entry after bundling. */
const OWN_HOOKS = "../typescript-hooks.cjs";

export class TypeScriptFiles {
  readonly #resolve: (specifier: string, from: string) => string;
  readonly #registered = new Set<string>();
  #esmRegistration: Promise<unknown> | undefined;

  /** `resolve` returns the URL of a specifier, relative to a file. */
  constructor(resolve: (specifier: string, from: string) => string) {
    this.#resolve = resolve;
  }

  /** Call before `require(specifier)` in `from`. `tsx` is a file of the driver's tsx installation, or "" if none. */
  prepareRequire(specifier: string, from: string, tsx: string): void {
    const base = this.#tsxResolveBase(specifier, from, tsx);
    if (base === undefined || this.#isRegistered("tsx/cjs/api")) return;
    (createRequire(base)("tsx/cjs/api") as Loader).register();
  }

  /** Call before `import(specifier)` in `from`. */
  async prepareImport(specifier: string, from: string, tsx: string): Promise<void> {
    const base = this.#tsxResolveBase(specifier, from, tsx);
    if (base === undefined) return this.#prepareOwnHooks(specifier, from);
    this.prepareRequire(specifier, from, tsx); // the module's imports may be CommonJS
    // Concurrent imports must all wait for the one registration.
    this.#esmRegistration ??= import(this.#resolve("tsx/esm/api", base)).then((loader: Loader) => loader.register());
    await this.#esmRegistration;
  }

  #prepareOwnHooks(specifier: string, from: string): void {
    if (isBuiltin(specifier) || !isTypeScript(from) || this.#esmRegistration !== undefined) return;
    const file = this.#fileOf(specifier, from);
    const isNeeded = file === undefined ? specifier.startsWith(".") : isTypeScript(file);
    const hooks = new URL(OWN_HOOKS, import.meta.url);
    if (!isNeeded || !existsSync(hooks) || this.#isRegistered(OWN_HOOKS)) return;
    registerHooks(createRequire(hooks)(fileURLToPath(hooks)));
  }

  #isRegistered(name: string): boolean {
    const isDone = this.#registered.has(name);
    this.#registered.add(name);
    return isDone;
  }

  /** Returns the file to resolve tsx from, or undefined if tsx is not needed or not installed. */
  #tsxResolveBase(specifier: string, from: string, tsx: string): string | undefined {
    if (isBuiltin(specifier) || !isTypeScript(from)) return undefined;
    const file = this.#fileOf(specifier, from);
    if (file !== undefined && !isTypeScript(file)) return undefined;
    if (tsx !== "") return tsx;
    return file !== undefined && process.features.typescript ? undefined : tsxNear(from);
  }

  #fileOf(specifier: string, from: string): string | undefined {
    try {
      const url = this.#resolve(specifier, from);
      const file = url.startsWith("file:") ? fileURLToPath(url) : url;
      return !url.startsWith("file:") || existsSync(file) ? file : undefined;
    } catch {
      return undefined; // for example a tsconfig.json path alias; the loader reports any real error
    }
  }
}

function tsxNear(from: string): string | undefined {
  try {
    return createRequire(from).resolve("tsx/cjs/api");
  } catch {
    return undefined;
  }
}

/**
 * Adds a hint to Node's error for a file that it cannot load. Preserves the code and class, which user code may check.
 */
export function withLoadHint(error: unknown, specifier: string, from: string): unknown {
  if (!(error instanceof Error) || !isTypeScript(from) || !/^(\.|\/|file:)/.test(specifier)) return error;
  if (!UNLOADABLE.has((error as NodeJS.ErrnoException).code ?? "")) return error;
  error.message += `
  (Executors load TypeScript with import(), and with require only if tsx is installed. A file's top-level imports are serialized with its functions and do not need to be loaded.)`;
  return error;
}

const UNLOADABLE = new Set([
  "ERR_MODULE_NOT_FOUND",
  "MODULE_NOT_FOUND",
  "ERR_UNKNOWN_FILE_EXTENSION",
  "ERR_UNSUPPORTED_TYPESCRIPT_SYNTAX",
]);

function isTypeScript(file: string): boolean {
  return /\.([cm]?ts|[jt]sx)$/.test(file);
}
