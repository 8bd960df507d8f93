import type { Sink, SinkOperator } from "../../compiler/operator.js";

interface HeadParams {
  readonly n: number;
  readonly counts: boolean;
}

const headOperator: SinkOperator<HeadParams> = {
  kind: "head",
  shape: "sink",
  stopsEarly: true,
  bindings: ({ n }) => [n],
  emit(e) {
    const rows = e.let("rows", "[]");
    const count = e.let("n", "0");
    return {
      row(row) {
        if (!e.params.counts) e.w.line(`if (${rows}.length >= ${e.binding(0)}) ${e.stop()}`);
        e.w.line(`${count}++;`);
        e.w.block(`if (${rows}.length < ${e.binding(0)})`, () => e.w.line(`${rows}.push(${e.code(row)});`));
      },
      end: () => `t.block([[${count}, ${rows}]])`,
    };
  },
};

/** Returns one row per partition: `[row count, first n rows]`. If `counts` is false, counting stops at `n`. */
export function partitionHeads(n: number, counts: boolean): Sink<HeadParams> {
  return { operator: headOperator, params: { n, counts } };
}
