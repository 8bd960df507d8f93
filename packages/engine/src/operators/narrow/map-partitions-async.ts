import type { AnyNode } from "acorn";
import { parseFunctionSource } from "../../analysis/parse-function.js";
import { childrenOf, isFunctionNode } from "../../analysis/syntax.js";
import type { PartitionOperator } from "../../compiler/operator.js";
import { PARTITION_FUNCTION_FACTS } from "../../compiler/operator-facts.js";
import { defineOperator } from "../../compiler/operator-registry.js";
import type { NodeFactory, RddNode } from "../../lineage/node.js";
import type { AsyncPartitionOptions } from "../../runtime/partitions/async-partition.js";

type PartitionFunction = (rows: never, context: never) => unknown;

interface Params {
  readonly f: PartitionFunction;
  readonly options: AsyncPartitionOptions;
}

const operator = defineOperator<Params, PartitionOperator<Params>>({
  kind: "mapPartitionsAsync",
  label: "MapPartitionsRDD",
  shape: "partition",
  facts: { ...PARTITION_FUNCTION_FACTS, cost: "asyncCalls", ignoresIndex: true },
  async: true,
  bindings: ({ f, options }) => [f, options],
  emit: (e, next) => e.iterate(`t.rows.mapPartitionAsync(${e.input(0)}, ${e.binding(0)}, ${e.binding(1)}, t.io)`, next),
});

/** The rows that an asynchronous function produces from the rows of each partition. */
export function mapPartitionsAsync(
  make: NodeFactory,
  parent: RddNode,
  f: PartitionFunction,
  preservesPartitioning: boolean,
): RddNode {
  const params: Params = { f, options: { streamsInput: readsOnlyWithForAwait(f), ignoresResult: false } };
  return make(operator.kind, [parent], params, preservesPartitioning ? { partitioner: parent.partitioner } : {});
}

/** A node without rows that awaits `f` once per partition. */
export function foreachPartitionAsync(make: NodeFactory, parent: RddNode, f: PartitionFunction): RddNode {
  const params: Params = { f, options: { streamsInput: readsOnlyWithForAwait(f), ignoresResult: true } };
  return make(operator.kind, [parent], params);
}

/**
 * Whether the first parameter of `f` appears only as the subject of `for await` loops. Any other occurrence of its
 * name counts as a synchronous read, even in an inner scope: a wrong `false` costs memory but never changes a result.
 */
function readsOnlyWithForAwait(f: PartitionFunction): boolean {
  const root = parseFunctionSource(Function.prototype.toString.call(f))?.node;
  if (root === undefined || !isFunctionNode(root)) return false;
  const [parameter] = root.params;
  if (parameter?.type !== "Identifier") return false;
  const names = [parameter.name, "arguments", "eval"];
  const allowed = new Set<AnyNode>([parameter]);
  const stack: AnyNode[] = [root];
  for (let node = stack.pop(); node !== undefined; node = stack.pop()) {
    if (node.type === "ForOfStatement" && node.await) allowed.add(node.right);
    if (node.type === "Identifier" && names.includes(node.name) && !allowed.has(node)) return false;
    for (const child of childrenOf(node)) stack.push(child);
  }
  return true;
}
