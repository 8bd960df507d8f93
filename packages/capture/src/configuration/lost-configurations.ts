/** Finds configuration that a closure depends on, but that would not reach the executors. */

import { basename } from "node:path";
import { functionInfo } from "@volley/engine/analysis/function-analysis.js";
import { ConfigurationError } from "../graph/copied-packages.js";
import { packageDirectory } from "../modules/module-refs.js";
import { nameOfPackage, withDependencies } from "../modules/package-dependencies.js";
import { readSourceFile } from "../modules/user-sources.js";
import { SourceCode } from "../source/source-code.js";
import { type PackageAccess, packageAccesses, SourceSet } from "./package-accesses.js";
import { type Configuration, isMainImport, type ProgramConfiguration, rootOf } from "./package-configuration.js";

/** What a closure and the functions of `vc.setup` bring to executors. */
export interface SentCode {
  readonly sources: readonly string[];
  /** The directories of the packages that are loaded by name, and of those that are copied. */
  readonly named: ReadonlySet<string>;
  readonly copied: ReadonlySet<string>;
  /** Whether the code may use Node's `fetch`, itself or through a package. */
  readonly mayFetch: boolean;
}

export interface LostConfiguration extends Configuration {
  readonly target: string;
  /** The package that makes executors load `target`, which may be `target` itself. */
  readonly loader: string;
}

/** Node's `fetch` is built on this package, and shares its settings. */
export const FETCH_PACKAGE = "undici";

export function* lostConfigurations(program: ProgramConfiguration, sent: SentCode): Iterable<LostConfiguration> {
  const isSent = (text: string) => sent.sources.some((source) => contains(source, text));
  const loaded = program.loadedBy(isSent);
  const targetToLoader = new Map<string, string>();
  for (const loader of [...sent.named, ...loaded.packages]) {
    for (const target of withDependencies(loader)) {
      if (!targetToLoader.has(target) || target !== loader) targetToLoader.set(target, loader);
    }
  }
  const fetching = sent.mayFetch ? [...program.imported].filter((root) => nameOfPackage(root) === FETCH_PACKAGE) : [];
  const runsThere = (access: PackageAccess) =>
    (access.runs === "load" && loaded.files.has(access.source.path)) || isSent(access.text);
  const isImportedThere = (specifier: string) =>
    program.files.some(({ loads }) =>
      loads.some((load) => load.kind === "dynamic" && load.specifier === specifier && isSent(load.text)),
    );
  const isNamedThere = ({ source, specifier }: PackageAccess) =>
    [...SourceCode.ofLoadedModule(source.source).importTable.names].some(
      ([name, load]) =>
        load.specifier === specifier && sent.sources.some((text) => functionInfo(text).freeNames.includes(name)),
    );
  const isRepeated = ({ access, root, author }: Configuration): boolean => {
    if (author !== undefined) return targetToLoader.has(author);
    if (isMainImport(access) && targetToLoader.has(root)) return true;
    if (access.kind === "import" && isImportedThere(access.specifier)) return true;
    if (access.isUsedBinding === true && isNamedThere(access)) return true;
    return program.accesses.some(
      (other) =>
        isSameStatement(access, other) &&
        hasSameSubject(access, other) &&
        hasSameConstants(access, other) &&
        runsThere(other),
    );
  };
  for (const target of new Set([...targetToLoader.keys(), ...sent.copied, ...fetching])) {
    const loader = targetToLoader.get(target);
    for (const one of program.of(target)) {
      if (!one.isDeliberate || (one.root !== target && (one.isGuess || !program.isChosen(target)))) continue;
      // A task that configures its copy of a package does not configure the one that another package loads.
      const isSplit = sent.copied.has(target) && loader !== undefined && loader !== target;
      const isLost =
        one.access.runs === "either" ? isSplit : (loader !== undefined || !one.isCopyable) && !isRepeated(one);
      if (isLost) yield { ...one, target, loader: loader ?? target };
    }
  }
}

/** Whether a source contains an expression, other than as the end of a longer one. */
function contains(source: string, text: string): boolean {
  for (let at = source.indexOf(text); at >= 0; at = source.indexOf(text, at + 1)) {
    if (!/[\w$.]/.test(source[at - 1] ?? "")) return true;
  }
  return false;
}

/** Compares statements regardless of the names of variables, which compilers change. */
function isSameStatement(a: PackageAccess, b: PackageAccess): boolean {
  if (a.kind !== b.kind || a.literal !== b.literal || a.path.join() !== b.path.join()) return false;
  if (a.kind === "import") return a.specifier === b.specifier;
  return (a.kind !== "write" || a.name === b.name) && rootOf(a) === rootOf(b);
}

/** Tells `setTypeParser(types.INT8, f)` from `setTypeParser(types.NUMERIC, f)`, and `cache(false)` from `cache()`. */
function hasSameSubject({ subject: a }: PackageAccess, { subject: b }: PackageAccess): boolean {
  if (a === undefined || b === undefined) return a === b;
  // Compilers add a number to the name of a variable that shadows another.
  const isRenamed = (name: string, original: string) => name.replace(/\$?\d+$/, "") === original;
  return a === b || a === "" || b === "" || isRenamed(a, b) || isRenamed(b, a);
}

/** Tells `Decimal.set({ precision: 5 })` from `Decimal.set({ precision: 50 })`. A variable may have any value. */
function hasSameConstants(a: PackageAccess, b: PackageAccess): boolean {
  const pathToValue = new Map(b.constants);
  return (a.constants ?? []).every(([path, value]) => (pathToValue.get(path) ?? value) === value);
}

const QUOTE_CHARS_MAX = 200;

/** Returns a statement as the user has written it, on one line, and a quote of it with its place. */
export function quoteOf(access: PackageAccess, program: ProgramConfiguration) {
  const written = asWritten(access, program);
  const line = written.source.source.slice(0, written.start).split("\n").length;
  const whole = written.text.replace(/\s+/g, " ");
  const quote = whole.length > QUOTE_CHARS_MAX ? `${whole.slice(0, QUOTE_CHARS_MAX)}...` : whole;
  return { ...written, whole, quote, placed: `\`${quote}\` at ${written.source.path}:${line}` };
}

export function configurationError(lost: LostConfiguration, program: ProgramConfiguration) {
  const { text, source, kind, specifier, whole, quote, placed } = quoteOf(lost.access, program);
  const name = nameOfPackage(lost.target);
  const through = lost.loader === lost.target ? "" : `, through ${nameOfPackage(lost.loader)},`;
  const module = lost.author !== undefined ? nameOfPackage(lost.author) : kind === "import" ? specifier : undefined;
  const statement = lost.access.result === "awaited" ? `async () => { await ${quote}; }` : `() => { ${quote}; }`;
  const ofFile = `() => import("./${basename(source.path)}")`;
  let setups = [statement];
  // `import()` does not find every file that `require` does. A compiler has made the calls whose variables are unused.
  const isRequired = kind === "import" && text.startsWith("require") && lost.access.isUnusedBinding !== true;
  if (module !== undefined && !isRequired) setups = [`() => import("${module}")`];
  else if (kind === "decorator") setups = [ofFile];
  // A file that does not use Volley itself can be loaded as a whole.
  else if (!isRequired && !/["']volley["'/]/.test(source.source))
    setups = quote === whole ? [statement, ofFile] : [ofFile];
  const advice = setups.map((setup) => `\`await vc.setup(${setup})\``).join(" or ");
  const orDelete = lost.access.isUnusedBinding === true ? ", or delete the import if it is left over" : "";
  return new ConfigurationError(
    "CLOSURE_CAPTURE",
    `${placed} configures ${name} only on the driver, but executors would load${through} a fresh copy of it. Write ${advice} instead${orDelete}. If the statement does not matter to executors, add "${name}" to the option unconfiguredPackages`,
  );
}

export function lostStateWarning({ root, access }: Configuration): string {
  const name = nameOfPackage(root);
  const { path } = access.source;
  return `a task calls a function of ${name}, which ${path} configures only on the driver. Write \`await vc.setup(() => import("./${basename(path)}"))\`. If the configuration does not matter to executors, add "${name}" to the option unconfiguredPackages`;
}

/** Finds a statement in the file on disk, because a loader may have compiled the text that runs. */
function asWritten(access: PackageAccess, program: ProgramConfiguration): PackageAccess {
  const file = readSourceFile(access.source.path);
  if (file.source === access.source.source) return access;
  const sources = new SourceSet((specifier, from) => packageDirectory(specifier, from) !== undefined);
  // Vite replaces specifiers with paths.
  const isSame = (other: PackageAccess) =>
    isSameStatement(access, { ...other, specifier: access.specifier, file: access.file }) &&
    rootOf(other) === rootOf(access);
  const index = program.accesses.filter((other) => other.source === access.source && isSame(other)).indexOf(access);
  return packageAccesses(sources.indexesOf([file])).filter(isSame)[index] ?? access;
}

/** `reason` says why Volley cannot tell whether executors have the configuration. */
export function unseenConfigurationWarning(root: string, reason: string): string {
  const name = nameOfPackage(root);
  return `tasks load a fresh copy of ${name}, without any configuration that the driver has given it, ${reason}. Configure it in \`await vc.setup(() => { ... })\`. If tasks need no configuration of it, add "${name}" to the option unconfiguredPackages`;
}
