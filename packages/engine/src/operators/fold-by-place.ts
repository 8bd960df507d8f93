/**
 * A round of tree aggregation: the values of several partitions are merged into one; the first round makes them of the rows. As in Spark's foldByKey each
 * value is merged into a copy of the zero before it is sent.
 */

import type { OperatorEmitter } from "../codegen/operator-emitter.js";
import { keptText, type RowRef, valueRef } from "../codegen/row-ref.js";
import type { NodeFactory, RddNode } from "../rdd/node.js";
import { defineOperator } from "./define-operator.js";
import type { ExchangeOperator } from "./operator.js";

type Merge = (a: never, b: never) => unknown;

/** A function, and what it starts from: a copy of the zero, or else the first row. */
export interface Fold {
  readonly f: Merge;
  readonly zero: { readonly value: unknown } | undefined;
}

export interface FoldByPlaceParams {
  readonly numPartitions: number;
  /** How the values of partitions are merged. */
  readonly merge: Fold;
  /** In the first round: how the rows of a partition become a value. Without a zero an empty partition has none. */
  readonly rows: Fold | undefined;
}

const COUNT = 0;
/** Bindings of the merge: its function, then its zero. */
const MERGE = 1;
const ROWS = 3;

/** A running total: what adds to it, the condition under which there is one, and what ends it. */
function emitTotal(e: OperatorEmitter<FoldByPlaceParams>, fold: Fold, binding: number) {
  const [seen, total] = [e.let("seen"), e.total(binding)];
  const hasZero = fold.zero !== undefined;
  e.w.line(hasZero ? `${total.begin(`t.copier(${e.binding(binding + 1)})()`)} ${seen} = false;` : `${seen} = false;`);
  return {
    seen,
    end: total.end,
    add(row: RowRef): void {
      if (hasZero) {
        total.add(row);
        e.w.line(`${seen} = true;`);
        return;
      }
      const value = e.held(e.functions.toFold(binding, row));
      e.w.branch(
        `!${seen}`,
        () => e.w.line(`${total.begin(keptText(value))} ${seen} = true;`),
        () => total.add(value),
      );
    },
  };
}

const foldByPlaceOperator = defineOperator<FoldByPlaceParams, ExchangeOperator<FoldByPlaceParams>>({
  kind: "foldByPlace",
  label: "ShuffledRDD",
  shape: "exchange",
  bindings: ({ numPartitions, merge, rows }) => [numPartitions, merge.f, merge.zero?.value, rows?.f, rows?.zero?.value],
  partitions: (node) => node.params.numPartitions,
  emitWrite(e) {
    const writer = e.let("writer");
    const { merge, rows } = e.params;
    e.w.line(`${writer} = t.segmentWriter(${e.binding(COUNT)});`);
    const merged = emitTotal(e, merge, MERGE);
    const push = () => {
      const total = merged.end();
      e.w.line(`if (${merged.seen}) ${writer}.push(t.io.partition % ${e.binding(COUNT)}, ${total});`);
      return `${writer}.finish()`;
    };
    if (rows === undefined) return { row: merged.add, end: push };
    const { add, end, seen } = emitTotal(e, rows, ROWS);
    return {
      row: add,
      end() {
        const total = end();
        e.w.line(`t.noPromise(${total});`);
        if (rows.zero === undefined) e.w.block(`if (${seen})`, () => merged.add(valueRef(total)));
        else merged.add(valueRef(total));
        return push();
      },
    };
  },
  emitRead(e, next) {
    const { add, end, seen } = emitTotal(e, { f: e.params.merge.f, zero: undefined }, MERGE);
    e.batches(`t.segments(${e.input()})`, add);
    const total = end();
    e.w.line(`t.noPromise(${total});`);
    e.w.block(`if (${seen})`, () => next(valueRef(total)));
  },
});

/** The parent's partition p, merged with all partitions that are equal to p modulo `numPartitions`: one row, or none where all are empty. */
export function foldByPlace(make: NodeFactory, parent: RddNode, params: FoldByPlaceParams): RddNode {
  return make(foldByPlaceOperator.kind, [parent], params);
}
