/**
 * Aggregates the values of each key into a combiner, like Spark's combineByKeyWithClassTag (reduceByKey,
 * aggregateByKey, groupByKey, distinct). With map-side combining, each map task sends one combiner per key. There is no
 * shuffle if the parent is already partitioned by the partitioner.
 */

import { ESCAPES } from "../../analysis/uses.js";
import { HashAggregate } from "../../compiler/emit/hash-aggregate.js";
import type { OperatorEmitter } from "../../compiler/emit/operator-emitter.js";
import { type Expression, tuple, type Variable } from "../../compiler/ir/expression.js";
import type { ExchangeOperator } from "../../compiler/operator.js";
import { GROUPING_FACTS } from "../../compiler/operator-facts.js";
import { defineOperator } from "../../compiler/operator-registry.js";
import type { NodeFactory, RddNode } from "../../lineage/node.js";
import type { Partitioner } from "../../lineage/partitioner.js";
import { emitCombinedWrite, emitKeyedWrite } from "./exchange.js";
import {
  type KeyedParams,
  PARTITIONING_BINDINGS,
  partitioningBindings,
  partitioningCount,
  partitioningFacts,
  partitioningLateBindings,
  preparePartitioning,
} from "./partitioning.js";

export interface Aggregator {
  /** Creates a combiner from a key's first value. If undefined, the value itself is the combiner. */
  readonly create: ((value: never) => unknown) | undefined;
  /** An alternative to `create`: the first value is merged into a copy of this zero value. */
  readonly zero?: { readonly value: unknown } | undefined;
  /** Whether to check that `mergeCombiners` leaves a combiner unchanged when it merges it into the zero. */
  readonly checksZero?: boolean;
  /** The message of the error if two combiners have to be merged, which `mergeCombiners` cannot do. */
  readonly refusal?: string;
  /** Whether `mergeValue` must get each value of a key in turn, because combiners cannot be merged. It excludes map-side combining. */
  readonly neverMerges?: boolean;
  readonly mergeValue: (combiner: never, value: never) => unknown;
  readonly mergeCombiners: (a: never, b: never) => unknown;
}

export interface CombineParams extends KeyedParams {
  readonly aggregator: Aggregator;
  readonly mapSideCombine: boolean;
}

const CREATE = PARTITIONING_BINDINGS;
const MERGE_VALUE = CREATE + 1;
const MERGE_COMBINERS = CREATE + 2;
const ZERO = CREATE + 3;
const REDUCERS = [MERGE_VALUE, MERGE_COMBINERS];

function aggregatorBindings({ aggregator }: CombineParams): readonly unknown[] {
  return [aggregator.create, aggregator.mergeValue, aggregator.mergeCombiners, aggregator.zero?.value];
}

/** Excludes the zero value itself, which may be large and may be a new object on every call. */
function codeParams({ aggregator, partitioner, mapSideCombine }: CombineParams): unknown {
  const { create, mergeValue, mergeCombiners, zero, checksZero, refusal, neverMerges } = aggregator;
  const checks = [checksZero, refusal, neverMerges];
  return [create, mergeValue, mergeCombiners, zero === undefined, ...checks, partitioner, mapSideCombine];
}

/** Returns the name of a `ReducerCheck` if the combiners are plain values, as in `reduceByKey`. A zero has a check of its own. */
function emitReducerCheck<P extends CombineParams>(e: OperatorEmitter<P>): string | undefined {
  const { create, zero, refusal } = e.params.aggregator;
  return create === undefined && zero === undefined && refusal === undefined ? e.reducerCheck(MERGE_VALUE) : undefined;
}

/** Declares a table of combiners; rows added to it are values or, after map-side combining, combiners. */
function emitCombiners<P extends CombineParams>(
  e: OperatorEmitter<P>,
  rows: "values" | "combiners",
  reducerCheck: string | undefined,
): HashAggregate<P> {
  const { create, zero } = e.params.aggregator;
  const newZero = rows === "values" && zero !== undefined ? e.let("newZero") : undefined;
  if (newZero !== undefined) e.w.line(`${newZero} = t.tables.copier(${e.binding(ZERO)});`);
  const check = emitMergeCheck(e);
  const mergeWith = (binding: number) => (state: string, value: Variable) => {
    if (binding === MERGE_COMBINERS && check !== undefined) e.w.line(`${check}(${value.name});`);
    return e.apply(binding, [e.assign(state), value], value).name;
  };
  // The two sides of a shuffle may know different things about the function, so the reader always looks for marks.
  const mayBeMarked = rows === "combiners" && create === undefined && zero === undefined;
  const reader = mayBeMarked ? e.let("check") : undefined;
  if (reader !== undefined) e.w.line(`${reader} = t.tables.reducerCheck(${e.binding(MERGE_VALUE)});`);
  const unmarked = (value: Variable, earlier = "undefined") =>
    reader === undefined
      ? value
      : e.assign(`typeof ${value.name} === "object" ? ${reader}.unmarked(${value.name}, ${earlier}) : ${value.name}`);
  const table: HashAggregate<P> = new HashAggregate(e, {
    create(value) {
      if (newZero !== undefined) return mergeWith(MERGE_VALUE)(`${newZero}()`, value);
      // A combiner that has skipped the map side's table is still the value of a row.
      if (rows === "combiners") return e.withOwnMembers(unmarked(value), REDUCERS).name;
      const own = e.adopt(value, REDUCERS);
      return (create === undefined ? own : e.withOwnMembers(e.apply(CREATE, [own]), REDUCERS)).name;
    },
    add(state, value) {
      if (rows === "combiners") return mergeWith(MERGE_COMBINERS)(state, unmarked(value, `[${state}]`));
      if (reducerCheck !== undefined)
        e.w.line(`if (${reducerCheck}.isSampling) ${reducerCheck}.add(${table.currentKey}, ${state}, ${value.name});`);
      return mergeWith(MERGE_VALUE)(state, value);
    },
    merge(state, value) {
      if (reducerCheck !== undefined) e.w.line(`${reducerCheck}.beforeOwnMerge(${table.currentKey});`);
      return mergeWith(MERGE_COMBINERS)(state, value);
    },
    mayBeNumbers: true,
  });
  return table;
}

/**
 * Reduces the values of each key as a loop does. The state of a key is a list: its total, and then the values that are still to be
 * added. Values wait in it only once the table has spilled, because the total of their key may then be on disk.
 */
function emitLoop<P extends CombineParams>(
  e: OperatorEmitter<P>,
  batches: string,
  next: (row: Expression) => void,
): void {
  const addTo = (list: string, value: Variable) =>
    e.w.line(`${list}[0] = ${e.apply(MERGE_VALUE, [e.assign(`${list}[0]`), value], value).name};`);
  const addAll = (list: string, values: string) => {
    const value = e.fresh("value");
    e.w.block(`for (const ${value} of ${values})`, () => addTo(list, e.assign(value)));
  };
  const table: HashAggregate<P> = new HashAggregate(e, {
    create: (value) => `[${e.adopt(value, REDUCERS).name}]`,
    add: (list, value) =>
      void e.w.branch(
        table.hasSpilled,
        () => e.w.line(`${list}.push(${value.name});`),
        () => addTo(list, value),
      ),
    merge: (list, later) => void addAll(list, `${list}.splice(1).concat(${later.name})`),
  });
  table.addBatches(batches, "pairs");
  table.forEachGroup((key, { name: list }) => {
    e.w.block(`if (${list}.length > 1)`, () => addAll(list, `${list}.splice(1)`));
    next(tuple(key, e.assign(`${list}[0]`)));
  });
}

/** Returns the function to call with a combiner before it is merged into another. A key that needs no merge is right. */
function emitMergeCheck<P extends CombineParams>(e: OperatorEmitter<P>): string | undefined {
  const { refusal, checksZero } = e.params.aggregator;
  if (refusal !== undefined) return `t.tables.mergeRefusal(${JSON.stringify(refusal)})`;
  // The check calls the user's function, so it runs only if nothing can notice that.
  if (checksZero !== true || !e.affectsOnlyArguments(MERGE_COMBINERS)) return undefined;
  const check = e.let("checkZero");
  e.w.line(`${check} = t.tables.zeroCheck(${e.binding(ZERO)}, ${e.binding(MERGE_COMBINERS)});`);
  return check;
}

const combineByKeyOperator = defineOperator<CombineParams, ExchangeOperator<CombineParams>>({
  kind: "combineByKey",
  label: "ShuffledRDD",
  shape: "exchange",
  facts: partitioningFacts,
  mayRunAhead: true,
  bindings: (params) => [...partitioningBindings(params), ...aggregatorBindings(params)],
  codeParams,
  lateBindings: partitioningLateBindings,
  prepare: preparePartitioning,
  partitions: partitioningCount,
  emitWrite(e) {
    if (!e.params.mapSideCombine) return emitKeyedWrite(e);
    const reducerCheck = emitReducerCheck(e);
    const table = emitCombiners(e, "values", reducerCheck);
    const { bypass, end } = emitCombinedWrite(e, table, reducerCheck);
    const { create, zero } = e.params.aggregator;
    // A zero or a first combiner must be applied once per key and map task, so only plain values may skip the table.
    const mayBypass = create === undefined && zero === undefined;
    return {
      capabilities: ["hashesWords", "releasesArrays"],
      releasesArrays: (pool) => table.releaseArrays(pool),
      use: create === undefined ? e.useByReducer(MERGE_VALUE) : ESCAPES,
      lower: (ir, row) => tuple(...ir.unpair(row)),
      row(row) {
        const [key, value] = e.pair(row);
        if (mayBypass) table.addOrBypass(key, value, bypass);
        else table.add(key, value);
      },
      end,
    };
  },
  emitRead(e, next) {
    if (e.params.aggregator.neverMerges) return emitLoop(e, `t.shuffle.segments(${e.taskInput()})`, next);
    const table = emitCombiners(e, e.params.mapSideCombine ? "combiners" : "values", undefined);
    table.addBatches(`t.shuffle.segments(${e.taskInput()})`, "pairs");
    table.forEachGroup((key, combiner) => next(tuple(key, combiner)));
  },
});

const combineLocallyOperator = defineOperator<CombineParams>({
  kind: "combineLocally",
  label: "MapPartitionsRDD",
  shape: "partition",
  facts: GROUPING_FACTS,
  bindings: (params) => [undefined, undefined, ...aggregatorBindings(params)],
  codeParams,
  emit(e, next) {
    if (e.params.aggregator.neverMerges) return emitLoop(e, e.pairInput(0), next);
    const table = emitCombiners(e, "values", emitReducerCheck(e));
    table.addBatches(e.pairInput(0), "pairs");
    table.forEachGroup((key, combiner) => next(tuple(key, combiner)));
  },
});

/** `[key, combiner]` for each key. */
export function combineByKey(
  make: NodeFactory,
  parent: RddNode,
  aggregator: Aggregator,
  partitioner: Partitioner,
  mapSideCombine = true,
): RddNode {
  const local = parent.partitioner?.equals(partitioner) === true;
  const operator = local ? combineLocallyOperator : combineByKeyOperator;
  return make(operator.kind, [parent], { aggregator, partitioner, mapSideCombine }, { partitioner });
}
