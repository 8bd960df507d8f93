import { standInRow } from "../codegen/narrow-row.js";
import { noteRow } from "../codegen/note-row.js";
import type { OperatorEmitter } from "../codegen/operator-emitter.js";
import { keptText, wholeText } from "../codegen/row-ref.js";
import type { Sink, SinkFragments, SinkOperator } from "../operators/operator.js";

interface ReduceParams {
  readonly f: (a: never, b: never) => unknown;
}

const reduceOperator: SinkOperator<ReduceParams> = {
  kind: "reduce",
  shape: "sink",
  bindings: ({ f }) => [f],
  emit(e) {
    if (e.functions.pickReads(0) !== undefined) return pick(e);
    const [seen, total] = [e.let("seen", "false"), e.total(0)];
    return {
      row(row) {
        const value = e.held(e.functions.toFold(0, row));
        e.w.branch(
          seen,
          () => total.add(value),
          () => e.w.line(`${total.begin(keptText(value))} ${seen} = true;`),
        );
      },
      end() {
        const last = total.end();
        e.w.line(`t.noPromise(${last});`);
        return `t.block(${seen} ? [${last}] : [])`;
      },
    };
  },
};

/** The function gives one of its rows: it is asked about what it reads of them, and of a batch only the row that is left is made. */
function pick(e: OperatorEmitter<ReduceParams>): SinkFragments {
  const [seen, best, shown, at] = [e.let("seen", "false"), e.let("v"), e.let("shown"), e.let("at", "-1")];
  return {
    row(row) {
      const held = row.kind === "columns" ? row : e.whole(row);
      const take = () => {
        e.w.line(`${shown} = ${wholeText(standInRow(e.functions.pickReads(0), held))};`);
        e.w.line(noteRow(held, best, at));
      };
      e.w.branch(
        seen,
        () => e.w.block(`if (${e.functions.picks(0, shown, held)})`, take),
        () => {
          take();
          e.w.line(`${seen} = true;`);
        },
      );
    },
    end: () => `t.block(${seen} ? [${best}] : [])`,
  };
}

/** No row for an empty partition, otherwise one: its rows reduced in their order. */
export function reduce(f: (a: never, b: never) => unknown): Sink<ReduceParams> {
  return { operator: reduceOperator, params: { f } };
}
