/**
 * One round of tree aggregation, which merges the values of several partitions into one. The first round also folds
 * each partition's rows into a value. As in Spark's foldByKey, each value is merged into a copy of the zero value
 * before it is sent.
 */

import { emitFold } from "../../compiler/emit/fold.js";
import type { ExchangeOperator } from "../../compiler/operator.js";
import { SHUFFLE_FACTS } from "../../compiler/operator-facts.js";
import { defineOperator } from "../../compiler/operator-registry.js";
import type { NodeFactory, RddNode } from "../../lineage/node.js";

type Merge = (a: never, b: never) => unknown;

/** A fold function and its initial state: a copy of `zero`, or the first row if there is no zero value. */
export interface Fold {
  readonly f: Merge;
  readonly zero: { readonly value: unknown } | undefined;
}

export interface FoldByPartitionParams {
  readonly numPartitions: number;
  /** How the values of partitions are merged. */
  readonly merge: Fold;
  /** Folds a partition's rows in the first round. Without a zero value, an empty partition produces no value. */
  readonly rows: Fold | undefined;
}

const COUNT = 0;
/** Bindings of the merge: its function, then its zero. */
const MERGE = 1;
const ROWS = 3;

const foldByPartitionOperator = defineOperator<FoldByPartitionParams, ExchangeOperator<FoldByPartitionParams>>({
  kind: "foldByPartition",
  label: "ShuffledRDD",
  shape: "exchange",
  facts: SHUFFLE_FACTS,
  bindings: ({ numPartitions, merge, rows }) => [numPartitions, merge.f, merge.zero?.value, rows?.f, rows?.zero?.value],
  partitions: (node) => node.params.numPartitions,
  emitWrite(e) {
    const writer = e.let("writer");
    const { merge, rows } = e.params;
    e.w.line(`${writer} = t.shuffle.segmentWriter(${e.binding(COUNT)});`);
    const merged = emitFold(e, MERGE, merge.zero && MERGE + 1);
    const write = () => {
      e.w.line(`if (${merged.hasValue}) ${writer}.push(t.io.partition % ${e.binding(COUNT)}, ${merged.state.name});`);
      return `${writer}.finish()`;
    };
    if (rows === undefined) return { ...merged.fragments, end: write };
    const folded = emitFold(e, ROWS, rows.zero && ROWS + 1, rows.zero ? undefined : e.reducerCheck(ROWS));
    return {
      ...folded.fragments,
      end() {
        e.w.block(`if (${rows.zero === undefined ? folded.hasValue : "true"})`, () =>
          merged.add(e.assign(folded.sent)),
        );
        return write();
      },
    };
  },
  emitRead(e, next) {
    const { add, hasValue, state } = emitFold(e, MERGE, undefined);
    const check = e.let("check");
    e.w.line(`${check} = t.tables.reducerCheck(${e.binding(MERGE)});`);
    const batch = e.fresh("batch");
    const row = e.fresh("row");
    e.w.block(`for (const ${batch} of t.shuffle.segments(${e.taskInput()}))`, () =>
      e.loop(`for (const ${row} of ${batch}.rows())`, () =>
        add(e.assign(`${check}.unmarked(${row}, ${hasValue} ? [${state.name}] : undefined)`)),
      ),
    );
    e.w.block(`if (${hasValue})`, () => next(state));
  },
});

/**
 * Merges the parent partitions whose indices are equal modulo `numPartitions`. Each output partition has one row, or
 * none if all its inputs are empty.
 */
export function foldByPartition(make: NodeFactory, parent: RddNode, params: FoldByPartitionParams): RddNode {
  return make(foldByPartitionOperator.kind, [parent], params);
}
