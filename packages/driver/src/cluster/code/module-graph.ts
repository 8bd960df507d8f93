/** Collects the packages and user modules that loading a module needs, by following imports and dependencies. */

import { existsSync, readFileSync, realpathSync, statSync } from "node:fs";
import { createRequire, isBuiltin } from "node:module";
import { dirname, isAbsolute, join, resolve, sep } from "node:path";
import { fileURLToPath } from "node:url";
import { vitePath } from "@volley/engine/closure/vite-path.js";
import { typeScriptLoader } from "../../capture/modules/typescript-loader.js";
import { importsIn } from "./references.js";

const EXTENSIONS = [".js", ".json", ".node", ".ts", ".tsx", ".mjs", ".cjs", ".jsx"];
const SOURCE_FILE = /\.[cm]?[jt]sx?$/;
const TYPESCRIPT_FILE = /\.([cm]?ts|[jt]sx)$/;
const PACKAGE_NAME = /^(?:@[^/]+\/)?[^/]+/;
/** Captures the directory of the innermost installed package that contains a path. */
const INSTALLED_PACKAGE = /^(.*[\\/]node_modules[\\/](?:@[^\\/]+[\\/])?[^\\/.][^\\/]*)/;

interface Manifest {
  readonly name?: string;
  readonly [field: string]: unknown;
}

export class ModuleGraph {
  /** The real paths of package directories. */
  readonly packages = new Set<string>();
  /** Files outside of packages. */
  readonly files = new Set<string>();
  readonly links: Record<string, string> = {};
  /** The fields of the project's package.json files that affect module resolution, and no others. */
  readonly manifests: Record<string, string> = {};

  /** Adds a module and everything that it needs. One that does not exist is skipped, and fails to load later. */
  addModule(specifier: string, from: string): void {
    if (isBuiltin(specifier) || /^(?!file:)[a-z]{2,}:/.test(specifier)) return;
    if (specifier.startsWith("file:")) return this.#addPath(fileURLToPath(specifier));
    if (isAbsolute(specifier)) return this.#addPath(vitePath(specifier, from, existsSync));
    if (specifier.startsWith(".")) return this.#addPath(resolve(dirname(from), specifier));
    if (this.#addDependency(specifier, dirname(from))) return;
    // A subpath import (`#name`), or a package that refers to itself.
    this.#addManifest(dirname(from));
    const file = tryResolve(specifier, from);
    if (file !== undefined) this.#addPath(file);
  }

  #addPath(path: string): void {
    const installed = INSTALLED_PACKAGE.exec(path)?.[1];
    if (installed !== undefined && existsSync(installed)) return this.#addPackage(this.#realPath(installed));
    const found = findFile(path);
    if (found === undefined) return;
    const file = this.#realPath(found);
    if (this.files.has(file)) return;
    this.files.add(file);
    this.#addManifest(dirname(file));
    if (TYPESCRIPT_FILE.test(file)) this.addModule(typeScriptLoader() || "tsx", file);
    if (SOURCE_FILE.test(file)) for (const each of importsIn(readFileSync(file, "utf8"))) this.addModule(each, file);
  }

  /** Looks for a package in the node_modules directories above `directory`, as Node does. Returns whether it exists. */
  #addDependency(specifier: string, directory: string): boolean {
    const name = PACKAGE_NAME.exec(specifier)?.[0] ?? specifier;
    const location = ancestors(directory)
      .map((ancestor) => join(ancestor, "node_modules", name))
      .find((path) => existsSync(path));
    if (location !== undefined) this.#addPackage(this.#realPath(location));
    return location !== undefined;
  }

  #addPackage(directory: string): void {
    if (this.packages.has(directory)) return;
    this.packages.add(directory);
    const manifest = readManifest(directory) ?? {};
    // Volley's own peers are large, and are sent only when a task loads them.
    const peers = manifest.name === "volley" ? [] : ["peerDependencies"];
    for (const field of ["dependencies", "optionalDependencies", ...peers])
      for (const name of Object.keys(manifest[field] ?? {})) this.#addDependency(name, directory);
  }

  #addManifest(directory: string): void {
    const scope = ancestors(directory).find((ancestor) => existsSync(join(ancestor, "package.json")));
    if (scope === undefined) return;
    const { name, type, main, imports, exports } = readManifest(scope) ?? {};
    this.manifests[join(scope, "package.json")] = JSON.stringify({ name, type, main, imports, exports });
  }

  #realPath(path: string): string {
    const real = realpathSync(path);
    if (real !== path) this.links[path] = real;
    return real;
  }
}

export function readManifest(directory: string): Manifest | undefined {
  const path = join(directory, "package.json");
  return existsSync(path) ? (JSON.parse(readFileSync(path, "utf8")) as Manifest) : undefined;
}

/** Tries the extensions that `require` adds, and the TypeScript source of a `.js` name. */
function findFile(path: string): string | undefined {
  const source = path.replace(/\.([cm]?)js(x?)$/, ".$1ts$2");
  const candidates = [path, source, ...EXTENSIONS.map((extension) => path + extension)];
  const indexes = EXTENSIONS.map((extension) => join(path, `index${extension}`));
  return candidates.find(isFile) ?? tryResolve(path, path + sep) ?? indexes.find(isFile);
}

function isFile(path: string): boolean {
  return existsSync(path) && statSync(path).isFile();
}

function tryResolve(specifier: string, from: string): string | undefined {
  try {
    return createRequire(from).resolve(specifier);
  } catch {
    // The executor reports the missing module, with Node's own error.
    return undefined;
  }
}

function ancestors(directory: string): string[] {
  return dirname(directory) === directory ? [directory] : [directory, ...ancestors(dirname(directory))];
}
