import { UNUSED } from "../../analysis/uses.js";
import { HashAggregate } from "../../compiler/emit/hash-aggregate.js";
import type { OperatorEmitter } from "../../compiler/emit/operator-emitter.js";
import { constant, type Expression } from "../../compiler/ir/expression.js";
import type { ExchangeOperator } from "../../compiler/operator.js";
import { GROUPING_FACTS } from "../../compiler/operator-facts.js";
import { defineOperator } from "../../compiler/operator-registry.js";
import type { NodeFactory, RddNode } from "../../lineage/node.js";
import type { Partitioner } from "../../lineage/partitioner.js";
import {
  emitHashPartitions,
  emitNumPartitions,
  emitPartition,
  type KeyedParams,
  partitioningBindings,
  partitioningCount,
  partitioningFacts,
  partitioningLateBindings,
  preparePartitioning,
} from "./partitioning.js";

/** Declares a hash aggregate that holds only keys. */
function emitKeySet<P>(e: OperatorEmitter<P>): HashAggregate<P> {
  return new HashAggregate(e, { create: () => "undefined", add: () => undefined, merge: () => undefined });
}

const NO_VALUE = constant(undefined);

const distinctOperator = defineOperator<KeyedParams, ExchangeOperator<KeyedParams>>({
  kind: "distinct",
  label: "ShuffledRDD",
  shape: "exchange",
  facts: (node) => ({ ...partitioningFacts(node), rowsFrom: "inputs" }),
  mayRunAhead: true,
  bindings: partitioningBindings,
  lateBindings: partitioningLateBindings,
  prepare: preparePartitioning,
  partitions: partitioningCount,
  emitWrite(e) {
    const set = emitKeySet(e);
    const writer = e.let("writer");
    e.w.line(`${writer} = t.shuffle.segmentWriter(${emitNumPartitions(e)});`);
    const writeKey = (key: Expression): void => {
      const row = e.materialize(key);
      e.writeSegment(writer, emitPartition(e, row.name), row);
    };
    const numPartitions = emitHashPartitions(e);
    const writeTable = (keys: string): void => {
      if (numPartitions === undefined) return set.forEachInTable(writeKey);
      e.w.line(`t.shuffle.writeKeys(${writer}, ${keys}, ${numPartitions});`);
    };
    return {
      use: UNUSED,
      capabilities: ["hashesWords"],
      row: (row) => set.addOrBypass(row, NO_VALUE, { row: writeKey, table: writeTable }, row),
      end() {
        set.forEachTable(writeTable);
        return `${writer}.finish()`;
      },
    };
  },
  emitRead(e, next) {
    const set = emitKeySet(e);
    set.addBatches(`t.shuffle.segments(${e.taskInput()})`, "keys");
    set.forEachGroup(next);
  },
});

const distinctLocallyOperator = defineOperator<object>({
  kind: "distinctLocally",
  label: "MapPartitionsRDD",
  shape: "partition",
  facts: { ...GROUPING_FACTS, rowsFrom: "inputs" },
  emit(e, next) {
    const set = emitKeySet(e);
    e.iterate(e.input(0), (row) => set.add(row, NO_VALUE, row));
    set.forEachGroup(next);
  },
});

/** Removes duplicate rows. Rows are compared by value, like keys. */
export function distinct(make: NodeFactory, parent: RddNode, partitioner: Partitioner): RddNode {
  return make(distinctOperator.kind, [parent], { partitioner });
}

/** Like `distinct`, for a parent whose equal rows are already in the same partition. Keeps the partitioner. */
export function distinctLocally(make: NodeFactory, parent: RddNode): RddNode {
  return make(distinctLocallyOperator.kind, [parent], {}, { partitioner: parent.partitioner });
}
