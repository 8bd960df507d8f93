import { ROW_FACTS } from "../../compiler/operator-facts.js";
import { defineOperator } from "../../compiler/operator-registry.js";
import type { NodeFactory, RddNode } from "../../lineage/node.js";

const packVectorsOperator = defineOperator<object>({
  kind: "packVectors",
  label: "MapPartitionsRDD",
  shape: "partition",
  facts: { ...ROW_FACTS, yields: "newRows" },
  emit(e, next) {
    const packer = e.let("packer", "t.batches.vectorPacker()");
    const emitBlock = () => next(e.assign(`${packer}.take()`));
    e.iterate(e.input(0), (row) => {
      e.mark(row);
      e.w.block(`if (${packer}.add(${e.code(row)}))`, emitBlock);
    });
    e.w.block(`if (${packer}.rowCount > 0)`, emitBlock);
  },
});

/** Packs each partition's vectors into `VectorBlock`s. */
export function packVectorsNode(make: NodeFactory, parent: RddNode): RddNode {
  return make(packVectorsOperator.kind, [parent], {});
}
