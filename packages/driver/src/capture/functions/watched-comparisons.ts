/**
 * Selects the comparisons of a function that a copied row would make fail, and has `comparison-watch.ts` observe their
 * operands. These are comparisons with a captured object, and of the two sides of a pair. Other functions are not changed.
 */

import type { FunctionAnalysis } from "@volley/engine/analysis/function-analysis.js";
import { nameOf } from "@volley/engine/analysis/member-names.js";
import { isClassNode } from "@volley/engine/analysis/syntax.js";
import { comparisonWatch } from "@volley/engine/runtime/task/comparison-watch.js";
import type { AnyNode } from "acorn";
import type { Edit } from "../factories/source-edits.js";
import type { CaptureRun } from "../graph/capture-run.js";
import { type FunctionCapture, isOfProgram } from "../graph/function-capture.js";
import type { GraphNode } from "../graph/graph.js";
import { isBundle } from "../modules/user-sources.js";
import { type Comparison, identityComparisons, textOf } from "../source/comparisons/identity-comparisons.js";
import type { Origin } from "../source/comparisons/operand-origins.js";
import { SyntaxTree } from "../source/syntax-tree.js";
import { isCapturedObject } from "./captured-operands.js";

const WATCH = "$volleyWatch";
const analysisToComparisons = new WeakMap<FunctionAnalysis, readonly Comparison[]>();

/** Returns the edits of a function's source, and binds the name that they use. */
export function watchComparisons(run: CaptureRun, node: GraphNode, capture: FunctionCapture): Edit[] {
  if (!isOfProgram(capture) || capture.text.includes(WATCH)) return [];
  // A task may pass on the source of a helper that captures nothing, as to a browser.
  const isHelper = node.step.kind === "variable";
  const watched = comparisonsOf(capture).filter(
    (comparison) =>
      (!isHelper && comparesPair(comparison)) ||
      comparison.origins.flat().some((origin) => isCapturedObject(node, origin)),
  );
  if (watched.length === 0 || run.options.known(comparisonWatch) === undefined) return [];
  if (isBundle(capture.script?.source ?? "")) return [];
  capture.bindings.push({ name: WATCH, value: comparisonWatch, scope: undefined, isAssigned: false, isCell: false });
  run.graph.reach(comparisonWatch, node, { kind: "silent" });
  return watched.flatMap((comparison) => editsOf(comparison, capture));
}

function comparisonsOf({ analysis, text }: FunctionCapture): readonly Comparison[] {
  const root = analysis.parsed?.node;
  if (root === undefined) return [];
  const comparisons =
    analysisToComparisons.get(analysis) ?? identityComparisons(new SyntaxTree(root, text), bodiesOf(root));
  analysisToComparisons.set(analysis, comparisons);
  return comparisons;
}

/** Leaves out the parts of a class that `class-source.ts` edits. */
function bodiesOf(root: AnyNode): AnyNode[] {
  if (!isClassNode(root)) return [root];
  return root.body.body.flatMap((member) => (member.type === "MethodDefinition" ? member.value.body : []));
}

/**
 * Returns the part of the first operand that can be wrapped, and the keys that follow it. A call around `a?.b` in
 * `a?.b.includes(c)` would end the chain before the method, so only `a` is wrapped.
 */
function wrappedPartOf({ node, first }: Comparison): { part: AnyNode; keys: string[] } | undefined {
  const isOptionalCall =
    node.type === "CallExpression" && node.callee.type === "MemberExpression" && node.callee.optional;
  const keys: string[] = [];
  let part = first;
  while (!isOptionalCall && hasOptionalLink(part)) {
    if (part.type !== "MemberExpression" || nameOf(part) === "") return undefined;
    keys.unshift(nameOf(part));
    part = part.object;
  }
  return { part, keys };
}

function hasOptionalLink(node: AnyNode): boolean {
  if (node.type === "MemberExpression") return node.optional || hasOptionalLink(node.object);
  return node.type === "CallExpression" && (node.optional || hasOptionalLink(node.callee));
}

/** Matches `([a, b]) => a !== b`, which follows `cartesian` or a join. */
function comparesPair({ origins }: Comparison): boolean {
  const isSide = ({ kind, path }: Origin) =>
    kind === "argument" && path[0] === 0 && path.length > 1 && typeof path.at(-1) === "number";
  return origins.every((ofOperand) => ofOperand.some(isSide));
}

function editsOf(comparison: Comparison, { text, analysis }: FunctionCapture): Edit[] {
  const wrapped = wrappedPartOf(comparison);
  if (wrapped === undefined) return [];
  const base = analysis.parsed?.base ?? 0;
  const label = JSON.stringify(textOf(comparison, text, base));
  const insert = (at: number, inserted: string) => ({ start: at - base, end: at - base, text: inserted });
  const wrap = ({ start, end }: AnyNode, role: keyof typeof comparisonWatch, keys: readonly string[] = []) => [
    insert(start, ` ${WATCH}.${role}(${label},(`),
    insert(end, keys.length === 0 ? "))" : `),${JSON.stringify(keys)})`),
  ];
  const role = comparison.entries === undefined ? "second" : "sought";
  return [...wrap(wrapped.part, "first", wrapped.keys), ...comparison.others.flatMap((other) => wrap(other, role))];
}
