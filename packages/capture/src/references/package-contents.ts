/** Lists the files of a package, and the other packages that it needs. */

import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { isBuiltin } from "node:module";
import { basename, dirname, join, resolve, sep } from "node:path";
import { evenIfIncomplete } from "../source/answer.js";
import { SourceCode } from "../source/source-code.js";

const PACKAGE_NAME = /^(?:@[^/]+\/)?[^/]+/;
export const RELATIVE_SPECIFIER = /^\.\.?(\/|$)/;
/** Captures the directory of the innermost installed package that contains a path. Tools keep caches there too. */
export const INSTALLED_PACKAGE =
  /^(.*[\\/]node_modules[\\/](?:@[^\\/]+[\\/])?(?!@|\.(?:bin|cache|pnpm|store|vite))[^\\/]+)/;
/** Matches every string that may be a specifier, also in comments. It only spares the parsing of files without a new one. */
const MAY_BE_SPECIFIER = /(?:from|import|require[$\d]*|resolve)\s*\(?\s*(?:\/\*[^*]*\*\/\s*)?["'`]([^"'`\n]+)/gi;
const JAVASCRIPT_FILE = /\.[cm]?js$/;
/** Executors have no use for source maps and for the code cache of another process. */
const NOT_PACKED = /^\.code-cache$|\.[cm]?js\.map$/;

interface Manifest {
  readonly name?: string;
  readonly bin?: { readonly volley?: string };
  readonly [field: string]: unknown;
}

export interface PackageContents {
  readonly files: readonly string[];
  /** The names of the packages that it declares or imports. */
  readonly dependencies: readonly string[];
  /** The absolute paths outside the package that it imports. */
  readonly outsidePaths: readonly string[];
}

export function packageNameOf(specifier: string): string {
  return PACKAGE_NAME.exec(specifier)?.[0] ?? specifier;
}

export function readManifest(directory: string): Manifest | undefined {
  const path = join(directory, "package.json");
  return existsSync(path) ? (JSON.parse(readFileSync(path, "utf8")) as Manifest) : undefined;
}

/** Whether a directory in a working directory has its own installation, as an example may. */
function isProject(directory: string): boolean {
  return existsSync(join(directory, "package.json")) && !/^(dist|build|lib|out|esm|cjs)$/.test(basename(directory));
}

/** `directory` is the real path of a package. */
export function packageContents(directory: string): PackageContents {
  const manifest = readManifest(directory) ?? {};
  const declared = (...fields: string[]) => fields.flatMap((field) => Object.keys(manifest[field] ?? {}));
  // A linked package is a working directory, whose hidden files may hold credentials.
  const isLinked = !directory.includes("node_modules");
  const files = listTree(directory, (name, parent) => {
    // Dependencies are packed on their own, but a `node_modules` in a build's output is part of the package.
    if (name === "node_modules") return parent === directory || (isLinked && isProject(parent));
    return NOT_PACKED.test(name) || (isLinked && name.startsWith("."));
  });
  // Volley's own peers are large, and are sent only when a task loads them. It may be published under any name.
  if (manifest.bin?.volley !== undefined) return { files, dependencies: declared("dependencies"), outsidePaths: [] };
  const dependencies = new Set(declared("dependencies", "optionalDependencies", "peerDependencies"));
  const forDevelopment = new Set(declared("devDependencies"));
  const outsidePaths = new Set<string>();
  const isNewDependency = (name: string) =>
    !dependencies.has(name) &&
    name !== manifest.name &&
    !isBuiltin(name) &&
    // The tests and scripts in a working directory import tools that no task needs.
    !forDevelopment.has(name) &&
    (!isLinked || name.startsWith(".")) &&
    installedAt(name, directory) !== undefined;
  const isOtherPackage = (path: string) =>
    !(path + sep).startsWith(directory + sep) || path.includes(join(directory, "node_modules"));
  // No manifest declares generated code, such as the `.prisma/client` that `@prisma/client` requires.
  for (const file of files.filter((path) => JAVASCRIPT_FILE.test(path))) {
    const isNew = (specifier: string) =>
      RELATIVE_SPECIFIER.test(specifier)
        ? isOtherPackage(resolve(dirname(file), specifier))
        : isNewDependency(packageNameOf(specifier));
    const candidates = readFileSync(file, "latin1").matchAll(MAY_BE_SPECIFIER);
    if (!Array.from(candidates, ([, specifier = ""]) => specifier).some(isNew)) continue;
    // A package that computes a name has declared that dependency, or fails to load it on the executor.
    for (const specifier of evenIfIncomplete(SourceCode.ofModule(readFileSync(file, "utf8")).imports()).filter(isNew)) {
      if (RELATIVE_SPECIFIER.test(specifier)) outsidePaths.add(resolve(dirname(file), specifier));
      else dependencies.add(packageNameOf(specifier));
    }
  }
  return { files, dependencies: [...dependencies], outsidePaths: [...outsidePaths] };
}

/** Looks for a package in the node_modules directories above `directory`, as Node does. */
export function installedAt(name: string, directory: string): string | undefined {
  return ancestors(directory)
    .map((ancestor) => join(ancestor, "node_modules", name))
    .find((path) => INSTALLED_PACKAGE.exec(path)?.[1] === path && existsSync(path));
}

export function ancestors(directory: string): string[] {
  return dirname(directory) === directory ? [directory] : [directory, ...ancestors(dirname(directory))];
}

/** Returns the files at or under `path`, without the entries that `skips` names. Links to directories are skipped. */
export function listTree(path: string, skips: (name: string, parent: string) => boolean = () => false): string[] {
  if (!statSync(path).isDirectory()) return [path];
  const files: string[] = [];
  for (const entry of readdirSync(path, { withFileTypes: true })) {
    const child = join(path, entry.name);
    if (skips(entry.name, path)) continue;
    if (entry.isDirectory()) {
      for (const file of listTree(child, skips)) files.push(file);
    } else if (entry.isFile() || (existsSync(child) && statSync(child).isFile())) {
      files.push(child);
    }
  }
  return files.sort();
}
