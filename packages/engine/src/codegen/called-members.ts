/** The members of free names that a function calls: `math.dot(a, b)`, which is also what an imported `dot(a, b)` becomes in CommonJS. */

import type { FunctionAnalysis } from "../closure/facts.js";
import type { AnyNode } from "../closure/syntax.js";
import { freeIn, helperName } from "./helper-calls.js";
import { nodesOf } from "./param-pattern.js";

const known = new WeakMap<FunctionAnalysis, readonly string[]>();

/** One for each call. */
export function calledMembers(analysis: FunctionAnalysis, name: string): readonly string[] {
  const called = known.get(analysis) ?? calledIn(analysis);
  known.set(analysis, called);
  return called.filter((each) => each.startsWith(`${name}.`)).map((each) => each.slice(name.length + 1));
}

function calledIn(analysis: FunctionAnalysis): readonly string[] {
  const nodes = analysis.parsed === undefined ? [] : [...nodesOf(analysis.parsed.node)];
  return nodes
    .filter(({ type }) => type === "CallExpression")
    .flatMap((call) => helperName(call["callee"] as AnyNode, freeIn(analysis)) ?? []);
}
