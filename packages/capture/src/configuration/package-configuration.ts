/**
 * The statements that change each package: those in the user's files, and those that run while a package loads that the
 * user's files import, such as a company's settings package.
 */

import { createRequire } from "node:module";
import { dirname, resolve } from "node:path";
import { errorCode } from "@volley/storage/local/file-store.js";
import { loadedFile, packageDirectory, recordEntryFile } from "../modules/module-refs.js";
import { directDependencies, nameOfPackage, peersOf, withDependencies } from "../modules/package-dependencies.js";
import { isVolleyPackage, readSourceFile, type SourceFile, userSources } from "../modules/user-sources.js";
import { reachable } from "../source/reachable.js";
import { SourceCode } from "../source/source-code.js";
import { type PackageAccess, packageAccesses, SourceSet } from "./package-accesses.js";
import { changeOf, type PackageChange } from "./package-changes.js";
import { type LoadSite, moduleKey, type SourceIndex } from "./source-index.js";

export interface Configuration extends PackageChange {
  readonly access: PackageAccess;
  /** The package that the statement accesses. */
  readonly root: string;
  /** The package that contains the statement, unless the user has written it. */
  readonly author?: string;
}

/** Larger sources are bundles, which already contain their packages. */
const PARSED_MAX = 1 << 20;
/** This much of a package's code is searched for configuration, starting at its entry point. */
const PACKAGE_CHARS_MAX = 1 << 18;

/** The statements of a test file register tests, hooks and mocks with the runner, which stays on the driver. */
const TEST_RUNNER = "vitest";

const isPackage = (specifier: string, from: string): boolean => packageDirectory(specifier, from) !== undefined;
const userFiles = new SourceSet(isPackage);
const recorded = new WeakSet<SourceIndex>();
const entryToAccesses = new Map<string, readonly PackageAccess[]>();
let latest: ProgramConfiguration | undefined;

/** Analyzes the program again if it has loaded more files. */
export function programConfiguration(): ProgramConfiguration {
  const sources = userSources(latest?.mayImportMore === true);
  if (latest?.sources !== sources) latest = new ProgramConfiguration(sources);
  return latest;
}

export class ProgramConfiguration {
  readonly sources: readonly SourceFile[];
  /** Whether an `import()` may still load one of the program's modules. Looking for them costs about 20 ms per capture. */
  readonly mayImportMore: boolean;
  readonly files: readonly SourceIndex[];
  readonly #keyToFiles = new Map<string, SourceIndex[]>();
  /** The packages that the user's files import, with the files that those imports resolve to. */
  readonly #rootToEntries = new Map<string, Set<string>>();
  readonly #rootToConfigurations = new Map<string, readonly Configuration[]>();
  #accesses: readonly PackageAccess[] | undefined;
  #shared: ReadonlySet<string> | undefined;

  constructor(sources: readonly SourceFile[]) {
    this.sources = sources;
    this.files = userFiles.indexesOf(sources);
    for (const indexed of this.files) {
      const { path } = indexed.file;
      const key = moduleKey(path, "");
      this.#keyToFiles.set(key, [...(this.#keyToFiles.get(key) ?? []), indexed]);
      for (const { specifier } of indexed.loads.filter((load) => load.isPackage)) {
        const root = packageDirectory(specifier, path)!;
        if (isVolleyPackage(root)) continue;
        this.#rootToEntries.set(root, (this.#rootToEntries.get(root) ?? new Set()).add(loadedFile(specifier, path)!));
      }
      if (!recorded.has(indexed)) recordEntries(indexed);
    }
    const isPending = (load: LoadSite, from: string) =>
      load.kind === "dynamic" && !load.isPackage && (load.specifier === "" || this.#filesOf(load, from).length !== 1);
    this.mayImportMore = this.files.some(({ loads, file }) => loads.some((load) => isPending(load, file.path)));
  }

  get accesses(): readonly PackageAccess[] {
    this.#accesses ??= this.#rootToEntries.size === 0 ? [] : packageAccesses(this.files);
    return this.#accesses;
  }

  /** The directories of the packages that the user's files import. */
  get imported(): Iterable<string> {
    return this.#rootToEntries.keys();
  }

  /**
   * Whether the user chooses a package: the program imports it, or a package that has it as a peer. The others are
   * internals, such as `debug`, that many unrelated packages share.
   */
  isChosen(root: string): boolean {
    this.#shared ??= new Set([...this.imported].flatMap((one) => [one, ...peersOf(one)]));
    return this.#shared.has(root);
  }

  /** Whether the program may reach a package in a way that the analysis cannot follow. */
  isHidden(root: string): boolean {
    if (nameOfPackage(root) === TEST_RUNNER) return false;
    if (this.accesses.some((access) => access.kind === "escape" && access.runs !== "task" && rootOf(access) === root))
      return true;
    const name = `${nameOfPackage(root)}/`;
    return this.files.some(({ hiddenLoads }) =>
      hiddenLoads.some((prefix) => name.startsWith(prefix) || prefix.startsWith(name)),
    );
  }

  /** Returns the statements that may change a package. */
  of(target: string): readonly Configuration[] {
    const found = this.#rootToConfigurations.get(target) ?? [
      ...this.#byUser(target),
      ...this.#byOwnFiles(target),
      ...this.#byPackages(target),
    ];
    this.#rootToConfigurations.set(target, found);
    return found;
  }

  #byUser(target: string): Configuration[] {
    return this.accesses.flatMap((access) => {
      const root = rootOf(access);
      if (access.runs === "task" || isVolleyPackage(root) || nameOfPackage(root) === TEST_RUNNER) return [];
      // Loading the package on an executor repeats this.
      if (root === target && isMainImport(access)) return [];
      if (root !== target && (access.result === "used" || !withDependencies(root).has(target))) return [];
      // A decorator may keep its state in an internal package, but not in one that the user has chosen, such as rxjs.
      if (root !== target && access.kind === "decorator" && this.isChosen(target)) return [];
      const change = changeOf(access, root);
      return change?.roots.has(target) === true ? { ...change, access, root } : [];
    });
  }

  /** A locale may register itself with its package, whether or not the program also uses its export. */
  #byOwnFiles(target: string): Configuration[] {
    const name = nameOfPackage(target);
    return this.files.flatMap(({ file: source, loads, top }) =>
      loads.flatMap(({ specifier, isPackage, isForEffects, within, text, start }): Configuration[] => {
        if (!isPackage || isForEffects || (!specifier.startsWith(`${name}/`) && !specifier.includes(`/${name}/`)))
          return [];
        const origin = { specifier, file: source.path, path: [], isIndirect: false, source, text, start };
        const runs = within === top ? "load" : "driver";
        const access: PackageAccess = {
          ...origin,
          kind: "import",
          name: "",
          result: "dropped",
          hasTarget: false,
          runs,
          isUsedBinding: true,
        };
        if (
          rootOf(access) !== target ||
          isMainImport(access) ||
          !changesOwnPackage(loadedFile(specifier, source.path), target)
        )
          return [];
        return [
          { access, root: target, roots: new Set([target]), isDeliberate: true, isGuess: true, isCopyable: true },
        ];
      }),
    );
  }

  #byPackages(target: string): Configuration[] {
    if (!this.isChosen(target)) return [];
    const authors = [...this.imported].filter((one) => one !== target && directDependencies(one).includes(target));
    return authors.flatMap((author) =>
      [...this.#rootToEntries.get(author)!].flatMap(accessesWhileLoading).flatMap((access) => {
        const change = rootOf(access) === target ? changeOf(access, target) : undefined;
        // Packages call their dependencies for many other reasons, and bundlers leave imports of unused packages behind.
        const isRoutine = change?.isGuess === true || (access.kind === "import" && isMainImport(access));
        return change?.isDeliberate === true && !isRoutine ? { ...change, access, root: target, author } : [];
      }),
    );
  }

  /** Returns the user's files and the packages that executors load because a function that is sent imports them. */
  loadedBy(isSent: (text: string) => boolean): { files: ReadonlySet<string>; packages: ReadonlySet<string> } {
    const packages = new Set<string>();
    const follow = (loads: readonly LoadSite[], from: string): SourceIndex[] => {
      for (const load of loads) {
        if (load.isPackage) packages.add(packageDirectory(load.specifier, from)!);
      }
      return loads.flatMap((load) => this.#filesOf(load, from));
    };
    const starts = this.files.flatMap(({ loads, top, file }) =>
      follow(
        loads.filter(({ kind, within, text }) => kind !== "import" && within !== top && isSent(text)),
        file.path,
      ),
    );
    const files = reachable(starts, ({ loads, file }) => follow(loads, file.path));
    return { files: new Set([...files].map(({ file }) => file.path)), packages };
  }

  #filesOf({ specifier, isPackage }: LoadSite, from: string): SourceIndex[] {
    const named = isPackage ? [] : (this.#keyToFiles.get(moduleKey(specifier, from)) ?? []);
    const base = resolve(dirname(from), specifier, "..");
    const near = named.filter(({ file }) => [dirname(file.path), dirname(dirname(file.path))].includes(base));
    // Other specifiers are aliases, or are relative to the root of Vite.
    return specifier.startsWith(".") ? near : named;
  }
}

export function rootOf({ specifier, file }: PackageAccess): string {
  return packageDirectory(specifier, file) ?? "";
}

/** Whether a statement imports the main entry point of a package, rather than a plugin or a locale. */
export function isMainImport(access: PackageAccess): boolean {
  const { kind, specifier, file } = access;
  return kind === "import" && loadedFile(specifier, file) === loadedFile(nameOfPackage(rootOf(access)), file);
}

function recordEntries(indexed: SourceIndex): void {
  recorded.add(indexed);
  const { path, source } = indexed.file;
  if (source.length > PARSED_MAX || !indexed.loads.some((load) => load.isPackage)) return;
  for (const load of SourceCode.ofLoadedModule(source).importTable.names.values()) recordEntryFile(load, path);
}

function changesOwnPackage(file: string | undefined, root: string): boolean {
  const name = nameOfPackage(root);
  const source = file === undefined ? "" : readSourceFile(file).source;
  // Only a file that imports its package by name can match.
  if (file === undefined || !(source.includes(`"${name}"`) || source.includes(`'${name}'`))) return false;
  return accessesWhileLoading(file).some((access) => {
    const change = access.kind !== "import" && rootOf(access) === root ? changeOf(access, root) : undefined;
    return change?.isDeliberate === true && !change.isGuess;
  });
}

/** Returns what a package's entry point, and the files that it imports, do with other packages while they load. */
function accessesWhileLoading(entry: string): readonly PackageAccess[] {
  const known = entryToAccesses.get(entry);
  if (known !== undefined) return known;
  const sources = new SourceSet(isPackage);
  const files: SourceIndex[] = [];
  let chars = 0;
  reachable([entry], (path) => {
    const file = chars < PACKAGE_CHARS_MAX ? readSourceFile(path) : undefined;
    chars += file?.source.length ?? 0;
    const [indexed] = file === undefined || chars > PACKAGE_CHARS_MAX ? [] : sources.indexesOf([file]);
    if (indexed === undefined) return [];
    files.push(indexed);
    const own = indexed.loads.filter(({ specifier, within }) => specifier.startsWith(".") && within === indexed.top);
    return own.flatMap(({ specifier }) => resolveFile(specifier, path));
  });
  const accesses = packageAccesses(files).filter(({ runs }) => runs === "load");
  entryToAccesses.set(entry, accesses);
  return accesses;
}

function resolveFile(specifier: string, from: string): string[] {
  try {
    return [createRequire(from).resolve(specifier)];
  } catch (error) {
    if (errorCode(error) !== undefined) return []; // an optional file
    throw error;
  }
}
