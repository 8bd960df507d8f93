/**
 * An asynchronous operator with `memoize`. One shuffle sorts the rows by the hash of their keys, the next stage makes the
 * calls, and a second shuffle returns the results to the positions of their rows.
 */

import { inheritedFactsOf } from "../../compiler/inherited-facts.js";
import { tuple } from "../../compiler/ir/expression.js";
import type { CustomRowOperator, PartitionOperator } from "../../compiler/operator.js";
import { PARTITION_FUNCTION_FACTS, ROW_FACTS } from "../../compiler/operator-facts.js";
import { defineOperator } from "../../compiler/operator-registry.js";
import { markDefaultCount } from "../../lineage/default-count.js";
import type { NodeFactory, RddNode } from "../../lineage/node.js";
import { RangePartitioner } from "../../lineage/partitioner.js";
import type { Memo } from "../../runtime/calls/call-host.js";
import { hashRangeOf } from "../../runtime/calls/call-memoized.js";
import type { CallKind } from "../../runtime/calls/caller.js";
import { CALL_TUNING_FIELDS, type CallParams, emitEach, emitOutput } from "../narrow/map-async.js";
import { partitionBy } from "./partition-by.js";

/** A row's position is its partition times this number, plus its index in the partition. */
const POSITIONS_PER_PARTITION = 2 ** 32;

/** Both shuffles have as many partitions as the input, which may not be known until its files are listed. */
interface Layout {
  readonly byHash: RangePartitioner;
  readonly byPosition: RangePartitioner;
  numPartitions: number;
}

interface KeyParams {
  /** By default, the whole row is the key. */
  readonly key: ((row: never) => unknown) | undefined;
  readonly kind: CallKind;
  readonly layout: Layout;
}

interface MemoizedParams extends CallParams {
  readonly open: () => Promise<Memo>;
}

interface RestoreParams extends Omit<KeyParams, "key"> {
  /** Whether the input was sorted. The shuffles sort only to restore its order. */
  readonly wasSorted: boolean;
  readonly acrossPartitions: boolean;
}

const keyOperator = defineOperator<KeyParams, CustomRowOperator<KeyParams>>({
  kind: "memoize.key",
  label: "MapPartitionsRDD",
  shape: "row",
  facts: ROW_FACTS,
  bindings: ({ key }) => (key === undefined ? [] : [key]),
  codeParams: ({ kind, key }) => (key === undefined ? `${kind} by row` : kind),
  async prepare({ inputs, params: { layout } }, tools) {
    const count = await tools.prepared(inputs[0]!);
    const bounds = (until: (partition: number) => number) =>
      Array.from({ length: Math.max(0, count - 1) }, (_, partition) => until(partition) - 1);
    layout.numPartitions = count;
    layout.byHash.setBounds(bounds((partition) => hashRangeOf(partition, count).until));
    layout.byPosition.setBounds(bounds((partition) => (partition + 1) * POSITIONS_PER_PARTITION));
  },
  emit(e) {
    const position = e.let("position");
    e.w.line(`${position} = ${e.partition()} * ${POSITIONS_PER_PARTITION};`);
    return {
      row(row, next) {
        e.mark(row);
        const argument = `${row.name}${e.params.kind === "mapValues" ? "[1]" : ""}`;
        // The array makes a valid key of a row that is null.
        const key = e.assign(e.params.key === undefined ? `[${argument}]` : `${e.binding(0)}(${argument})`);
        next(tuple(e.assign(`t.rows.memoHash(${key.name})`), e.assign(`[${position}++, ${key.name}, ${row.name}]`)));
      },
    };
  },
});

const callOperator = defineOperator<MemoizedParams, PartitionOperator<MemoizedParams>>({
  kind: "memoize.call",
  label: "MemoizedRDD",
  shape: "partition",
  facts: PARTITION_FUNCTION_FACTS,
  async: true,
  countsRows: true,
  bindings: ({ f, settings }) => [f, settings],
  tuningFields: CALL_TUNING_FIELDS,
  codeParams: () => undefined,
  prepare: (node) => node.params.open(),
  lateBindings: (node, metadata) => [{ memo: metadata.prepared(node), numPartitions: metadata.numPartitions(node) }],
  emit: (e, next) =>
    emitEach(e, `t.rows.callMemoized(${e.input(0)}, ${e.binding(0)}, ${e.binding(1)}, ${e.late(0)})`, next),
});

const restoreOperator = defineOperator<RestoreParams, PartitionOperator<RestoreParams>>({
  kind: "memoize.restore",
  label: "MapPartitionsRDD",
  shape: "partition",
  facts: ({ params }) => ({
    ...ROW_FACTS,
    yields: params.kind === "flatMap" ? "sharedObjects" : "inputRows",
    order: params.acrossPartitions ? "sortsAll" : params.wasSorted ? "sorts" : "loses",
    partitionsFrom: "mixed",
  }),
  tuningFields: ["acrossPartitions"],
  codeParams: ({ kind }) => kind,
  // A range partitioner has one partition even if the input has none.
  partitions: (node) => node.params.layout.numPartitions,
  emit: (e, next) =>
    e.iterate(e.input(0), (pair) => emitOutput(e, e.params.kind, e.assign(`${e.code(pair)}[1]`), next)),
});

/** Like `mapAsync`, but calls the function only for the keys that have no stored result. */
export function memoized(make: NodeFactory, parent: RddNode, key: KeyParams["key"], params: MemoizedParams): RddNode {
  const { kind } = params.settings;
  const ranges = () => markDefaultCount(new RangePartitioner(1, { node: parent }));
  const layout: Layout = { byHash: ranges(), byPosition: ranges(), numPartitions: 0 };
  const sorted = { order: { compare: undefined, ascending: true } };
  const keyed = make(keyOperator.kind, [parent], { key, kind, layout });
  const called = make(callOperator.kind, [partitionBy(make, keyed, layout.byHash, sorted)], params);
  const restored = partitionBy(make, called, layout.byPosition, sorted);
  const { order } = inheritedFactsOf(parent);
  return make(
    restoreOperator.kind,
    [restored],
    { kind, layout, wasSorted: order !== "loses", acrossPartitions: order === "sortsAll" },
    kind === "filter" ? { partitioner: parent.partitioner } : {},
  );
}
