/**
 * Lists the captured variables that executors watch for changes. The values tell an executor whether a task has changed a
 * variable. Only the source tells its name and line, what it is for, and whether it is mere scratch space.
 */

import { types } from "node:util";
import { carriedState } from "@volley/engine/analysis/carried-state.js";
import { isMutation } from "@volley/engine/analysis/function-analysis.js";
import type { NameUse } from "@volley/engine/analysis/name-use.js";
import type { WatchedVariable } from "@volley/engine/closure/envelope-format.js";
import { isPlainObject, isReference } from "@volley/engine/lib/values/plain-object.js";
import { PLACEHOLDER } from "../factories/factory-source.js";
import type { CaptureRun } from "../graph/capture-run.js";
import type { Binding, FunctionCapture } from "../graph/function-capture.js";
import { isOfProgram } from "../graph/function-capture.js";
import type { CaptureGraph, GraphNode } from "../graph/graph.js";
import { mapPosition } from "../inspector/source-position.js";
import { isOverwritten } from "../source/overwritten-variables.js";
import {
  callsOnlyWithConstants,
  isAssignedFromCall,
  isLazilyInitialized,
  isOnlyRecorded,
  isScratch,
} from "../source/scratch-variables.js";

/** Limits the variables of one envelope, and the variables of package functions for each. The nearest ones come first. */
const VARIABLES_MAX = 100;

const GENERATOR_NAME = /rand|rng|seed/i;
/** The arithmetic of shift-register and congruential generators. */
const GENERATOR_SOURCE = /Math\.imul|>>>|\^=|[*%] ?\d{5}/;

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
  const valueToUses = new Map<unknown, Use[]>();
  const valueToPackageNodes = new Map<unknown, Set<number>>();
  const ofProgram: ProgramFunction[] = [];
  for (const node of graph.nodes()) {
    const { fn } = node;
    if (fn === undefined) continue;
    const bindings = fn.bindings.filter(({ value }) => graph.has(value));
    if (isOfProgram(fn)) {
      ofProgram.push({ node, fn });
      for (const binding of bindings)
        valueToUses.set(binding.value, [
          ...(valueToUses.get(binding.value) ?? []).slice(0, VARIABLES_MAX),
          { node, fn, binding },
        ]);
    } else if (!bindings.some((binding) => pools.has(contentOf(binding, graph)))) {
      const holder = programValueOf(node);
      if (holder === undefined && !isBroadcast) continue;
      const nodes = valueToPackageNodes.get(holder) ?? new Set();
      for (const { value } of bindings) {
        if (typeof value === "object") nodes.add(graph.numberOf(value as object));
      }
      valueToPackageNodes.set(holder, nodes);
    }
  }
  const packageNodesOf = (value: unknown) => [...(valueToPackageNodes.get(value) ?? [])].slice(0, VARIABLES_MAX);
  const isScratchSpace = scratchSpaceIn(valueToUses, graph);
  const watched: WatchedVariable[] = [];
  for (const [value, uses] of valueToUses) {
    if (watched.length === VARIABLES_MAX) break;
    const packageNodes = packageNodesOf(value);
    const content = contentOf(uses[0]!.binding, graph);
    const isStateless = typeof value === "function" && Object.keys(value).length === 0 && !uses.some(isWriter);
    if ((isStateless && packageNodes.length === 0) || isScratchSpace(uses, content)) continue;
    const use = uses.find(isWriter) ?? uses[0]!;
    const label = labelOf(use);
    const isSetOnFirstUse = isOnlyAssignedBy(isLazilyInitialized, uses);
    const isCarried = isSetOnFirstUse && !content && uses.some(carriesValue);
    const isRecorded = isSetOnFirstUse && uses.every(({ fn, binding }) => isOnlyRecorded(fn.analysis, binding.name));
    // A variable that is already true is assigned only by `isFirst && (isFirst = false)`, which minifiers write.
    const isLazy = isSetOnFirstUse && !isCarried && !isRecorded && content !== true;
    const isFromCall = isLazy && uses.filter(isWriter).some((writer) => mayAssignRow(writer, valueToUses));
    watched.push({
      label,
      place: placeOf(use),
      purpose: isCarried ? "first" : purposeOf(label, use, content),
      node: isStateless ? undefined : graph.numberOf(value as object),
      packageNodes,
      isWritten: uses.some((each) => nameUsesOf(each).some(isMutation)),
      ...((isSetOnFirstUse ? isCarried : linksRows(uses, content)) && { linksRows: true }),
      ...(isLazy && { isLazy: true }),
      ...(isFromCall && { isFromCall: true }),
    });
  }
  const unnamed = { ...UNNAMED, packageNodes: packageNodesOf(undefined) };
  return [
    ...watched,
    ...(unnamed.packageNodes.length === 0 ? [] : [unnamed]),
    ...watchedGlobals(ofProgram, additions.get(globalThis) ?? [], graph),
    ...selfNamingFunctions(ofProgram, graph),
  ].slice(0, VARIABLES_MAX);
}

/** A warning names the variable that holds the broadcast instead. */
const UNNAMED: WatchedVariable = {
  label: "",
  place: "",
  purpose: "total",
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

/** A function reaches its own properties through its name, which is not a captured variable. */
function selfNamingFunctions(functions: readonly ProgramFunction[], graph: CaptureGraph): WatchedVariable[] {
  return functions.flatMap(({ fn }) => {
    const name = fn.analysis.parsed?.node.id?.name;
    if (name === undefined || fn.text.indexOf(name) === fn.text.lastIndexOf(name)) return [];
    return { ...UNNAMED, label: `\`${name}\``, place: placeAt(fn, 0), node: graph.numberOf(fn.fn) };
  });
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

function carriesValue({ fn, binding }: Use): boolean {
  return carriedState(fn.analysis).variables.includes(binding.name);
}

/** Whether a function assigns a value that it makes from its arguments, unless all of its callers pass constants. */
function mayAssignRow({ node, fn, binding }: Use, valueToUses: ReadonlyMap<unknown, readonly Use[]>): boolean {
  const callers = node.step.kind === "variable" ? valueToUses.get(node.value) : undefined;
  const areConstant = (count: number) =>
    callers?.every((caller) => callsOnlyWithConstants(caller.fn.analysis, caller.binding.name, count)) === true;
  if (isAssignedFromCall(fn.analysis, binding.name)) return !areConstant(Number.POSITIVE_INFINITY);
  return carriedState(fn.analysis).fromFirstParameter.includes(binding.name) && !areConstant(1);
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

function isOnlyAssignedBy(isOfKind: typeof isScratch, uses: readonly Use[]): boolean {
  const writers = uses.filter(isWriter);
  const isSuch = (use: Use) => isOfKind(use.fn.analysis, use.binding.name) && !nameUsesOf(use).some(isMutation);
  return writers.length > 0 && writers.every(isSuch);
}

/** Returns a test for scratch space. What is overwritten through one view of some bytes is overwritten in the others too. */
function scratchSpaceIn(valueToUses: ReadonlyMap<unknown, readonly Use[]>, graph: CaptureGraph) {
  const views = [...valueToUses.values()].flatMap((uses) => {
    const content = contentOf(uses[0]!.binding, graph);
    return ArrayBuffer.isView(content) ? { uses, view: content } : [];
  });
  const isOverwrittenIn = (uses: readonly Use[], content: unknown, isAliased: boolean) =>
    uses.some(({ fn, binding }) =>
      isOverwritten(fn.analysis, binding.name, content, { isShared: uses.length > 1, isAliased }),
    );
  return (uses: readonly Use[], content: unknown): boolean => {
    if (isOnlyAssignedBy(isScratch, uses)) return !isOnlyAssignedBy(isLazilyInitialized, uses);
    if (!ArrayBuffer.isView(content)) return isOverwrittenIn(uses, content, false);
    const aliases = views.filter(({ view }) => view === content || overlaps(view, content));
    return aliases.some((alias) => isOverwrittenIn(alias.uses, alias.view, aliases.length > 1));
  };
}

function overlaps(a: ArrayBufferView, b: ArrayBufferView): boolean {
  const end = Math.min(a.byteOffset + a.byteLength, b.byteOffset + b.byteLength);
  return a.buffer === b.buffer && Math.max(a.byteOffset, b.byteOffset) < end;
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

function purposeOf(label: string, use: Use, content: unknown): WatchedVariable["purpose"] {
  const isObject = typeof content === "object" && content !== null;
  const isLookedUp = nameUsesOf(use).some((each) => !writes(each));
  const isTable = content instanceof Map || (isObject && isPlainObject(content) && Object.keys(content).length === 0);
  if (isTable) return isLookedUp ? "table" : "total";
  const type: unknown = isObject
    ? Object.getOwnPropertyDescriptor(Object.getPrototypeOf(content) ?? {}, "constructor")?.value
    : undefined;
  const source = use.fn.text + (typeof type === "function" ? Function.prototype.toString.call(type) : "");
  const isGenerator = GENERATOR_NAME.test(label) || GENERATOR_SOURCE.test(source);
  return isGenerator ? "generator" : "total";
}

/** Maps the place at the end of a task's warning to the original source. Other warnings are returned as they are. */
export function withOriginalPlace(warning: string): string {
  const [, text, file = "", line, column] = /^(a task modifies .*?) \((.*):(\d+):(\d+)\)$/.exec(warning) ?? [];
  if (text === undefined) return warning;
  const place = mapPosition(file, Number(line), Number(column));
  return `${text} (${place.file}:${place.line})`;
}
