/** Finds the DataFrames that a query has to compute once, so that all of their uses see the same rows. */

import type { QueryBuilder, QueryNode } from "../execution/query-builder.js";
import { hasTrait } from "../expression/facts.js";
import { containsType, isFloat } from "../types/sql-type.js";
import { type Frame, framesIn, inputsOf, ownFacts } from "./node.js";

export interface Reuse {
  /** The DataFrames that a query uses more than once. */
  readonly nodes: ReadonlySet<QueryNode>;
  /** The DataFrames below one whose inputs are planned apart. */
  readonly plannedApart: ReadonlySet<QueryNode>;
  /** The cached copies that the query uses, by their original. */
  readonly copies: ReadonlyMap<QueryNode, QueryNode>;
}

export async function reusedNodes(root: QueryNode, builder: QueryBuilder): Promise<Reuse> {
  const seen = new Set([root]);
  const nodes = new Set<QueryNode>();
  const nodeToInputs = new Map<QueryNode, readonly QueryNode[]>();
  for (const node of seen) {
    nodeToInputs.set(node, (await node.inputs?.(builder)) ?? []);
    for (const input of nodeToInputs.get(node)!) (seen.has(input) ? nodes : seen).add(input);
  }
  const plannedApart = new Set([...seen].flatMap((node) => (node.plansInputsApart ? nodeToInputs.get(node)! : [])));
  for (const node of plannedApart) {
    for (const input of nodeToInputs.get(node)!) plannedApart.add(input);
  }
  const canBeStale = (copy: QueryNode) => {
    const below = new Set([copy]);
    for (const node of below) {
      for (const input of nodeToInputs.get(node)!) below.add(input);
    }
    return [...below].some(({ readsStorage }) => readsStorage);
  };
  // A copy is the root while its cache is being filled.
  const copies = new Map(
    [...seen].flatMap((node) =>
      node.copyOf && node !== root && !canBeStale(node) ? [[node.copyOf, node] as const] : [],
    ),
  );
  return { nodes, plannedApart, copies };
}

/** Whether the rows of a frame may depend on chance, on a user's function, or on the order of its input. */
export async function mayVary(root: Frame, builder: QueryBuilder): Promise<boolean> {
  for (const frame of framesIn(root)) {
    const facts = ownFacts(frame);
    if (hasTrait(facts, "random", "draw", "udf", "unstable")) return true;
    if (frame.kind === "scan" && builder.tableOf(frame).mayVary === true) return true;
    if (hasTrait(facts, "sum") && (await hasFloats(frame, builder))) return true;
  }
  return false;
}

/** Whether a node reads or returns floating-point numbers. */
async function hasFloats(frame: Frame, builder: QueryBuilder): Promise<boolean> {
  const { columns } = ownFacts(frame);
  const fields = [...(await builder.describe(frame))];
  for (const input of inputsOf(frame))
    fields.push(...(await builder.describe(input)).filter(({ name }) => columns.has(name.toLowerCase())));
  return fields.some(({ type }) => containsType(type, isFloat));
}
