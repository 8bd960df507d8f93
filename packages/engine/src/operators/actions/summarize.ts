import { codeParamsOf, EmittedSummary } from "../../compiler/emit/summary.js";
import type { Sink, SinkOperator } from "../../compiler/operator.js";
import { aggregateOf, type SummaryField } from "../../lib/aggregates.js";

interface SummarizeParams {
  readonly fields: readonly SummaryField[];
}

const summarizeOperator: SinkOperator<SummarizeParams> = {
  kind: "summarize",
  shape: "sink",
  bindings: ({ fields }) => [fields],
  codeParams: ({ fields }) => codeParamsOf(fields),
  emit(e) {
    const summary = new EmittedSummary(e, e.params.fields, 0);
    const state = e.let("state");
    e.w.line(`${state} = ${summary.zero()};`);
    return {
      row(row) {
        const values = summary.valuesOf(row);
        e.mark(row);
        summary.add(state, values);
      },
      end() {
        e.w.line(summary.pack(state));
        return `t.block([Object.values(${state})])`;
      },
    };
  },
};

/** Reads the tuples of `selectValues`. Returns one row per partition, which lists the state of each field. */
export function summarize(fields: readonly SummaryField[]): Sink<SummarizeParams> {
  return { operator: summarizeOperator, params: { fields } };
}

/** Merges the rows of `summarize`, which must be in the order of the partitions. */
export function summaryOf(fields: readonly SummaryField[], partitions: readonly (readonly unknown[])[]): object {
  const entries = fields.map((field, at) => {
    const { zero, merge, result } = aggregateOf(field);
    return [field.name, result(partitions.reduce((state, states) => merge(state, states[at]), zero()))];
  });
  return Object.fromEntries(entries);
}
