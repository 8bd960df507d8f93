import { tuple } from "../compiler/ir/expression.js";
import type { Sink, SinkOperator } from "../operators/operator.js";
import type { CallSite } from "../rdd/call-site.js";

interface SmallestKeysParams {
  readonly n: number;
  readonly descending: boolean;
}

const smallestKeysOperator: SinkOperator<SmallestKeysParams> = {
  kind: "smallestKeys",
  shape: "sink",
  bindings: ({ n }) => [n],
  emit(e) {
    const heap = e.let("heap");
    e.w.line(`${heap} = t.boundedHeap(${e.binding(0)}, t.compare, ${e.params.descending});`);
    return {
      lower: (ir, row) => tuple(...ir.unpair(row)),
      row(row) {
        const [key, value] = e.pair(row);
        const k = e.code(key);
        e.mark(row);
        e.w.block(`if (${heap}.takes(${k}))`, () => e.w.line(`${heap}.add(${e.code(value)}, ${k});`));
      },
      end: () => `t.block(${heap}.sortedPairs())`,
    };
  },
};

/**
 * Returns the pairs of a partition with the `n` smallest keys (largest if `descending`), in order. Earlier pairs win
 * ties. Errors for keys that cannot be ordered are attributed to `site`.
 */
export function smallestKeys(n: number, descending: boolean, site: CallSite): Sink<SmallestKeysParams> {
  return { operator: smallestKeysOperator, params: { n, descending }, site };
}
