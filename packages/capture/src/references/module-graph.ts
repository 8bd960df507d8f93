/** Collects the packages and user modules that loading a module needs, by following imports and dependencies. */

import { existsSync, readFileSync, realpathSync, statSync } from "node:fs";
import { createRequire, isBuiltin } from "node:module";
import { dirname, isAbsolute, join, resolve, sep } from "node:path";
import { fileURLToPath } from "node:url";
import { vitePath } from "@volley/engine/closure/vite-path.js";
import { SOURCE_FILE } from "../modules/loaded-files.js";
import { typeScriptLoader } from "../modules/typescript-loader.js";
import { evenIfIncomplete } from "../source/answer.js";
import { SourceCode } from "../source/source-code.js";
import {
  ancestors,
  INSTALLED_PACKAGE,
  installedAt,
  type PackageContents,
  packageNameOf,
  RELATIVE_SPECIFIER,
  readManifest,
} from "./package-contents.js";

const EXTENSIONS = [".js", ".json", ".node", ".ts", ".tsx", ".mjs", ".cjs", ".jsx"];
const TYPESCRIPT_FILE = /\.([cm]?ts|[jt]sx)$/;

export class ModuleGraph {
  /** The real paths of package directories. */
  readonly packages = new Set<string>();
  /** Files outside of packages. */
  readonly files = new Set<string>();
  /** The code of those files. */
  readonly sources: SourceCode[] = [];
  /** Set if those files may load others that the graph lacks. An executor of a cluster then fails to find them. */
  unknown: string | undefined;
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
    const code = SourceCode.ofModule(readFileSync(file, "utf8"));
    this.sources.push(code);
    const imports = code.imports();
    if (!("all" in imports)) this.unknown ??= `${imports.unknown}, in ${file}`;
    for (const each of evenIfIncomplete(imports)) this.addModule(each, file);
    this.#addAssets(code, dirname(file));
  }

  /**
   * A client that is generated into the project has a package.json of its own, and reads the files next to it, such as a
   * schema or a native engine. The files that the project's own modules read stay on the driver.
   */
  #addAssets(code: SourceCode, directory: string): void {
    const hasManifest = (path: string) => existsSync(join(path, "package.json"));
    const isNested = hasManifest(directory) && ancestors(dirname(directory)).some(hasManifest);
    if (!isNested || (process.cwd() + sep).startsWith(directory + sep)) return;
    for (const path of evenIfIncomplete(code.assets()).map((name) => join(directory, name))) {
      if (path.startsWith(directory + sep) && !path.includes(`${sep}.`, directory.length) && isFile(path))
        this.files.add(path);
    }
  }

  /** Returns whether the package is installed. */
  #addDependency(specifier: string, directory: string): boolean {
    const name = packageNameOf(specifier);
    const location = installedAt(name, directory);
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
