/**
 * Aggregates the tuples of `selectValues` by key. Each map task sends one state per key. There is no shuffle if the parent
 * is already partitioned by the partitioner.
 */

import { HashAggregate } from "../../compiler/emit/hash-aggregate.js";
import type { OperatorEmitter } from "../../compiler/emit/operator-emitter.js";
import { codeParamsOf, EmittedSummary } from "../../compiler/emit/summary.js";
import { type Expression, tuple, type Variable } from "../../compiler/ir/expression.js";
import type { EmitNext, ExchangeOperator } from "../../compiler/operator.js";
import { GROUPING_FACTS } from "../../compiler/operator-facts.js";
import { defineOperator } from "../../compiler/operator-registry.js";
import type { SummaryField } from "../../lib/aggregates.js";
import type { NodeFactory, RddNode } from "../../lineage/node.js";
import { emitCombinedWrite } from "./exchange.js";
import {
  type KeyedParams,
  PARTITIONING_BINDINGS,
  partitioningBindings,
  partitioningCount,
  partitioningFacts,
  partitioningLateBindings,
  preparePartitioning,
} from "./partitioning.js";

interface SummarizeParams extends KeyedParams {
  readonly fields: readonly SummaryField[];
}

const FIELDS = PARTITIONING_BINDINGS;

const codeParams = ({ fields, partitioner }: SummarizeParams) => [codeParamsOf(fields), partitioner];

/** Declares a table of states. The rows that are added to it have selected values or, after a shuffle, states. */
function emitSummaries(e: OperatorEmitter<SummarizeParams>, rows: "values" | "states") {
  const summary = new EmittedSummary(e, e.params.fields, FIELDS);
  const merge = (state: string, later: Variable) => void summary.merge(e.assign(state).name, later.name);
  const ofValues = {
    create(...values: Variable[]) {
      const { name } = e.assign(summary.zero());
      summary.add(name, values);
      return name;
    },
    add: (state: string, ...values: Variable[]) => void summary.add(e.assign(state).name, values),
  };
  const ofStates = { create: ({ name }: Variable) => name, add: merge };
  const pack = (state: string) => summary.pack(state);
  const table = new HashAggregate(e, { ...(rows === "values" ? ofValues : ofStates), merge, pack });
  return {
    table,
    add(row: Expression): void {
      const [key, selected] = e.pair(row);
      table.addValues(key, summary.valuesOf(selected), row);
    },
    emitResults: (next: EmitNext) => table.forEachGroup((key, state) => next(tuple(key, summary.result(state.name)))),
  };
}

const summarizeByKeyOperator = defineOperator<SummarizeParams, ExchangeOperator<SummarizeParams>>({
  kind: "summarizeByKey",
  label: "ShuffledRDD",
  shape: "exchange",
  facts: partitioningFacts,
  mayRunAhead: true,
  bindings: (params) => [...partitioningBindings(params), params.fields],
  codeParams,
  lateBindings: partitioningLateBindings,
  prepare: preparePartitioning,
  partitions: partitioningCount,
  emitWrite(e) {
    const { table, add } = emitSummaries(e, "values");
    return { capabilities: ["hashesWords"], row: add, end: emitCombinedWrite(e, table).end };
  },
  emitRead(e, next) {
    const { table, emitResults } = emitSummaries(e, "states");
    table.addBatches(`t.shuffle.segments(${e.taskInput()})`, "pairs");
    emitResults(next);
  },
});

const summarizeLocallyOperator = defineOperator<SummarizeParams>({
  kind: "summarizeLocally",
  label: "MapPartitionsRDD",
  shape: "partition",
  facts: GROUPING_FACTS,
  bindings: ({ fields }) => [undefined, undefined, fields],
  codeParams,
  emit(e, next) {
    const { add, emitResults } = emitSummaries(e, "values");
    e.iterate(e.input(0), add);
    emitResults(next);
  },
});

/** `[key, summary]` for each key. */
export function summarizeByKey(make: NodeFactory, parent: RddNode, params: SummarizeParams): RddNode {
  const { partitioner } = params;
  const operator = parent.partitioner?.equals(partitioner) === true ? summarizeLocallyOperator : summarizeByKeyOperator;
  return make(operator.kind, [parent], params, { partitioner });
}
