import { tuple } from "../../compiler/ir/expression.js";
import type { Sink, SinkOperator } from "../../compiler/operator.js";
import { hashKey } from "../../lib/keys/hash.js";

interface LookupParams {
  readonly key: unknown;
}

const lookupOperator: SinkOperator<LookupParams> = {
  kind: "lookup",
  shape: "sink",
  bindings: ({ key }) => [key],
  emit(e) {
    const writer = e.let("writer");
    e.w.line(`${writer} = ${e.blockWriter()};`);
    return {
      lower: (ir, row) => tuple(...ir.unpair(row)),
      row(row) {
        const [key, value] = e.pair(row);
        e.mark(row);
        e.w.block(`if (t.order.keysEqual(${e.code(key)}, ${e.binding(0)}))`, () => e.writeRow(writer, value));
      },
      end: () => `${writer}.finish()`,
    };
  },
};

/** Returns the values for one key. Throws UNSUPPORTED_KEY immediately if `key` is not a valid key. */
export function lookup(key: unknown): Sink<LookupParams> {
  hashKey(key);
  return { operator: lookupOperator, params: { key } };
}
