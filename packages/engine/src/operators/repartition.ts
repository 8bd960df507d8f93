import type { NodeFactory, RddNode } from "../rdd/node.js";
import { defineOperator } from "./define-operator.js";
import type { ExchangeOperator } from "./operator.js";

interface RepartitionParams {
  readonly numPartitions: number;
}

const repartitionOperator = defineOperator<RepartitionParams, ExchangeOperator<RepartitionParams>>({
  kind: "repartition",
  label: "ShuffledRDD",
  shape: "exchange",
  mayRunAhead: true,
  bindings: ({ numPartitions }) => [numPartitions],
  partitions: (node) => node.params.numPartitions,
  emitWrite(e) {
    const [writer, at] = [e.let("writer"), e.let("at")];
    e.w.line(`${writer} = t.segmentWriter(${e.binding(0)});`);
    // Round robin from a start of the partition's own: equal rows spread too, and a second attempt places every row alike (D6).
    e.w.line(`${at} = t.roundRobinStart(t.io.partition, ${e.binding(0)});`);
    return {
      capabilities: ["writesFields"],
      row(row) {
        e.mark(row);
        e.w.line(`if (++${at} >= ${e.binding(0)}) ${at} = 0;`);
        e.writeSegment(writer, at, row);
      },
      end: () => `${writer}.finish()`,
    };
  },
  emitRead: (e) => e.scanBatches(`t.segments(${e.input()})`),
});

/** The rows spread evenly over another number of partitions. */
export function repartition(make: NodeFactory, parent: RddNode, numPartitions: number): RddNode {
  return make(repartitionOperator.kind, [parent], { numPartitions });
}
