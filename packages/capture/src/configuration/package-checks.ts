/**
 * The entry to this directory. It tells the encoders which packages the program has configured, and checks afterwards that
 * executors will have that configuration.
 */

import type { CaptureOptions } from "@volley/engine/closure/types.js";
import type { CaptureRun } from "../graph/capture-run.js";
import type { PackageConfiguration } from "../graph/copied-packages.js";
import type { FunctionCapture } from "../graph/function-capture.js";
import type { GraphNode } from "../graph/graph.js";
import { requiredFiles } from "../modules/loaded-files.js";
import { familyOf, nameOfPackage } from "../modules/package-dependencies.js";
import { isVolleyPackage } from "../modules/user-sources.js";
import { VITE_DYNAMIC_IMPORT } from "../source/module-loads.js";
import { hasGlobalState, readsAddedGlobal } from "./global-state.js";
import {
  configurationError,
  FETCH_PACKAGE,
  type LostConfiguration,
  lostConfigurations,
  lostStateWarning,
  quoteOf,
  unseenConfigurationWarning,
} from "./lost-configurations.js";
import type { PackageAccess } from "./package-accesses.js";
import {
  type Configuration,
  isMainImport,
  type ProgramConfiguration,
  programConfiguration,
} from "./package-configuration.js";

export const PROGRAM_CONFIGURATION: PackageConfiguration = {
  recordEntryFiles: () => void programConfiguration(),
  isConfigured: (root) =>
    programConfiguration()
      .of(root)
      .some((one) => isKeptByCopy(one) && one.mayWorkOnRow !== true),
};

function isKeptByCopy({ isCopyable, isGuess, author }: Configuration): boolean {
  return isCopyable && !isGuess && author === undefined;
}

/** Names the statement for which a package is copied, and the remedies. Returns undefined if it is copied for another reason. */
export function causeOfCopy(root: string): string | undefined {
  const program = programConfiguration();
  const statements = program.of(root);
  const cause = statements.find(isKeptByCopy) ?? statements.find(({ isCopyable }) => isCopyable);
  if (cause === undefined) return undefined;
  const name = nameOfPackage(root);
  return `Volley copies the package ${name} because ${quoteOf(cause.access, program).placed} seems to configure it. Move that statement into vc.setup. If it does not matter to executors, add "${name}" to the option unconfiguredPackages`;
}

/** Records the packages of a module such as the one in `vc.setup(() => import("./clients.js"))`. Call it before a capture. */
export function addImportsOfSetups({ setups }: CaptureOptions): void {
  if (setups?.sources.some((source) => source.includes("import") || source.includes("require")) !== true) return;
  const isSent = (text: string) => setups.sources.some((source) => source.includes(text));
  for (const root of programConfiguration().loadedBy(isSent).packages) setups.packages.add(root);
}

/**
 * Checks a finished graph. If executors would miss the configuration of a package, it starts the capture again with a copy,
 * or else throws CLOSURE_CAPTURE. It warns where it cannot be sure. `operators` are the methods that run the functions.
 */
export function checkPackages(run: CaptureRun, nodes: readonly GraphNode[], operators: () => readonly string[]): void {
  const { setups, isSetup } = run.options;
  const functions = nodes.flatMap(({ fn }) => fn ?? []);
  if (isSetup === true) {
    setups?.sources.push(...functions.map(({ text }) => text));
    for (const root of run.namedPackages) setups?.packages.add(root);
    return;
  }
  // Any other job runs no code that could miss the configuration.
  if (functions.length > 0 || run.namedPackages.size > 0) checkStatements(run, functions, operators);
  warnOfGlobalState(run, nodes);
}

function checkStatements(
  run: CaptureRun,
  functions: readonly FunctionCapture[],
  operators: () => readonly string[],
): void {
  const { packages, namedPackages: named } = run;
  const { setups } = run.options;
  const sources = functions.map(({ text }) => text);
  const all = new Set([...named, ...(setups?.packages ?? [])]);
  const copied = new Set(packages.roots);
  const hasPackages = all.size + copied.size > 0;
  const mayFetch =
    mayCallFetch(functions, operators, hasPackages) && requiredFiles().some((file) => file.includes(FETCH_PACKAGE));
  const loads = functions.some(loadsModules);
  if (!hasPackages && !mayFetch && !loads) return;
  const program = programConfiguration();
  for (const root of named) {
    if (!packages.canCopy(root) || packages.needsNoConfiguration(root)) continue;
    if (isChangedInArrayMethod(program.of(root), sources)) packages.restartWith([root]);
  }
  const sent = { sources: [...sources, ...(setups?.sources ?? [])], named: all, copied, mayFetch };
  for (const lost of lostConfigurations(program, sent)) copyOrReport(run, lost, program);
  const imported = program.loadedBy((text) => loads && sources.some((source) => source.includes(text))).packages;
  for (const root of new Set([...named, ...imported])) {
    if (program.isHidden(root))
      warnOfUnseen(
        run,
        root,
        "and Volley cannot see configuration through a bundler, a table of modules or a computed import()",
      );
  }
}

/** A function may call `fetch` itself, or wait for a package that does. */
function mayCallFetch(
  functions: readonly FunctionCapture[],
  operators: () => readonly string[],
  hasPackages: boolean,
): boolean {
  if (functions.some(({ text }) => text.includes("fetch"))) return true;
  if (!hasPackages) return false;
  return functions.some(({ analysis }) => analysis.info.isAsync) || operators().some((name) => name.endsWith("Async"));
}

/** Handles a statement that configures a package only on the driver. A copy of the package keeps its effect, if one can be made. */
function copyOrReport(run: CaptureRun, lost: LostConfiguration, program: ProgramConfiguration): void {
  const { packages, namedPackages } = run;
  const { target, loader, isCopyable, roots, access } = lost;
  if (packages.needsNoConfiguration(target) || packages.needsNoConfiguration(lost.root)) return;
  if (isCopyable && namedPackages.has(target) && packages.canCopy(target) && loader === target)
    packages.restartWith([target, ...roots]);
  const doubt = doubtAbout(access);
  if (doubt === undefined) throw configurationError(lost, program);
  run.options.warnOnce?.("PACKAGE_NOT_CHECKED", target, () => `${doubt}, ${configurationError(lost, program).message}`);
}

/** Only the finished graph shows which of these calls are in tasks. Any other may have run on the driver. */
function isChangedInArrayMethod(configurations: readonly Configuration[], sources: readonly string[]): boolean {
  const calls = configurations.filter((one) => isKeptByCopy(one) && one.mayWorkOnRow).map(({ access }) => access);
  return calls.some(({ text }) => !sources.some((source) => source.includes(text)));
}

function loadsModules({ analysis: { free } }: FunctionCapture): boolean {
  if (free === undefined) return false;
  return free.names.has("require") || free.names.has(VITE_DYNAMIC_IMPORT) || free.dynamicImports.length > 0;
}

/** Says why a statement may be no configuration after all, which makes its error a warning. */
function doubtAbout(access: PackageAccess): string | undefined {
  if (access.isByName === true) return "judging by the name of a property";
  if (access.isUsedBinding === true) return "unless tasks use what it imports";
  return access.isUnusedBinding === true && isMainImport(access) ? "unless it is an unused import" : undefined;
}

/**
 * Warns of configuration that a package keeps in the global object, which neither a fresh load nor a copy has. An error
 * tracker then drops its reports.
 */
function warnOfGlobalState(run: CaptureRun, nodes: readonly GraphNode[]): void {
  const { packages, namedPackages: named } = run;
  const copied = packages.hasCopies && readsAddedGlobal(nodes, run.additions.get(globalThis)) ? packages.roots : [];
  const lost = [...named].filter((root) => !isCovered(run, root) && hasGlobalState(root));
  for (const root of [...lost, ...copied]) {
    const program = programConfiguration();
    const product = [...program.imported].find((one) => familyOf(one).includes(root)) ?? root;
    if (isCovered(run, product)) continue;
    const call = program.of(product).find(({ isDeliberate, access }) => isDeliberate && access.kind === "call");
    if (call !== undefined) run.options.warnOnce?.("DRIVER_ONLY_CHANGE", product, () => lostStateWarning(call));
    else if (named.has(root)) warnOfUnseen(run, root, "such as the state that it keeps in globalThis");
  }
}

/** Whether the user has said how executors get a package's configuration. */
function isCovered({ packages, options }: CaptureRun, root: string): boolean {
  if (packages.needsNoConfiguration(root) || isVolleyPackage(root)) return true;
  return [...(options.setups?.packages ?? [])].some((one) => familyOf(one).includes(root));
}

function warnOfUnseen(run: CaptureRun, root: string, reason: string): void {
  if (!isCovered(run, root))
    run.options.warnOnce?.("PACKAGE_NOT_CHECKED", root, () => unseenConfigurationWarning(root, reason));
}
