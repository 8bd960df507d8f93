/** Lets what is known about the rows of an RDD follow them through the operators that do not replace them. */

import { factsOf } from "@volley/engine/compiler/operator-registry.js";
import type { RddNode } from "@volley/engine/lineage/node.js";
import type { RDD } from "@volley/engine/rdd/rdd.js";
import { nodeOf } from "./services-of.js";

/** A place in the rows of a node: the rows themselves, or the indexes that lead into nested pairs, outermost first. */
type Place = readonly [node: RddNode, path: string];

/**
 * Returns the entries of `nodeToFact` for the nearest nodes whose rows reach this RDD unchanged, or undefined if some rows
 * come from anywhere else.
 *
 * @internal
 */
export function declaredUpstream<Fact>(rdd: RDD<unknown>, nodeToFact: WeakMap<RddNode, Fact>): Fact[] | undefined {
  const facts = new Set<Fact>();
  const visited = new Set<string>();
  const places: Place[] = [[nodeOf(rdd), ""]];
  for (const [node, path] of places) {
    if (visited.has(`${node.id} ${path}`)) continue;
    visited.add(`${node.id} ${path}`);
    const fact = path === "" ? nodeToFact.get(node) : undefined;
    const origins = fact === undefined ? originsOf(node, path) : [];
    if (fact !== undefined) facts.add(fact);
    else if (origins.length === 0) return undefined;
    for (const origin of origins) places.push(origin);
  }
  return [...facts];
}

/** Returns the places in the inputs that the values at `path` come from, or none if a function has made them. */
function originsOf(node: RddNode, path: string): Place[] {
  const { rowsFrom } = factsOf(node);
  const inFirstInput = (at: string): Place[] => node.inputs.slice(0, 1).map((input) => [input, at]);
  switch (rowsFrom) {
    case "nowhere":
      return [];
    case "inputs":
      return node.inputs.map((input) => [input, path]);
    case "firstInput":
      return inFirstInput(path);
    case "inputKeys":
      return inFirstInput(`0${path}`);
    case "inputValues":
      return inFirstInput(`1${path}`);
    case "inputAsKeys":
      return path.startsWith("0") ? inFirstInput(path.slice(1)) : [];
    case "inputAsValues":
      return path.startsWith("1") ? inFirstInput(path.slice(1)) : [];
    default:
      return [[rowsFrom, path]];
  }
}
