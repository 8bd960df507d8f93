/** Lets what is known about the rows of an RDD follow them through the operators that do not replace them. */

import type { RddNode } from "@volley/engine/lineage/node.js";
import type { RDD } from "@volley/engine/rdd/rdd.js";
import { nodeOf } from "./services-of.js";

/** A place in the rows of a node: the rows themselves, or the indexes that lead into nested pairs, outermost first. */
type Place = readonly [node: RddNode, path: string];

/** The operators whose rows are some of the rows of their inputs. */
const PASSES_ROWS = new Set(
  `filter filterByRange rangePartitions coalesce repartition partitionBy union partitionerAwareUnion distinct
  distinctLocally sample poissonSample sampleByKey sampleByKeyExact extend.mergeSmallPartitions limit keptCalls`.split(
    /\s+/,
  ),
);
/** The operators that make pairs of their rows, with the index of the row in the pair. */
const ROW_INDEX: Readonly<Record<string, string>> = {
  keyBy: "1",
  rowAsKey: "0",
  zipWithIndex: "0",
  zipWithUniqueId: "0",
};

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
function originsOf({ kind, inputs, params }: RddNode, path: string): Place[] {
  if (kind === "durableFile") return [[(params as { origin: RddNode }).origin, path]];
  if (PASSES_ROWS.has(kind)) return inputs.map((input) => [input, path]);
  const first = inputs[0]!;
  if (kind === "subtractByKey") return [[first, path]];
  if (kind === "keys" || kind === "commonKeys") return [[first, `0${path}`]];
  if (kind === "values") return [[first, `1${path}`]];
  return path !== "" && ROW_INDEX[kind] === path[0] ? [[first, path.slice(1)]] : [];
}
