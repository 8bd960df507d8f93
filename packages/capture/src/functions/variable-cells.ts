/**
 * Determines which captured variables are the same variable. This only matters for variables that a function assigns
 * to, which become a cell shared by all functions that capture them.
 *
 * V8 returns copies of each function's scopes, so identity must be inferred. Candidates are variables with the same
 * name, in scopes from the same source location whose variables all have equal values. A module scope exists only once,
 * and scopes that hold the same locally declared function are identical. For other scopes, a marker is written through
 * each function and read back through the next.
 */

import { NODE } from "@volley/engine/closure/envelope-format.js";
import { assert } from "@volley/engine/lib/assert.js";
import { classOutline } from "../factories/class-source.js";
import type { Binding, VariableScope } from "../graph/function-capture.js";
import { type FunctionCapture, isOfProgram } from "../graph/function-capture.js";
import type { CaptureGraph, GraphNode } from "../graph/graph.js";
import type { Inspector, ScopeSnapshot } from "../inspector/inspector.js";
import { readVariable } from "../inspector/reflection.js";
import { isScratch } from "../source/scratch-variables.js";
import { sourceMembers } from "./class-nodes.js";

interface Use {
  readonly node: GraphNode;
  readonly binding: Binding;
}

/** Creates a cell for each variable that is assigned to, if several functions capture it or executors watch it. */
export function shareVariables(graph: CaptureGraph, inspector: () => Inspector): void {
  const contexts = new Contexts(graph, inspector);
  for (const uses of candidates(graph)) {
    for (const group of contexts.sameVariable(uses)) {
      const writer = group.find(({ binding }) => binding.isAssigned);
      if (writer?.node.fn === undefined) continue;
      if (group.length > 1 || needsCell(writer.node.fn, writer.binding)) createCell(group, graph);
    }
  }
}

/** Whether a variable that one function assigns to needs a cell, because executors cannot look into a closure. */
function needsCell(fn: FunctionCapture, { name, value }: Binding): boolean {
  if (fn.analysis.info.usesEval) return false;
  if (isOfProgram(fn)) return typeof value !== "function" || !isScratch(fn.analysis, name);
  return (typeof value === "number" || typeof value === "bigint") && !isScratch(fn.analysis, name);
}

/** Groups the uses of assigned variables by everything that can be compared without writing a marker. */
function candidates(graph: CaptureGraph): Iterable<Use[]> {
  const assigned = new Set<string>();
  const groups = new Map<string, Use[]>();
  const values = new ValueNames();
  const each = (visit: (use: Use, variable: string) => void): void => {
    for (const node of graph.nodes()) {
      for (const binding of node.fn?.bindings ?? []) {
        if (binding.scope !== undefined) visit({ node, binding }, variableKey(binding.name, binding.scope));
      }
    }
  };
  each(({ binding }, variable) => binding.isAssigned && assigned.add(variable));
  if (assigned.size === 0) return [];
  each((use, variable) => {
    if (!assigned.has(variable)) return;
    const key = `${variable}\n${values.ofScope(snapshotOf(use))}`;
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [use]);
    else group.push(use);
  });
  return groups.values();
}

function variableKey(name: string, { scriptId, height, snapshot }: VariableScope): string {
  return `${scriptId}\n${height}\n${snapshot.description}\n${name}`;
}

/** Tells scopes apart by the values of all their variables. */
class ValueNames {
  readonly #names = new Map<unknown, number>();
  readonly #scopes = new Map<ScopeSnapshot, string>();

  ofScope(snapshot: ScopeSnapshot): string {
    const known = this.#scopes.get(snapshot);
    if (known !== undefined) return known;
    const { object } = snapshot;
    const names = Object.getOwnPropertyNames(object);
    const text = isSingletonScope(snapshot) ? "" : names.map((name) => this.#nameOf(readVariable(object, name))).join();
    this.#scopes.set(snapshot, text);
    return text;
  }

  #nameOf(value: unknown): number {
    const known = this.#names.get(value);
    if (known === undefined) this.#names.set(value, this.#names.size);
    return known ?? this.#names.size - 1;
  }
}

function isSingletonScope({ description }: ScopeSnapshot): boolean {
  return description === "Module" || description === "Script";
}

/** Determines scope identity, once for all the variables that a set of functions shares. */
class Contexts {
  readonly #graph: CaptureGraph;
  readonly #inspector: () => Inspector;
  readonly #found = new Map<ScopeSnapshot, { readonly round: number; readonly context: object }>();
  #round = 0;

  constructor(graph: CaptureGraph, inspector: () => Inspector) {
    this.#graph = graph;
    this.#inspector = inspector;
  }

  /** Splits `uses` of indistinguishable variables into one group per actual variable. */
  sameVariable(uses: readonly Use[]): Iterable<Use[]> {
    const [first] = uses;
    if (first === undefined || uses.length === 1 || isSingletonScope(snapshotOf(first))) return [[...uses]];
    if (declaresFunction(first.binding.scope as VariableScope, this.#graph)) return [[...uses]];
    const round = this.#found.get(snapshotOf(first))?.round;
    if (round === undefined || uses.some((use) => this.#found.get(snapshotOf(use))?.round !== round)) this.#mark(uses);
    const groups = new Map<object | undefined, Use[]>();
    for (const use of uses) {
      const context = this.#found.get(snapshotOf(use))?.context;
      const group = groups.get(context);
      if (group === undefined) groups.set(context, [use]);
      else group.push(use);
    }
    return groups.values();
  }

  #mark(uses: readonly Use[]): void {
    const round = ++this.#round;
    const contexts = writeMarkers(uses.map((use) => accessTo(use, this.#inspector())));
    // If a variable cannot be accessed through a function, equal values are taken as sufficient.
    const other = contexts.find((context) => context !== undefined) ?? {};
    for (const [index, use] of uses.entries())
      this.#found.set(snapshotOf(use), { round, context: contexts[index] ?? other });
  }
}

/**
 * Whether a scope holds a function declared in it, which identifies the scope because each run creates a new one. This
 * avoids markers: V8 reparses the script for each, which is slow for a bundle.
 */
function declaresFunction({ snapshot, height, scriptId }: VariableScope, graph: CaptureGraph): boolean {
  return Object.getOwnPropertyNames(snapshot.object).some((name) => {
    const value = readVariable(snapshot.object, name);
    const capture = typeof value === "function" ? graph.get(value)?.fn : undefined;
    const { scopes = [], location } = capture?.snapshot ?? {};
    if (capture === undefined || location?.scriptId !== scriptId || scopes.length !== height) return false;
    const { analysis, script, definedAt, text } = capture;
    if (analysis.info.kind !== "function" || analysis.parsed?.node.id?.name !== name) return false;
    const start = script?.startOf(text, definedAt.line, definedAt.column);
    return start !== undefined && script?.code.outline?.isDeclaredAt(start.offset) === true;
  });
}

function snapshotOf({ binding }: Use): ScopeSnapshot {
  assert(binding.scope !== undefined, "a variable has a scope");
  return binding.scope.snapshot;
}

type Access = readonly [read: () => unknown, write: (value: unknown) => void];

/**
 * Returns undefined if the variable is unreachable: in a class without methods, or a function whose body shadows a
 * variable used in a default value.
 */
function accessTo({ node, binding: { name, value } }: Use, inspector: Inspector): Access | undefined {
  // Writing to a constant fails silently, which correctly identifies it as a different variable.
  const text = `[() => { try { return ${name}; } catch {} }, ($volleyMark) => { try { ${name} = $volleyMark; } catch {} }]`;
  for (const fn of probeFunctions(node)) {
    const location = fn === node.value ? node.fn?.snapshot?.location : undefined;
    const access = inspector.evaluateInFrame(fn, text, location)?.[0] as Access | undefined;
    if (access !== undefined && Object.is(access[0](), value)) return access;
  }
  return undefined;
}

/** Calling a class does not enter its code, so its methods, which share its scope, are used instead. */
function probeFunctions({ fn }: GraphNode): readonly Function[] {
  assert(fn !== undefined, "a function captures variables");
  if (!fn.isClass) return [fn.fn];
  return sourceMembers(fn.fn, classOutline(fn.analysis, fn.text)).map((member) => member.fn);
}

/** Returns one marker per access. Accesses to the same variable get the same marker. */
function writeMarkers(accesses: readonly (Access | undefined)[]): (object | undefined)[] {
  const marks = new Set<unknown>();
  const undo: (() => void)[] = [];
  // No other code runs between these lines, and the values are put back whatever happens.
  try {
    return accesses.map((access) => {
      if (access === undefined) return undefined;
      const [read, write] = access;
      const before = read();
      if (marks.has(before)) return before as object;
      const mark = {};
      marks.add(mark);
      undo.push(() => write(before));
      write(mark);
      return mark;
    });
  } finally {
    for (const restore of undo) restore();
  }
}

function createCell(group: readonly Use[], graph: CaptureGraph): void {
  const { node, binding } = group[0]!;
  const { value } = binding;
  const cell = graph.addSynthetic({ kind: NODE.cell, slots: [value] }, node, { kind: "variable", name: binding.name });
  for (const use of group) {
    use.binding.value = cell;
    use.binding.isCell = true;
  }
}
