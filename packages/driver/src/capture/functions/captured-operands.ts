/** Decides whether an operand in a function can be an object that the job captures. */

import { types } from "node:util";
import type { FunctionAnalysis } from "@volley/engine/analysis/function-analysis.js";
import { calleeOf, nameOf } from "@volley/engine/analysis/member-names.js";
import { nodesOf } from "@volley/engine/analysis/syntax.js";
import { Broadcast } from "@volley/engine/lineage/broadcast.js";
import type { CallExpression } from "acorn";
import { PLACEHOLDER } from "../factories/factory-source.js";
import { type FunctionCapture, isOfProgram } from "../graph/function-capture.js";
import type { GraphNode } from "../graph/graph.js";
import { OperandOrigins, type Origin } from "../source/comparisons/operand-origins.js";
import { ANY_KEY, isElement, type Path } from "../source/comparisons/value-paths.js";
import { SyntaxTree } from "../source/syntax-tree.js";
import { objectsAtPath } from "../values/objects-at-path.js";
import { findVariable } from "./bindings.js";

/** An argument is followed back through this many callers. */
const CALLERS_MAX = 3;
const analysisToCalls = new WeakMap<FunctionAnalysis, { calls: CallExpression[]; origins: OperandOrigins }>();
const broadcastsWithObjectKeys = new WeakSet<object>();

/** Records whether a broadcast is a Map or a Set whose keys are objects. */
export function recordBroadcastKeys(broadcast: object, value: unknown): void {
  if (objectsAtPath(value, [ANY_KEY]).length > 0) broadcastsWithObjectKeys.add(broadcast);
}

/** `owner` is the node of the function that has the operand. */
export function isCapturedObject(owner: GraphNode, { kind, node, path }: Origin, depth = 0): boolean {
  const capture = owner.fn;
  if (capture === undefined) return false;
  const leadsToObject = (value: unknown) => hasObjectAt(value, path);
  switch (kind) {
    case "free variable":
      return leadsToObject(findVariable(capture, nameOf(node))?.value);
    case "variable":
      return nameOf(node) === capture.analysis.parsed?.node.id?.name && leadsToObject(capture.fn);
    case "this": {
      // A class is reached through its prototype, and that through an instance.
      const bound = capture.bindings.find(({ name }) => name === PLACEHOLDER.this);
      return [bound?.value, owner.from?.value, owner.from?.from?.value].some(leadsToObject);
    }
    case "argument":
      return depth < CALLERS_MAX && isPassedByCaller(owner, path, depth);
    default:
      return false;
  }
}

function hasObjectAt(value: unknown, path: Path): boolean {
  if (types.isProxy(value) || !(value instanceof Broadcast)) return objectsAtPath(value, path).length > 0;
  if (path.at(-1) === ANY_KEY) return broadcastsWithObjectKeys.has(value);
  // Reading a broadcast on the driver would copy it, so its entries and named members are assumed to be objects.
  return path.length === 2 || (path.length > 2 && !path.some(isElement));
}

/** Looks at the function through which a helper was first reached, directly or as a member of a module. */
function isPassedByCaller({ from, step }: GraphNode, [index, ...path]: Path, depth: number): boolean {
  const caller = from?.fn === undefined ? from?.from : from;
  if (caller?.fn === undefined || !isOfProgram(caller.fn)) return false;
  if (step.kind !== "variable" && step.kind !== "property") return false;
  const name = step.kind === "variable" ? step.name : step.key;
  const origins = originsOfArgument(caller.fn, name, Number(index), path);
  return origins.some((origin) => isCapturedObject(caller, origin, depth + 1));
}

function originsOfArgument(
  { analysis, text }: FunctionCapture,
  callee: PropertyKey,
  index: number,
  path: Path,
): Origin[] {
  const root = analysis.parsed?.node;
  if (root === undefined) return [];
  const found = analysisToCalls.get(analysis) ?? {
    calls: [...nodesOf(root)].filter((node) => node.type === "CallExpression"),
    origins: new OperandOrigins(new SyntaxTree(root, text)),
  };
  analysisToCalls.set(analysis, found);
  return found.calls
    .filter((call) => nameOf(calleeOf(call)) === callee)
    .flatMap((call) => call.arguments[index] ?? [])
    .flatMap((argument) => found.origins.of(argument, path));
}
