/** Captures variables that hold modules. Only the members in use are serialized. */

import { createRequire } from "node:module";
import type { NameUse } from "@volley/engine/analysis/name-use.js";
import { NODE } from "@volley/engine/closure/envelope-format.js";
import { errorCode } from "@volley/storage/local/file-store.js";
import type { CaptureRun } from "../graph/capture-run.js";
import type { GraphNode, Link } from "../graph/graph.js";
import { isReferent } from "../graph/graph.js";
import { scriptPath } from "../inspector/scripts.js";
import { exportUsedBySetup } from "../modules/exported-objects.js";
import type { ModuleRef } from "../modules/module-refs.js";
import { isModuleValue, memberNames, readMember, usedMembers } from "../modules/module-values.js";
import { capturePartially } from "./partial-objects.js";

const ownRequire = createRequire(import.meta.url);

/** The members of each module that have been captured so far. */
const partial = new WeakMap<GraphNode, Map<string, unknown>>();
/** Those members that have been captured only partially. */
const partialMembers = new WeakMap<GraphNode, Set<string>>();

/**
 * Captures a module variable as an object with only the members that `uses` access. `imported` is set for a Node or package
 * module, whose members are serialized by reference.
 */
export function captureModule(
  run: CaptureRun,
  from: GraphNode,
  name: string,
  value: object,
  uses: readonly NameUse[],
  imported: ModuleRef | undefined,
  step: Link = { kind: "variable", name },
): object {
  const ref = imported ?? exportUsedBySetup(value, run.options);
  const members = usedMembers(uses, value);
  if (members === undefined && ref !== undefined) return run.addModuleReference(value, ref, from, step) as object;
  const node = run.graph.get(value) ?? moduleNode(run, value, from, step, ref);
  const inner = ref === undefined && members !== undefined ? innerModules(run, node, uses) : NOTHING;
  captureMembers(
    run,
    node,
    (members ?? memberNames(value)).filter((member) => !inner.has(member)),
    ref,
  );
  const inParts = partialMembers.get(node);
  for (const member of inner) inParts?.add(member);
  return value;
}

const NOTHING: ReadonlySet<string> = new Set();

/**
 * Finds members that are modules themselves (`export * as dates from "./dates.js"`), and captures only their used
 * members too.
 */
function innerModules(run: CaptureRun, node: GraphNode, uses: readonly NameUse[]): ReadonlySet<string> {
  const members = partial.get(node);
  const inner = new Set<string>();
  if (members === undefined) return inner;
  for (const member of new Set(uses.map((use) => String(use.member)))) {
    const below = uses.filter((use) => String(use.member) === member).map((use) => use.below);
    const { value } = readMember(node.value as object, member);
    const names = below.map((use) => (use?.member === undefined ? undefined : String(use.member)));
    if (typeof value === "function" && capturePartially(run, node, { kind: "property", key: member }, value, names)) {
      inner.add(member);
      members.set(member, value);
    }
    if (typeof value !== "object" || value === null || !isModuleValue("", value, undefined)) continue;
    if (!below.every((use) => use !== undefined)) continue;
    inner.add(member);
    members.set(member, value);
    captureModule(run, node, member, value, below, undefined, { kind: "property", key: member });
  }
  return inner;
}

function moduleNode(
  run: CaptureRun,
  value: object,
  from: GraphNode,
  step: Link,
  ref: ModuleRef | undefined,
): GraphNode {
  const node = run.graph.add(value, from, step);
  makePartial(run, node, ref);
  return node;
}

/** Captures all of a module that was reached other than through a variable. */
export function describeWholeModule(run: CaptureRun, node: GraphNode, names: readonly string[]): void {
  makePartial(run, node, undefined);
  captureMembers(run, node, names, undefined);
}

function makePartial(run: CaptureRun, node: GraphNode, ref: ModuleRef | undefined): void {
  const members = new Map<string, unknown>();
  partial.set(node, members);
  partialMembers.set(node, new Set());
  node.onReached = () => captureMembers(run, node, memberNames(node.value as object), ref);
  node.description = () => ({ kind: NODE.object, keys: [...members.keys()], values: [...members.values()] });
}

function captureMembers(run: CaptureRun, node: GraphNode, names: readonly string[], ref: ModuleRef | undefined): void {
  const members = partial.get(node);
  if (members === undefined) return; // the object is captured whole as data
  for (const name of names) {
    // A partially captured member may now be needed in full: `new Codec(module.exports)` after
    // `module.exports.getCodec()`.
    if (members.has(name) && partialMembers.get(node)?.delete(name) !== true) continue;
    const { value } = readMember(node.value as object, name);
    const step = { kind: "property", key: name } as const;
    members.set(name, value); // set first, because a module may refer to itself
    const isKnown = isReferent(value) && typeof value !== "symbol" && run.options.known(value) !== undefined;
    if (ref === undefined || isKnown) run.graph.reach(value, node, step);
    else members.set(name, run.addModuleReference(value, { ...ref, path: memberPath(ref, name, value) }, node, step));
  }
}

/**
 * Depending on the importer, `default` of a CommonJS module is either the module itself or an export with that name.
 */
export function memberPath(ref: ModuleRef, name: string, value: unknown): readonly string[] {
  const path = [...ref.path, name];
  if (name !== "default" || ref.path.length > 0 || ref.specifier.startsWith("node:")) return path;
  const from = scriptPath(ref.file);
  if (from === "") return path;
  const loaded = ownRequire.cache[resolveFrom(from, ref.specifier) ?? ""];
  return loaded !== undefined && loaded.exports === value ? [] : path;
}

function resolveFrom(file: string, specifier: string): string | undefined {
  try {
    return createRequire(file).resolve(specifier);
  } catch (error) {
    if (errorCode(error) !== undefined) return undefined; // an import-only ES module
    throw error;
  }
}
