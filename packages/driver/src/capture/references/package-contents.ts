/** Lists the files of a package, and the other packages that it needs. */

import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { basename, dirname, join, resolve, sep } from "node:path";
import { importsIn } from "./references.js";

export const PACKAGE_NAME = /^(?:@[^/]+\/)?[^/]+/;
export const RELATIVE_SPECIFIER = /^\.\.?(\/|$)/;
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
  // No manifest declares generated code, such as the `.prisma/client` that `@prisma/client` requires.
  for (const file of files.filter((path) => JAVASCRIPT_FILE.test(path))) {
    for (const specifier of importsIn(readFileSync(file, "latin1"))) {
      const name = PACKAGE_NAME.exec(specifier)?.[0];
      if (RELATIVE_SPECIFIER.test(specifier)) outsidePaths.add(resolve(dirname(file), specifier));
      // The tests and scripts in a working directory import tools that no task needs.
      else if (name !== undefined && !forDevelopment.has(name) && (!isLinked || name.startsWith(".")))
        dependencies.add(name);
    }
  }
  const isOtherPackage = (path: string) =>
    !(path + sep).startsWith(directory + sep) || path.includes(join(directory, "node_modules"));
  return { files, dependencies: [...dependencies], outsidePaths: [...outsidePaths].filter(isOtherPackage) };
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
