/** Which members of objects a function may give another function: a method that is called for each row may then be another one for the next. */

import type { FunctionAnalysis } from "@volley/engine/closure/facts.js";
import { literalKey } from "@volley/engine/closure/name-analysis.js";
import type { AnyNode } from "@volley/engine/closure/syntax.js";
import { nodesOf } from "@volley/engine/codegen/param-pattern.js";
import { typeOf } from "@volley/engine/codegen/value-type.js";
import type { CaptureGraph } from "./graph.js";

/** Functions that write to their first argument. */
const WRITERS = new Set(["assign", "defineProperty", "defineProperties", "setPrototypeOf", "set"]);

const ANY = "*";
const byFunction = new WeakMap<FunctionAnalysis, readonly string[]>();
const byGraph = new WeakMap<CaptureGraph, ReadonlySet<string>>();

/** Of a graph that is complete. */
export function mayWriteMember(graph: CaptureGraph, member: string): boolean {
  const written =
    byGraph.get(graph) ?? new Set([...graph.nodes()].flatMap(({ fn }) => (fn ? writtenIn(fn.analysis) : [])));
  byGraph.set(graph, written);
  return written.has(member) || written.has(ANY);
}

function writtenIn(analysis: FunctionAnalysis): readonly string[] {
  const { parsed } = analysis;
  const written =
    byFunction.get(analysis) ?? (parsed === undefined ? [ANY] : [...nodesOf(parsed.node)].flatMap(writtenBy));
  byFunction.set(analysis, written);
  return written;
}

/** `a[d] += b[d]` and `a[d] = x + y` store a number or a text. */
function mayStoreFunction(assignment: AnyNode): boolean {
  const right = assignment["right"] as AnyNode;
  if (!["=", "??=", "||=", "&&="].includes(assignment["operator"] as string)) return false;
  return right.type !== "BinaryExpression" && typeOf(right, () => undefined) === undefined;
}

function writtenBy(node: AnyNode): readonly string[] {
  if (node.type === "CallExpression") return writtenByCall(node);
  if (node.type !== "AssignmentExpression") return [];
  const left = node["left"] as AnyNode;
  if (left.type === "Identifier" || !mayStoreFunction(node)) return [];
  if (left.type !== "MemberExpression")
    return [...nodesOf(left)].some(({ type }) => type === "MemberExpression") ? [ANY] : [];
  const property = left["property"] as AnyNode;
  return [left["computed"] === true ? String(literalKey(property) ?? ANY) : (property["name"] as string)];
}

function writtenByCall(call: AnyNode): readonly string[] {
  const callee = call["callee"] as AnyNode;
  const object = callee["object"] as AnyNode | undefined;
  if (callee.type !== "MemberExpression" || (object?.["name"] !== "Object" && object?.["name"] !== "Reflect"))
    return [];
  const [target] = call["arguments"] as readonly AnyNode[];
  return WRITERS.has((callee["property"] as AnyNode)["name"] as string) && target?.type !== "ObjectExpression"
    ? [ANY]
    : [];
}
