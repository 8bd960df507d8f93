/**
 * Lists the captured variables that executors watch for changes. The values tell an executor whether a task has changed a
 * variable. Only the source tells its name and line, and whether one row may read what another has written.
 */

import { types } from "node:util";
import { isMutation } from "@volley/engine/analysis/function-analysis.js";
import type { NameUse } from "@volley/engine/analysis/name-use.js";
import type { WatchedVariable } from "@volley/engine/closure/envelope-format.js";
import { isLoggerFile } from "@volley/engine/closure/value-origins.js";
import { isPlainObject, isReference } from "@volley/engine/lib/values/plain-object.js";
import { classOutline } from "../factories/class-source.js";
import { PLACEHOLDER } from "../factories/factory-source.js";
import type { CaptureRun } from "../graph/capture-run.js";
import type { Binding, FunctionCapture } from "../graph/function-capture.js";
import { isOfProgram } from "../graph/function-capture.js";
import type { CaptureGraph, GraphNode } from "../graph/graph.js";
import { mapPosition } from "../inspector/source-position.js";
import { isScratch } from "../source/scratch-variables.js";

/** Limits the variables of one envelope, and the variables of package functions for each. The nearest ones come first. */
const VARIABLES_MAX = 100;

interface ProgramFunction {
  readonly node: GraphNode;
  readonly fn: FunctionCapture;
}

interface Use extends ProgramFunction {
  readonly binding: Binding;
}

/**
 * Call it once the nodes are numbered. `pools` are the buffers of random bytes that each task refills. With `isBroadcast`,
 * the functions of packages are watched even if no variable of the program leads to them.
 */
export function watchedVariables(
  { graph, additions }: CaptureRun,
  pools: ReadonlySet<unknown>,
  isBroadcast: boolean,
): WatchedVariable[] {
  const functions = [...graph.nodes()].flatMap((node) =>
    node.fn === undefined || isLoggerFile(node.fn.definedAt.file) ? [] : { node, fn: node.fn },
  );
  const ofProgram = functions.filter(({ fn }) => isOfProgram(fn));
  const ofPackages = functions.filter(({ fn }) => !isOfProgram(fn));
  const valueToPackageNodes = packageNodesByHolder(ofPackages, graph, pools, isBroadcast);
  const packageNodesOf = (value: unknown) => [...(valueToPackageNodes.get(value) ?? [])].slice(0, VARIABLES_MAX);
  const watched: WatchedVariable[] = [];
  for (const [value, uses] of usesByValue(ofProgram, graph)) {
    if (watched.length === VARIABLES_MAX) break;
    const variable = watchedVariable(value, uses, packageNodesOf(value), graph);
    if (variable !== undefined) watched.push(variable);
  }
  const unnamed = { ...UNNAMED, packageNodes: packageNodesOf(undefined) };
  return [
    ...watched,
    ...(unnamed.packageNodes.length === 0 ? [] : [unnamed]),
    ...watchedGlobals(ofProgram, additions.get(globalThis) ?? [], graph),
    ...unsentGlobals(ofProgram, graph),
    ...selfNamingFunctions(ofProgram, graph),
  ].slice(0, VARIABLES_MAX);
}

function usesByValue(functions: readonly ProgramFunction[], graph: CaptureRun["graph"]): Map<unknown, Use[]> {
  const valueToUses = new Map<unknown, Use[]>();
  for (const { node, fn } of functions) {
    for (const binding of fn.bindings.filter(({ value }) => graph.has(value))) {
      const earlier = valueToUses.get(binding.value) ?? [];
      valueToUses.set(binding.value, [...earlier.slice(0, VARIABLES_MAX), { node, fn, binding }]);
    }
  }
  return valueToUses;
}

/**
 * Returns the objects that the functions of packages have captured, by the value of the program that leads to them. After
 * `const cached = memoize(f)`, the package's cache belongs to `cached`.
 */
function packageNodesByHolder(
  functions: readonly ProgramFunction[],
  graph: CaptureRun["graph"],
  pools: ReadonlySet<unknown>,
  isBroadcast: boolean,
): Map<unknown, Set<number>> {
  const holderToNodes = new Map<unknown, Set<number>>();
  for (const { node, fn } of functions) {
    const bindings = fn.bindings.filter(({ value }) => graph.has(value));
    if (bindings.some((binding) => pools.has(contentOf(binding, graph)))) continue;
    const holder = programValueOf(node);
    if (holder === undefined && !isBroadcast) continue;
    const nodes = holderToNodes.get(holder) ?? new Set();
    for (const { value } of bindings) {
      if (typeof value === "object") nodes.add(graph.numberOf(value as object));
    }
    holderToNodes.set(holder, nodes);
  }
  return holderToNodes;
}

/** Returns undefined for a value that has no state, such as a plain function. */
function watchedVariable(
  value: unknown,
  uses: Use[],
  packageNodes: number[],
  graph: CaptureRun["graph"],
): WatchedVariable | undefined {
  const content = contentOf(uses[0]!.binding, graph);
  const isStateless = typeof value === "function" && Object.keys(value).length === 0 && !uses.some(isWriter);
  if ((isStateless && packageNodes.length === 0) || isCompilerHelper(uses, content)) return undefined;
  const use = uses.find(isWriter) ?? uses[0]!;
  return {
    label: labelOf(use),
    place: placeOf(use),
    node: isStateless ? undefined : graph.numberOf(value as object),
    packageNodes,
    isWritten: uses.some((each) => nameUsesOf(each).some(isMutation)),
    ...(linksRows(uses, content) && { linksRows: true }),
  };
}

/** A message names the variable that holds the broadcast instead. */
const UNNAMED: WatchedVariable = {
  label: "",
  place: "",
  node: undefined,
  packageNodes: [],
  isWritten: false,
};

/** The program's own properties of the global object, which every task sets to the driver's values. */
function watchedGlobals(
  functions: readonly ProgramFunction[],
  keys: Iterable<string>,
  graph: CaptureGraph,
): WatchedVariable[] {
  return [...keys].flatMap((key) => {
    const fn = functions.find(({ fn }) => fn.text.includes(key))?.fn;
    if (fn === undefined) return [];
    const place = placeAt(fn, fn.text.indexOf(key));
    return { ...UNNAMED, label: `\`globalThis.${key}\``, place, node: graph.numberOf(globalThis), globalKey: key };
  });
}

/** The properties of the global object that functions name and that the driver lacks, as in `globalThis.seen ??= new Set()`. */
function unsentGlobals(functions: readonly ProgramFunction[], graph: CaptureGraph): WatchedVariable[] {
  return functions.flatMap(({ fn }) =>
    ["globalThis", "global"]
      .flatMap((name) => fn.analysis.free?.names.get(name) ?? [])
      .flatMap(({ member, start }) => {
        if (typeof member !== "string" || member in globalThis) return [];
        const place = placeAt(fn, start);
        return { ...UNNAMED, label: `\`globalThis.${member}\``, place, node: graph.numberOf(fn.fn), globalKey: member };
      }),
  );
}

/** A function reaches its own properties through its name, and a class its private ones through `this`. Neither is a captured variable. */
function selfNamingFunctions(functions: readonly ProgramFunction[], graph: CaptureGraph): WatchedVariable[] {
  return functions.flatMap(({ fn }) => {
    const name = fn.analysis.parsed?.node.id?.name;
    const namesItself = name !== undefined && fn.text.indexOf(name) !== fn.text.lastIndexOf(name);
    if (!namesItself && !hasStaticPrivateFields(fn)) return [];
    return { ...UNNAMED, label: `\`${name ?? fn.fn.name}\``, place: placeAt(fn, 0), node: graph.numberOf(fn.fn) };
  });
}

function hasStaticPrivateFields({ analysis, text }: FunctionCapture): boolean {
  const isClass = analysis.parsed?.node.type.startsWith("Class") === true;
  return isClass && classOutline(analysis, text).staticPrivateFields.length > 0;
}

/** The value of the program's variable through which a package's function was reached. */
function programValueOf(node: GraphNode): unknown {
  for (let at = node; at.from !== undefined; at = at.from) {
    if (at.step.kind === "variable" && at.from.fn !== undefined && isOfProgram(at.from.fn)) return at.value;
  }
  return undefined;
}

function contentOf({ value, isCell }: Binding, graph: CaptureGraph): unknown {
  const description = isCell ? graph.node(value as object).description : undefined;
  return typeof description === "object" ? description.slots?.[0] : value;
}

function nameUsesOf({ fn, binding }: Use): readonly NameUse[] {
  return fn.analysis.free?.names.get(binding.name) ?? [];
}

function writes(use: NameUse): boolean {
  return use.access !== "read" || isMutation(use);
}

function isWriter(use: Use): boolean {
  return nameUsesOf(use).some(writes);
}

/** A method such as `add` or `set` is taken for a write only on plain data, because clients and accumulators have them too. */
function linksRows(uses: readonly Use[], content: unknown): boolean {
  const isRecord =
    isReference(content) &&
    !types.isProxy(content) &&
    isPlainObject(content) &&
    Object.values(Object.getOwnPropertyDescriptors(content)).every(({ value }) => typeof value !== "function");
  const isData = isRecord || Array.isArray(content) || types.isMap(content) || types.isSet(content);
  const all = uses.flatMap(nameUsesOf);
  return all.some((use) => use.access !== "read" || (isData && isMutation(use))) && !all.every(writes);
}

/** A helper such as Babel's `_typeof` replaces itself when it is first called. It is not the program's data. */
function isCompilerHelper(uses: readonly Use[], content: unknown): boolean {
  const writers = uses.filter(isWriter);
  const replacesItself = ({ fn, binding }: Use) => fn.fn === content && isScratch(fn.analysis, binding.name);
  return writers.length > 0 && writers.every(replacesItself);
}

function labelOf({ node, binding }: Use): string {
  const name = binding.name === PLACEHOLDER.this ? "this" : binding.name;
  return node.step.kind === "variable" ? `\`${name}\` in \`${node.step.name}\`` : `\`${name}\``;
}

function placeOf(use: Use): string {
  const nameUses = nameUsesOf(use);
  return placeAt(use.fn, (nameUses.find(writes) ?? nameUses[0])?.start ?? 0);
}

function placeAt({ text, definedAt }: FunctionCapture, offset: number): string {
  const lines = text.slice(0, offset).split("\n");
  const column = lines.at(-1)!.length + (lines.length === 1 ? definedAt.column : 0);
  return `${definedAt.file || "<anonymous>"}:${definedAt.line + lines.length}:${column + 1}`;
}

/** Maps the place that ends the first line of a task's message to the original source. Other messages are returned as they are. */
export function withOriginalPlace(message: string): string {
  return message.replace(
    /^(a task (?:modifies|creates) .*?) \((.*):(\d+):(\d+)\)(?=\n|$)/,
    (_, text, file, line, column) => {
      const place = mapPosition(file, Number(line), Number(column));
      return `${text} (${place.file}:${place.line})`;
    },
  );
}
