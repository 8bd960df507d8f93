/**
 * Resolves the free names of a function to bindings, which are the values that are serialized with it. The rule: a name has the
 * value on the executor that it has on the driver, and whatever the executor can load by itself is sent as a reference.
 *
 *     import dayjs from "dayjs";
 *     const limit = 30;
 *     globalThis.unit = "day";
 *     orders.map((order) => Math.min(limit, dayjs(order.due).diff(order.at, unit), require("./caps.cjs").days));
 *
 * `findVariable` says where a name is declared, and `valueToSerialize` what is sent for it:
 *
 *     Math      a standard global                  no binding, because the executor has its own
 *     limit     a variable of an enclosing scope   a copy of its value
 *     unit      a global that the program added    a copy too, but see `shareWritableGlobals`
 *     dayjs     an import of a package             the package's name, if the executor can import it
 *     require   a value that depends on its file   the file's path, from which the executor makes another
 *
 * `bindNames` then adds what the function uses without naming a variable: names in the text for `eval`, placeholders for
 * `import()`, `import.meta` and an arrow function's `this`, and the members that the program has added to built-in objects.
 *
 * When changing this file, add each bound value to the graph, with `run.graph.reach` or as a synthetic node, so that it is
 * encoded. The names and the order of the bindings must not change for a function that can already be captured, because stored
 * fingerprints depend on them (test/package/releases/stored-fingerprints.test.ts).
 */

import { dirname } from "node:path";
import { pathToFileURL } from "node:url";
import { types } from "node:util";
import type { NameUse } from "@volley/engine/analysis/name-use.js";
import { nodesOf } from "@volley/engine/analysis/syntax.js";
import { NODE } from "@volley/engine/closure/envelope-format.js";
import { PLACEHOLDER } from "../factories/factory-source.js";
import type { Addition, CaptureRun } from "../graph/capture-run.js";
import type { FunctionCapture, VariableScope } from "../graph/function-capture.js";
import type { GraphNode } from "../graph/graph.js";
import { isReferent } from "../graph/graph.js";
import { nameOfModule } from "../graph/package-references.js";
import { readVariable } from "../inspector/reflection.js";
import { scriptPath } from "../inspector/scripts.js";
import { isGlobalName } from "../modules/globals.js";
import { isInstance, isModuleValue } from "../modules/module-values.js";
import { typeScriptLoader } from "../modules/typescript-loader.js";
import { WRAPPERS_MAX } from "../source/import-table.js";
import { VITE_DYNAMIC_IMPORT } from "../source/module-loads.js";
import { additionsIn, processMembers } from "../values/builtin-additions.js";
import { captureModule, memberPath } from "../values/module-nodes.js";
import { capturePartially } from "../values/partial-objects.js";

interface ResolvedVariable {
  readonly value: unknown;
  readonly scope: VariableScope | undefined;
  /** The variable may be declared at the top level of its script, so it may be an import. */
  readonly isTop: boolean;
  readonly isGlobal?: boolean;
}

/** Binds all free names of a function (or class). */
export function bindNames(run: CaptureRun, node: GraphNode, capture: FunctionCapture): void {
  const { free } = capture.analysis;
  if (free === undefined) return;
  const names = [...free.names.keys()].sort();
  for (const name of names) bindName(run, node, capture, name, free.names.get(name) ?? []);
  const { name: ownName } = capture.analysis.parsed?.node.id ?? { name: "" };
  if (capture.dropOwnName) bindName(run, node, capture, ownName, []);
  if (capture.analysis.info.usesEval) bindEvaluated(run, node, capture);
  bindPlaceholders(run, node, capture);
  bindAdditions(run, node, capture);
}

/** Binds a value that belongs to no scope, so that no other function shares the binding. */
function bindConstant(capture: FunctionCapture, name: string, value: unknown): void {
  capture.bindings.push({ name, value, scope: undefined, isAssigned: false, isCell: false });
}

/** Binds the variables that `eval("rate * x")` may use: identifiers in the function's own or captured strings. */
function bindEvaluated(run: CaptureRun, node: GraphNode, capture: FunctionCapture): void {
  const { free, parsed } = capture.analysis;
  const written = [...(parsed === undefined ? [] : nodesOf(parsed.node))].map((node) => {
    if (node.type === "TemplateElement") return node.value.raw;
    return node.type === "Literal" ? node.value : undefined;
  });
  const strings = [...written, ...capture.bindings.map(({ value }) => value)].filter(
    (text) => typeof text === "string",
  );
  const words = new Set(strings.flatMap((text) => text.match(/[\p{L}_$][\p{L}\p{N}_$]*/gu) ?? []));
  for (const name of words) {
    const found = free?.names.has(name) === true ? undefined : findVariable(capture, name);
    if (found?.scope === undefined) continue;
    const value = valueToSerialize(run, node, capture, name, [], found);
    bindConstant(capture, name, value);
  }
}

/** Captures the built-in objects that the program has extended, along with the additions that the function uses. */
function bindAdditions(run: CaptureRun, node: GraphNode, capture: FunctionCapture): void {
  const implicit = run.implicit.length > 0 && !capture.isClass && isOutermost(node) ? run.implicit : [];
  for (const addition of [...additionsIn(capture), ...implicit, ...processMembers(capture)])
    bindAddition(run, node, capture, addition);
}

/** Whether a function was reached other than through another function. */
function isOutermost(node: GraphNode): boolean {
  let holder = node.from;
  while (holder !== undefined && holder.fn === undefined) holder = holder.from;
  return holder === undefined;
}

function bindAddition(run: CaptureRun, node: GraphNode, capture: FunctionCapture, { holder, key }: Addition): void {
  const keys = run.additions.get(holder) ?? new Set();
  run.additions.set(holder, keys.add(key));
  const name = `$volleyAdded${[...run.additions.keys()].indexOf(holder)}`;
  if (!capture.bindings.some((binding) => binding.name === name)) bindConstant(capture, name, holder);
  run.graph.reach(holder, node, { kind: "silent" });
  const { value, get, set } = Object.getOwnPropertyDescriptor(holder, key) ?? {};
  for (const part of [value, get, set]) run.graph.reach(part, run.graph.node(holder), { kind: "property", key });
}

/**
 * A global variable of the program is normally captured like any other, as a private copy per function. If some
 * function can write to it, by name or through the global object, it is installed on the executor's global object
 * instead, so that every function sees the write.
 */
export function shareWritableGlobals(run: CaptureRun): void {
  const nodes = [...run.graph.nodes()].filter(({ fn }) => fn?.bindings.some(({ isGlobal }) => isGlobal));
  if (nodes.length === 0) return;
  const captures = [...run.graph.nodes()].flatMap(({ fn }) => fn ?? []);
  const assigned = new Set(captures.flatMap(({ analysis }) => analysis.info.assignedNames));
  const usesGlobalObject = captures.some(
    ({ analysis, bindings }) =>
      analysis.info.freeNames.some((name) => name === "globalThis" || name === "global") ||
      bindings.some(({ value }) => value === globalThis),
  );
  for (const node of nodes) {
    const capture = node.fn as FunctionCapture;
    for (const binding of capture.bindings.filter(({ isGlobal }) => isGlobal)) {
      if (!usesGlobalObject && !assigned.has(binding.name)) continue;
      capture.bindings.splice(capture.bindings.indexOf(binding), 1);
      bindAddition(run, node, capture, { holder: globalThis, key: binding.name });
    }
  }
}

function bindName(
  run: CaptureRun,
  node: GraphNode,
  capture: FunctionCapture,
  name: string,
  uses: readonly NameUse[],
): void {
  const found = resolveEnclosingFunctionName(run, capture, name, uses) ?? findVariable(capture, name);
  if (found === undefined) return;
  const isAssigned = uses.some((use) => use.access !== "read");
  const value = valueToSerialize(run, node, capture, name, uses, found);
  // Modules and `require`, which the REPL puts on the global object, are replaced by references and stay variables.
  const isGlobal = found.isGlobal === true && Object.is(value, found.value);
  capture.bindings.push({ name, value, scope: found.scope, isAssigned, isCell: false, isGlobal });
}

/** The number of outermost scopes: the global scope and Node's CommonJS module wrapper. */
const TOP_HEIGHT = 2;

/** Returns undefined for standard globals and unbound names, which are left unchanged in the source. */
export function findVariable(capture: FunctionCapture, name: string): ResolvedVariable | undefined {
  const scopes = capture.snapshot?.scopes ?? [];
  for (const [index, snapshot] of scopes.entries()) {
    if (snapshot.description === "Global" || !Object.hasOwn(snapshot.object, name)) continue;
    const height = scopes.length - index;
    const scriptId = capture.snapshot?.location?.scriptId ?? "";
    return {
      value: readVariable(snapshot.object, name),
      scope: { snapshot, height, scriptId },
      isTop: isImported(capture, name, snapshot.description === "Module" ? undefined : height),
    };
  }
  if (isGlobalName(name)) return undefined;
  // A function from another VM context has its own global object.
  const globals = scopes.find(({ description }) => description === "Global")?.object ?? {};
  const holder = [globalThis, globals].find((candidate) => Object.hasOwn(candidate, name));
  if (holder === undefined) return undefined;
  return {
    value: (holder as Record<string, unknown>)[name],
    scope: undefined,
    isTop: false,
    isGlobal: holder === globalThis,
  };
}

/** `height` is that of the variable's scope, unless it is the scope of an ES module. */
function isImported({ script }: FunctionCapture, name: string, height: number | undefined): boolean {
  // Reading the imports of a large bundle takes a second.
  if (script === undefined || (height ?? 0) > TOP_HEIGHT + WRAPPERS_MAX) return false;
  const { names, wrappers } = script.code.importTable;
  const specifier = names.get(name)?.specifier;
  if (specifier === undefined) return false;
  // The user's own ES modules are recognized by their values instead.
  return height === undefined ? !specifier.startsWith(".") : height <= TOP_HEIGHT + wrappers;
}

/**
 * Resolves the name of an enclosing function expression (`function retry(n) { return () => retry(n - 1) }`). V8 lists
 * this name in no scope, although it shadows outer variables. It is evaluated in a call frame if nothing else binds it.
 */
function resolveEnclosingFunctionName(
  run: CaptureRun,
  capture: FunctionCapture,
  name: string,
  uses: readonly NameUse[],
): ResolvedVariable | undefined {
  const { fn, snapshot, text } = capture;
  if (snapshot === undefined || uses.length === 0) return undefined;
  const scopes = snapshot.scopes.filter(({ description }) => description !== "Global");
  const holder = scopes.findIndex(({ object }) => Object.hasOwn(object, name));
  const around = scopes.findIndex(({ description }) => description === `Closure (${name})`);
  // V8 omits the scope of a function whose variables are never captured, so only the source reveals it.
  const isHidden = around < 0 ? isInFunctionOfName(capture, name) : holder < 0 || holder > around;
  if (holder >= 0) {
    if (!isHidden || isEnclosingFunction(readVariable(scopes[holder]?.object ?? {}, name), name, text))
      return undefined;
  } else if (!isHidden) {
    const isExplained = isGlobalName(name) || Object.hasOwn(globalThis, name);
    if (isExplained || uses.every((use) => use.inTypeof === true)) return undefined;
  }
  const expression = `typeof ${name}==="function"?${name}:undefined`;
  const [value] = run.inspector.evaluateInFrame(fn, expression, snapshot.location) ?? [];
  return typeof value === "function" ? { value, scope: undefined, isTop: false } : undefined;
}

function isInFunctionOfName({ script, text, definedAt }: FunctionCapture, name: string): boolean {
  const start = script?.startOf(text, definedAt.line, definedAt.column);
  return start !== undefined && script?.code.mayBeInFunctionExpression(name, start.offset) === true;
}

/** Whether `value` is the function that encloses `text`. In minified code, an outer function may have the same name. */
function isEnclosingFunction(value: unknown, name: string, text: string): boolean {
  return typeof value === "function" && value.name === name && Function.prototype.toString.call(value).includes(text);
}

/**
 * Adds a variable's value to the graph, and returns what the binding holds. The first case that applies decides: a value that
 * depends on its file, an import, a module that is recognized by its value, and any other value.
 */
function valueToSerialize(
  run: CaptureRun,
  node: GraphNode,
  capture: FunctionCapture,
  name: string,
  uses: readonly NameUse[],
  found: ResolvedVariable,
): unknown {
  const { value } = found;
  const step = { kind: "variable", name } as const;
  const { script } = capture;
  const special = captureFileRelative(run, node, capture, name, value);
  if (special !== undefined) return special;
  const isKnown = isReferent(value) && typeof value !== "symbol" && run.options.known(value) !== undefined;
  const imported = found.isTop && !isKnown ? script?.code.importTable.names.get(name) : undefined;
  if (imported !== undefined && script !== undefined) {
    const specifier = nameOfModule(run.packages, imported, script.url);
    const ref = specifier === undefined ? undefined : { specifier, file: script.url, path: imported.path };
    if (ref !== undefined && !imported.isModule) {
      const path = ref.path.join() === "default" ? memberPath({ ...ref, path: [] }, "default", value) : ref.path;
      return run.addModuleReference(value, { ...ref, path }, node, step);
    }
    if (typeof value === "object" && value !== null && !isInstance(value))
      return captureModule(run, node, name, value, uses, ref);
    if (ref !== undefined && isReferent(value)) return run.addModuleReference(value, ref, node, step);
  }
  if (
    typeof value === "object" &&
    value !== null &&
    !isKnown &&
    isModuleValue(name, value, found.isTop ? script : undefined)
  ) {
    return captureModule(run, node, name, value, uses, undefined);
  }
  const members = uses.map(({ member }) => (member === undefined ? undefined : String(member)));
  if (!capturePartially(run, node, step, value, members)) run.graph.reach(value, node, step);
  return value;
}

/** Handles `require` and Vitest's `import()` and `import.meta`, which are relative to the file that contains them. */
function captureFileRelative(
  run: CaptureRun,
  node: GraphNode,
  capture: FunctionCapture,
  name: string,
  value: unknown,
): object | undefined {
  const file = capture.script?.url ?? capture.definedAt.file;
  const step = { kind: "variable", name } as const;
  if (typeof value === "function" && isRequire(value))
    return run.graph.addSynthetic({ kind: NODE.require, strings: [file, typeScriptLoader()] }, node, step);
  if (name === VITE_DYNAMIC_IMPORT)
    return run.graph.addSynthetic({ kind: NODE.importer, strings: [file, typeScriptLoader()] }, node, step);
  if (name === "__vite_ssr_import_meta__") return importMeta(run, node, file, (value as { env?: unknown }).env);
  return undefined;
}

/** Recognizes Node's `require`, or one created by a loader, a test runner or `createRequire`. */
function isRequire(value: Function): boolean {
  if (types.isProxy(value)) return false;
  const { resolve, extensions } = value as { resolve?: unknown; extensions?: unknown };
  return typeof resolve === "function" && typeof extensions === "object" && Object.hasOwn(value, "cache");
}

/** `env` is the property that a bundler's loader adds to Node's `import.meta`. */
function importMeta(run: CaptureRun, node: GraphNode, file: string, env?: unknown): object {
  const path = scriptPath(file);
  const url = file.startsWith("file:") || path === "" ? file : pathToFileURL(path).href;
  const strings = [url, path, path === "" ? "" : dirname(path)];
  const copied = typeof env === "object" && env !== null ? { ...env } : undefined;
  if (copied !== undefined) run.graph.reach(copied, node, { kind: "property", key: "import.meta.env" });
  const own = copied === undefined ? {} : { keys: ["env"], values: [copied] };
  return run.graph.addSynthetic({ kind: NODE.importMeta, strings, ...own }, node, { kind: "silent" });
}

function bindPlaceholders(run: CaptureRun, node: GraphNode, capture: FunctionCapture): void {
  const { free, info } = capture.analysis;
  if (free === undefined) return;
  const file = capture.script?.url ?? capture.definedAt.file;
  if (free.dynamicImports.length > 0)
    bindConstant(
      capture,
      PLACEHOLDER.import,
      run.graph.addSynthetic({ kind: NODE.importer, strings: [file, typeScriptLoader()] }, node, { kind: "silent" }),
    );
  if (free.importMetas.length > 0) bindConstant(capture, PLACEHOLDER.importMeta, importMeta(run, node, file));
  if (info.kind !== "arrow") return;
  const needsThis = free.thisUses.length > 0 || free.superUses.length > 0;
  const needsArguments = free.argumentsUses.length > 0;
  if (!needsThis && !needsArguments && free.newTargetUses.length === 0) return;
  const lexical = run.inspector.evaluateInFrame(
    capture.fn,
    `this,${needsArguments ? "arguments" : "undefined"},${free.newTargetUses.length > 0 ? "new.target" : "undefined"}`,
    capture.snapshot?.location,
  );
  if (lexical === undefined) {
    throw run.captureError(node, {
      what: "an arrow function whose `this` cannot be read",
      hint: "Assign `this` to a variable outside the function and use that variable.",
    });
  }
  const reach = (name: string, shown: string, value: unknown): void => {
    const step = { kind: "variable", name: shown } as const;
    const members = name === PLACEHOLDER.this ? info.thisMembers : undefined;
    if (!capturePartially(run, node, step, value, members)) run.graph.reach(value, node, step);
    bindConstant(capture, name, value);
  };
  if (needsThis) reach(PLACEHOLDER.this, "this", lexical[0]);
  if (needsArguments) reach(PLACEHOLDER.arguments, "arguments", Array.from(lexical[1] as ArrayLike<unknown>));
  if (free.newTargetUses.length > 0) reach(PLACEHOLDER.newTarget, "new.target", lexical[2]);
}
