import type { OperatorEmitter } from "../../compiler/emit/operator-emitter.js";
import type { Sink, SinkFragments, SinkOperator } from "../../compiler/operator.js";

/** Emits a table of counts in which each row increments the count of its key. */
function emitCounts(e: OperatorEmitter<object>): SinkFragments {
  const keys = e.let("keys");
  const counts = e.let("counts");
  const slot = e.let("slot");
  e.w.line(`${keys} = t.tables.keyIndex(); ${counts} = [];`);
  return {
    capabilities: ["hashesWords"],
    row(key) {
      e.mark(key);
      e.w.line(`${slot} = ${e.groupIdOf(keys, key)};`);
      e.w.line(`if (${slot} === ${counts}.length) ${counts}.push(1); else ${counts}[${slot}]++;`);
    },
    end: () => `t.blocks.tableBlock(${keys}, ${counts})`,
  };
}

const countByKeyOperator: SinkOperator<object> = {
  kind: "countByKey",
  shape: "sink",
  emit: (e) => ({ ...emitCounts(e), lower: (ir, row) => ir.unpair(row)[0] }),
};

const countByValueOperator: SinkOperator<object> = {
  kind: "countByValue",
  shape: "sink",
  emit: emitCounts,
};

/** Returns `[key, count]` for each distinct key in a partition. */
export function countByKey(): Sink<object> {
  return { operator: countByKeyOperator, params: {} };
}

/** Returns `[row, count]` for each distinct row in a partition. */
export function countByValue(): Sink<object> {
  return { operator: countByValueOperator, params: {} };
}
