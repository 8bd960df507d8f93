import { SUBSET_FACTS } from "@volley/engine/compiler/operator-facts.js";
import { defineOperator } from "@volley/engine/compiler/operator-registry.js";
import { CallSite } from "@volley/engine/lib/call-sites/call-site.js";
import { derive } from "@volley/engine/rdd/rdd-base.js";
import type { RDD } from "volley";

interface EveryNthParams {
  readonly n: number;
}

const everyNthOperator = defineOperator<EveryNthParams>({
  kind: "example.everyNth", // unique among all operators
  label: "EveryNthRDD", // the name in toDebugString
  shape: "row", // processes the parent's partition row by row
  facts: SUBSET_FACTS, // its rows are some of its input's, as with filter
  bindings: ({ n }) => [n], // sent separately, so every n uses the same program
  emit(e) {
    const seen = e.let("seen", "0"); // a function-level variable, reset for each partition
    return {
      row: (row, next) => e.w.block(`if (${seen}++ % ${e.binding(0)} === 0)`, () => next(row)),
    };
  },
});

/** The first row of each partition, and every nth after it. Keeps the partitioner. */
export function everyNth<T>(rdd: RDD<T>, n: number): RDD<T> {
  return derive(rdd, new CallSite("everyNth", everyNth), (make, parent) =>
    make(everyNthOperator.kind, [parent], { n }, { partitioner: parent.partitioner }),
  );
}
