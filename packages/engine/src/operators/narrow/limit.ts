import type { PartitionOperator } from "../../compiler/operator.js";
import { repartitionAdvice, SUBSET_FACTS } from "../../compiler/operator-facts.js";
import { defineOperator } from "../../compiler/operator-registry.js";
import type { NodeFactory, RddNode } from "../../lineage/node.js";
import { coalesce } from "./coalesce.js";
import { emitEach } from "./map-async.js";

interface LimitParams {
  readonly n: number;
}

const LIMIT_FACTS = { ...SUBSET_FACTS, reads: "lazily", isSerial: true, morePartitions: adviseAfterLimit } as const;

function adviseAfterLimit(count: number, site: string): string {
  return `${site} leaves one partition, so after it, ${repartitionAdvice(count)}`;
}

/** It is asynchronous, because a synchronous operator would first gather all rows of an asynchronous input. */
const limitOperator = defineOperator<LimitParams, PartitionOperator<LimitParams>>({
  kind: "limit",
  label: "MapPartitionsRDD",
  shape: "partition",
  facts: LIMIT_FACTS,
  async: true,
  bindings: ({ n }) => [n],
  codeParams: () => undefined,
  emit: (e, next) => emitEach(e, `t.rows.first(${e.input(0)}, ${e.binding(0)})`, next),
});

/** Reads the parent's partitions in order, in one task, and stops after `n` rows. */
export function limit(make: NodeFactory, parent: RddNode, n: number): RddNode {
  return make(limitOperator.kind, [coalesce(make, parent, 1)], { n });
}
