/** Collects the packages and user modules that loading a module needs, by following imports and dependencies. */

import { existsSync, readFileSync, realpathSync, statSync } from "node:fs";
import { createRequire, isBuiltin } from "node:module";
import { dirname, isAbsolute, join, resolve, sep } from "node:path";
import { fileURLToPath } from "node:url";
import { vitePath } from "@volley/engine/closure/vite-path.js";
import { SOURCE_FILE } from "../modules/loaded-files.js";
import { typeScriptLoader } from "../modules/typescript-loader.js";
import { PACKAGE_NAME, type PackageContents, RELATIVE_SPECIFIER, readManifest } from "./package-contents.js";
import { assetsIn, importsIn } from "./references.js";

const EXTENSIONS = [".js", ".json", ".node", ".ts", ".tsx", ".mjs", ".cjs", ".jsx"];
const TYPESCRIPT_FILE = /\.([cm]?ts|[jt]sx)$/;
/** Captures the directory of the innermost installed package that contains a path. Tools keep caches there too. */
const INSTALLED_PACKAGE = /^(.*[\\/]node_modules[\\/](?:@[^\\/]+[\\/])?(?!@|\.(?:bin|cache|pnpm|store|vite))[^\\/]+)/;

export class ModuleGraph {
  /** The real paths of package directories. */
  readonly packages = new Set<string>();
  /** Files outside of packages. */
  readonly files = new Set<string>();
  readonly links: Record<string, string> = {};
  /** The fields of the project's package.json files that affect module resolution, and no others. */
  readonly manifests: Record<string, string> = {};
  readonly #contentsOf: (directory: string) => PackageContents;

  constructor(contentsOf: (directory: string) => PackageContents) {
    this.#contentsOf = contentsOf;
  }

  /** Adds a module and everything that it needs. One that does not exist is skipped, and fails to load later. */
  addModule(specifier: string, from: string): void {
    if (isBuiltin(specifier) || /^(?!file:)[a-z]{2,}:/.test(specifier)) return;
    if (specifier.startsWith("file:")) return this.#addPath(fileURLToPath(specifier));
    if (isAbsolute(specifier)) return this.#addPath(vitePath(specifier, from, existsSync));
    if (RELATIVE_SPECIFIER.test(specifier)) return this.#addPath(resolve(dirname(from), specifier));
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
    if (!SOURCE_FILE.test(file)) return;
    const source = readFileSync(file, "utf8");
    for (const each of importsIn(source)) this.addModule(each, file);
    this.#addAssets(source, dirname(file));
  }

  /**
   * A client that is generated into the project has a package.json of its own, and reads the files next to it, such as a
   * schema or a native engine. The files that the project's own modules read stay on the driver.
   */
  #addAssets(source: string, directory: string): void {
    const hasManifest = (path: string) => existsSync(join(path, "package.json"));
    const isNested = hasManifest(directory) && ancestors(dirname(directory)).some(hasManifest);
    if (!isNested || (process.cwd() + sep).startsWith(directory + sep)) return;
    for (const path of assetsIn(source).map((name) => join(directory, name))) {
      if (path.startsWith(directory + sep) && !path.includes(`${sep}.`, directory.length) && isFile(path))
        this.files.add(path);
    }
  }

  /** Looks for a package in the node_modules directories above `directory`, as Node does. Returns whether it exists. */
  #addDependency(specifier: string, directory: string): boolean {
    const name = PACKAGE_NAME.exec(specifier)?.[0] ?? specifier;
    const location = ancestors(directory)
      .map((ancestor) => join(ancestor, "node_modules", name))
      .find((path) => INSTALLED_PACKAGE.exec(path)?.[1] === path && existsSync(path));
    if (location !== undefined) this.#addPackage(this.#realPath(location));
    return location !== undefined;
  }

  #addPackage(directory: string): void {
    if (this.packages.has(directory)) return;
    this.packages.add(directory);
    const { dependencies, outsidePaths } = this.#contentsOf(directory);
    for (const name of dependencies) {
      if (!isBuiltin(name)) this.#addDependency(name, directory);
    }
    for (const path of outsidePaths) {
      if (INSTALLED_PACKAGE.test(path)) this.#addPath(path);
    }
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
