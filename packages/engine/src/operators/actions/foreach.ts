import { UNUSED } from "../../analysis/uses.js";
import type { Sink, SinkOperator } from "../../compiler/operator.js";

interface ForeachParams {
  readonly f: (row: never) => unknown;
  /** The place of the action, if `f` must not modify its rows. See `watchRows`. */
  readonly watchedPlace: string | undefined;
}

const foreachOperator: SinkOperator<ForeachParams> = {
  kind: "foreach",
  shape: "sink",
  dropsRows: true,
  bindings: ({ f }) => [f],
  emit: (e) => {
    const { watchedPlace } = e.params;
    if (watchedPlace !== undefined)
      e.wrapBinding(0, (f) => `t.checks.watchRows(${f}, ${JSON.stringify(watchedPlace)}, t.io.now)`);
    return { use: UNUSED, lower: (ir, row) => ir.call(0, [row]), row: () => undefined, end: () => "t.block([])" };
  },
};

/** Calls `f` for each row and returns no rows. */
export function foreach(f: (row: never) => unknown, watchedPlace?: string): Sink<ForeachParams> {
  return { operator: foreachOperator, params: { f, watchedPlace } };
}
