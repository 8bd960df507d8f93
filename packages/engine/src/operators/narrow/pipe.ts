import { PARTITION_FUNCTION_FACTS } from "../../compiler/operator-facts.js";
import { defineOperator } from "../../compiler/operator-registry.js";
import type { NodeFactory, RddNode } from "../../lineage/node.js";

export interface PipeParams {
  readonly command: readonly string[];
  readonly env: Readonly<Record<string, string>>;
}

const pipeOperator = defineOperator<PipeParams>({
  kind: "pipe",
  label: "PipedRDD",
  shape: "partition",
  facts: { ...PARTITION_FUNCTION_FACTS, cost: "program", ignoresIndex: true },
  bindings: ({ command, env }) => [command, env],
  emit(e, next) {
    e.iterate(`t.files.pipe(${e.syncInput(0)}, ${e.binding(0)}, ${e.binding(1)})`, next);
  },
});

/** Pipes the rows to a program as lines and produces its output lines. */
export function pipe(make: NodeFactory, parent: RddNode, params: PipeParams): RddNode {
  return make(pipeOperator.kind, [parent], params);
}
