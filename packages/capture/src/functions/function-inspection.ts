/** Finds a function's source location and whether it is strict, with as few inspector calls as possible. */

import { types } from "node:util";
import type { FunctionAnalysis } from "@volley/engine/analysis/function-analysis.js";
import { isPackageFile } from "@volley/engine/lib/call-sites/call-site.js";
import type { CaptureRun } from "../graph/capture-run.js";
import type { FunctionCapture } from "../graph/function-capture.js";
import { memoizePerCapture } from "../inspector/capture-memo.js";
import { FunctionSnapshots } from "../inspector/function-snapshots.js";
import { cachedUrl, cacheUrl } from "../inspector/function-urls.js";
import type { FunctionSnapshot } from "../inspector/inspector.js";
import { readVariable } from "../inspector/reflection.js";
import type { Script, SourceLocation } from "../inspector/scripts.js";
import { scriptOf } from "../inspector/scripts.js";
import { isConstantGlobal } from "../modules/globals.js";
import { nearestPackage } from "../modules/module-refs.js";
import { findVariable } from "./bindings.js";
import { recordSource, trustedSource } from "./function-source-cache.js";

const functionToString = Function.prototype.toString;

type Inspection = Pick<FunctionCapture, "snapshot" | "script" | "definedAt" | "strict">;

/** Cached inspections of functions from packages and bundles. `isEffectivelyFinal` is computed on second use. */
const cachedInspections = new WeakMap<
  Function,
  { readonly inspection: Inspection; isEffectivelyFinal: boolean | undefined }
>();

const currentInspections = memoizePerCapture(() => new Map<Function, Inspection>());
const currentSnapshots = memoizePerCapture(() => new FunctionSnapshots());

/** Predicts, without analyzing it, whether a reached function will be inspected. */
function willBeInspected(fn: Function): boolean {
  const text = functionToString.call(fn);
  if (currentInspections().has(fn) || text.endsWith("{ [native code] }") || trustedSource(text) !== undefined)
    return false;
  const url = cachedUrl(fn);
  const seen = cachedInspections.get(fn);
  if (seen !== undefined) return seen.isEffectivelyFinal === false;
  return url === undefined || !(isPackageFile(url) || url.startsWith("node:"));
}

/**
 * Inspecting a function copies every variable in its scopes, and objects from packages can contain hundreds of
 * functions. The first result is therefore reused if the variables that the function uses are never reassigned.
 */
export function inspectWithCache(run: CaptureRun, fn: Function, text: string, analysis: FunctionAnalysis): Inspection {
  const present = currentInspections().get(fn);
  if (present !== undefined) return present;
  const seen = cachedInspections.get(fn);
  if (seen !== undefined) {
    if (seen.isEffectivelyFinal === undefined && isWorthParsing(seen.inspection.script))
      seen.isEffectivelyFinal = isEffectivelyFinal(seen.inspection, text, analysis);
    if (seen.isEffectivelyFinal) return seen.inspection;
  }
  const inspection = inspectUncached(run, fn, text, analysis);
  currentInspections().set(fn, inspection);
  if (seen === undefined && inspection.script !== undefined && hasManyFunctions(inspection.script))
    cachedInspections.set(fn, { inspection: withUsedVariables(inspection, analysis), isEffectivelyFinal: undefined });
  return inspection;
}

/** Parsing a script costs about as much as this many function inspections. */
const INSPECTIONS_PER_PARSE = 32;
const scriptToInspectionCount = new WeakMap<Script, number>();

function isWorthParsing(script: Script | undefined): boolean {
  if (script === undefined) return false;
  const inspections = (scriptToInspectionCount.get(script) ?? 0) + 1;
  scriptToInspectionCount.set(script, inspections);
  return inspections > INSPECTIONS_PER_PARSE;
}

/** A user script with more functions than this in one capture is assumed to be a bundle that includes packages. */
const BUNDLE_FUNCTION_THRESHOLD = 64;
const currentCounts = memoizePerCapture(() => new Map<Script, number>());

function hasManyFunctions(script: Script): boolean {
  if (isPackageFile(script.url)) return true;
  const count = (currentCounts().get(script) ?? 0) + 1;
  currentCounts().set(script, count);
  return count > BUNDLE_FUNCTION_THRESHOLD;
}

function isEffectivelyFinal(
  { snapshot, script, definedAt }: Inspection,
  text: string,
  { free }: FunctionAnalysis,
): boolean {
  const start = script?.startOf(text, definedAt.line, definedAt.column)?.offset;
  if (snapshot === undefined || script === undefined || free === undefined || start === undefined) return false;
  const range = { start, end: start + text.length };
  return [...free.names.keys()].every((name) => {
    const scope = snapshot.scopes.find(({ object }) => Object.hasOwn(object, name));
    if (scope === undefined || scope.description === "Global") return true;
    const value = readVariable(scope.object, name);
    const { variables } = script.code;
    return (
      variables.isEffectivelyFinal(name, range, value === undefined) ||
      (variables.isImported(name) && isNeverReplaced(value, name))
    );
  });
}

/** Imports that are assumed constant: module namespaces, and functions imported under their own name. */
function isNeverReplaced(value: unknown, name: string): boolean {
  if (typeof value === "object" && value !== null) return types.isModuleNamespaceObject(value);
  return (
    typeof value === "function" &&
    value.name === name &&
    /^(async )?(function|class)\b/.test(functionToString.call(value))
  );
}

/** Drops the variables that the function does not use, because they may retain a lot of memory. */
function withUsedVariables(inspection: Inspection, { free }: FunctionAnalysis): Inspection {
  const { snapshot } = inspection;
  if (snapshot === undefined || free === undefined || free.privateNames.size > 0) return inspection;
  const scopes = snapshot.scopes.map(({ description, object }) => {
    if (description === "Global") return { description, object };
    const used = [...free.names.keys()].filter((name) => Object.hasOwn(object, name));
    return { description, object: Object.fromEntries(used.map((name) => [name, readVariable(object, name)])) };
  });
  return { ...inspection, snapshot: { ...snapshot, scopes } };
}

function inspectUncached(run: CaptureRun, fn: Function, text: string, analysis: FunctionAnalysis): Inspection {
  const isSelfContained = capturesNothing(analysis);
  const trusted = isSelfContained ? trustedSource(text) : undefined;
  if (trusted !== undefined)
    return { snapshot: undefined, script: trusted.script, definedAt: trusted.definedAt, strict: trusted.strict };
  const snapshot = currentSnapshots().of(fn, run.inspector, run.graph.ahead(), willBeInspected);
  const script = snapshot.location === undefined ? undefined : scriptOf({ ...snapshot.location, text }, run.inspector);
  if (script !== undefined) cacheUrl(fn, script.url);
  const definedAt = locationOf(snapshot, script, text);
  const strict = isStrict(fn, snapshot, script, analysis);
  const names = [...(analysis.free?.names.keys() ?? [])];
  const usesOnlyGlobals =
    isSelfContained ||
    (analysis.info.kind !== "class" && capturesOnlyNames(analysis) && names.every((name) => !isBound(snapshot, name)));
  if (isSelfContained || usesOnlyGlobals) recordSource(text, { definedAt, script, strict });
  return { snapshot, script, definedAt, strict };
}

/** Whether the function depends on nothing but its own source and built-in names that are assumed constant. */
function capturesNothing({ free, info }: FunctionAnalysis): boolean {
  if (free === undefined || info.kind === "class") return false;
  for (const name of free.names.keys()) {
    if (!isConstantGlobal(name)) return false;
  }
  return capturesOnlyNames({ free, info, parsed: undefined });
}

function capturesOnlyNames({ free, info }: FunctionAnalysis): boolean {
  if (free === undefined || free.usesOwnName) return false;
  if (info.kind === "arrow" && free.thisUses.length + free.argumentsUses.length + free.newTargetUses.length > 0)
    return false;
  return free.superUses.length + free.dynamicImports.length + free.importMetas.length + free.privateNames.size === 0;
}

function isBound(snapshot: FunctionSnapshot, name: string): boolean {
  return snapshot.scopes.some((scope) => scope.description !== "Global" && Object.hasOwn(scope.object, name)) || false;
}

function locationOf(snapshot: FunctionSnapshot, script: Script | undefined, text: string): SourceLocation {
  const { location } = snapshot;
  if (location === undefined || script === undefined) return { file: "", line: 0, column: 0 };
  const start = script.startOf(text, location.line, location.column) ?? location;
  return { file: script.url, line: start.line, column: start.column };
}

function isStrict(
  fn: Function,
  snapshot: FunctionSnapshot,
  script: Script | undefined,
  { info }: FunctionAnalysis,
): boolean {
  if (info.kind === "class") return true;
  if (info.kind === "function" && !info.isAsync && !info.isGenerator) return !exposesCaller(fn);
  return (
    snapshot.scopes.some((scope) => scope.description === "Module") ||
    script?.isStrict === true ||
    (script !== undefined && isModuleScript(script))
  );
}

/**
 * Only sloppy-mode functions expose `caller`. Older V8 versions define it as an own property; newer ones use a shared
 * getter that throws for strict functions.
 */
function exposesCaller(fn: Function): boolean {
  if (Object.hasOwn(fn, "caller")) return true;
  try {
    callerOf?.call(fn);
    return callerOf !== undefined;
  } catch {
    return false;
  }
}

const callerOf = Object.getOwnPropertyDescriptor(Function.prototype, "caller")?.get;

/** V8 lists no module scope for an ES module whose variables are never captured, so this checks the file instead. */
function isModuleScript({ path, source, code }: Script): boolean {
  if (/\.m[jt]s$/.test(path)) return true;
  if (/\.c[jt]s$/.test(path)) return false;
  if (path !== "" && nearestPackage(path)?.["type"] === "module") return true;
  return /\b(import|export)\b/.test(source) && code.outline?.isModule === true;
}

/**
 * In `function f() { f() }`, the name refers to the outer variable in a declaration, but to the function itself in an
 * expression. The two differ if the variable was reassigned (`f = memoize(f)`).
 */
export function isOwnNameReassigned(capture: FunctionCapture): boolean {
  const { analysis, script, definedAt } = capture;
  if (analysis.info.kind !== "function" || analysis.free?.usesOwnName !== true) return false;
  const { name } = analysis.parsed?.node.id ?? { name: "" };
  const found = findVariable(capture, name);
  if (found === undefined || (found.value === capture.fn && !analysis.free.assignsOwnName)) return false;
  if (script === undefined) return false;
  const start = script.startOf(capture.text, definedAt.line, definedAt.column);
  return start === undefined || script.code.outline?.isDeclaredAt(start.offset) !== false;
}
