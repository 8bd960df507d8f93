/**
 * Finds the place where a package keeps a symbol of its own, as in `exports.flags = { deep: Symbol("deep") }`. Any file of
 * the package may compare the symbol or use it as a key, and would not recognize a copy.
 */

import { isFunctionNode, nodesOf } from "@volley/engine/analysis/syntax.js";
import { VARIABLE_STEP } from "@volley/engine/closure/envelope-format.js";
import { isOwnFile, isPackageFile } from "@volley/engine/lib/call-sites/call-site.js";
import { ownValue } from "@volley/engine/lib/values/own-value.js";
import { memoizePerCapture } from "../inspector/capture-memo.js";
import { withInspector } from "../inspector/inspector.js";
import { sourceOnDisk } from "../inspector/scripts.js";
import { SourceCode } from "../source/source-code.js";
import { parsedFilesIn, requiredFiles } from "./loaded-files.js";
import { esmEntryOf, exportsOfFile, isEsm, type ModuleRef, namespaceOf } from "./module-refs.js";

/** Matches a name, an optional annotation for bundlers, and a call of `Symbol` with its description. */
const DEFINITION = /(?<![\w$])([\w$]+)\s*[:=]\s*(?:\/\*[^*]*\*\/\s*)?Symbol\(\s*(?:(["'`])(.*?)\2)?\s*\)/g;
const ENDS_BEFORE_DECLARATION = /(?:\bconst|\blet|\bvar|,)\s*$/;

interface Definition {
  /** The variable or the property that gets the symbol. */
  readonly name: string;
  readonly description: string | undefined;
  /** The position of the name in the file. */
  readonly offset: number;
}

const fileToDefinitions = new Map<string, readonly Definition[]>();
const fileToRefs = new Map<string, ReadonlyMap<symbol, ModuleRef>>();

const filesWithSymbols = memoizePerCapture(() =>
  [...new Set([...requiredFiles(), ...parsedFilesIn("")])].filter((file) => definitionsIn(file).length > 0),
);

/** Returns the path under which every process has this symbol, if a package creates it while it loads. */
export function packageSymbolRef(symbol: symbol): ModuleRef | undefined {
  for (const file of filesWithSymbols()) {
    if (!definitionsIn(file).some(({ description }) => description === symbol.description)) continue;
    const refs = fileToRefs.get(file) ?? findSymbols(file);
    fileToRefs.set(file, refs);
    if (refs.has(symbol)) return refs.get(symbol);
  }
  return undefined;
}

function definitionsIn(file: string): readonly Definition[] {
  const known = fileToDefinitions.get(file);
  if (known !== undefined) return known;
  const source = isPackageFile(file) && !isOwnFile(file) ? sourceOnDisk(file) : undefined;
  const matches = source?.includes("Symbol(") === true ? [...source.matchAll(DEFINITION)] : [];
  const definitions = matches.map((match) => ({ name: String(match[1]), description: match[3], offset: match.index }));
  fileToDefinitions.set(file, definitions);
  return definitions;
}

function findSymbols(file: string): ReadonlyMap<symbol, ModuleRef> {
  const source = sourceOnDisk(file) ?? "";
  const code = SourceCode.ofLoadedModule(source);
  const exported = [...(exportsOfFile(file) ?? [])];
  const variables = variablesOf(exported, source);
  const holders: Located[] = [...exported, ...variables.values()];
  if (isEsm(file)) holders.unshift([namespaceOf(file), { specifier: file, file: esmEntryOf(file), path: [] }]);

  const refs = new Map<symbol, ModuleRef>();
  for (const { name, offset } of definitionsIn(file)) {
    const member = holders.map((holder) => memberOf(holder, name)).find(isNew);
    const variable = variables.get(name);
    // A symbol that is assigned on first use would not exist yet on an executor.
    if (member !== undefined && isOutsideFunctions(code, offset)) refs.set(...member);
    else if (isNew(variable) && ENDS_BEFORE_DECLARATION.test(source.slice(0, offset))) refs.set(...variable);
  }
  return refs;

  function isNew(found: Located | undefined): found is readonly [symbol, ModuleRef] {
    return typeof found?.[0] === "symbol" && !refs.has(found[0]);
  }
}

type Located = readonly [value: unknown, ref: ModuleRef];

function memberOf([holder, ref]: Located, name: string): Located {
  return [ownValue(holder, name), { specifier: ref.specifier, file: ref.file, path: [...ref.path, name] }];
}

/** Returns the variables of a file, which executors reach through the scopes of a function that it exports. */
function variablesOf(exported: readonly Located[], source: string): ReadonlyMap<string, Located> {
  const variables = new Map<string, Located>();
  for (const [fn, { specifier, file, path }] of exported) {
    if (typeof fn !== "function" || !source.includes(Function.prototype.toString.call(fn))) continue;
    const { scopes } = withInspector((inspector) => inspector.functionSnapshot(fn));
    // An inner variable hides an outer one.
    for (const { object } of scopes.filter(({ description }) => description !== "Global").reverse()) {
      for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(object)))
        variables.set(name, [value, { specifier, file, path: [...path, VARIABLE_STEP + name] }]);
    }
    break;
  }
  return variables;
}

function isOutsideFunctions({ tree }: SourceCode, offset: number): boolean {
  if (tree === undefined) return false;
  return ![...nodesOf(tree.root)].some((node) => isFunctionNode(node) && node.start <= offset && offset < node.end);
}
