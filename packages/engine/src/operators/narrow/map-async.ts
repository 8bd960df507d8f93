import type { OperatorEmitter } from "../../compiler/emit/operator-emitter.js";
import type { Expression } from "../../compiler/ir/expression.js";
import type { EmitNext, PartitionOperator } from "../../compiler/operator.js";
import { ROW_FACTS } from "../../compiler/operator-facts.js";
import { defineOperator } from "../../compiler/operator-registry.js";
import type { NodeFactory, RddNode } from "../../lineage/node.js";
import type { CallKind, CallSettings } from "../../runtime/calls/caller.js";

export interface CallParams {
  readonly f: (row: never) => unknown;
  readonly settings: CallSettings;
}

/** A rerun may change these settings, for example after a service has refused requests, and keep its results. */
export const CALL_TUNING_FIELDS: readonly (keyof CallSettings)[] = [
  "site",
  "driverRows",
  "concurrency",
  "hasOwnConcurrency",
  "timeoutMs",
  "retry",
  "rateLimit",
  "budget",
  "maxConsecutiveFailures",
];

const operator = defineOperator<CallParams, PartitionOperator<CallParams>>({
  kind: "mapAsync",
  label: "MapPartitionsRDD",
  shape: "partition",
  facts: ({ params: { settings } }) => ({
    ...ROW_FACTS,
    yields: settings.kind === "flatMap" || settings.chunkSize !== undefined ? "sharedObjects" : "inputRows",
    cost: "asyncCalls",
    ignoresIndex: true,
    rowsFrom: settings.kind === "filter" ? "inputs" : "nowhere",
  }),
  async: true,
  countsRows: true,
  bindings: ({ f, settings }) => [f, settings],
  tuningFields: CALL_TUNING_FIELDS,
  codeParams: ({ settings }) => [settings.kind, settings.chunkSize === undefined],
  callsEachRow: ({ settings }) => settings.chunkSize === undefined,
  callOptions: ({ settings }) => ({
    limitsConcurrency: settings.hasOwnConcurrency === true,
    countsFailures: settings.onError !== undefined,
  }),
  emit: (e, next) =>
    emitEach(e, `t.rows.call(${e.runInput()}, ${e.binding(0)}, ${e.binding(1)}, ${e.run()})`, (output) =>
      emitOutput(e, e.params.settings.kind, output, next),
    ),
});

/** Loops over the elements of the arrays that `arrays` yields. */
export function emitEach<P>(e: OperatorEmitter<P>, arrays: string, next: EmitNext): void {
  e.iterate(arrays, (array) => {
    const element = e.fresh("output");
    e.loop(`for (const ${element} of ${e.code(array)})`, () => next(e.assign(element)));
  });
}

/** Passes on the rows that the output of one call stands for. */
export function emitOutput<P>(e: OperatorEmitter<P>, kind: CallKind, output: Expression, next: EmitNext): void {
  if (kind === "flatMap") e.unnest(e.materialize(output), next);
  else next(output);
}

/** Calls an asynchronous function for each row or chunk, and preserves the order of the rows. */
export function mapAsync(make: NodeFactory, parent: RddNode, params: CallParams): RddNode {
  return make(
    operator.kind,
    [parent],
    params,
    params.settings.kind === "filter" ? { partitioner: parent.partitioner } : {},
  );
}
