/**
 * Values of one key into one combiner: reduceByKey, aggregateByKey, groupByKey, distinct (Spark's combineByKeyWithClassTag). With map-side
 * combining each map task sends one combiner a key. Where the parent is already placed by the partitioner nothing is shuffled.
 */

import { emitSegmentRecord } from "../codegen/emit-record.js";
import { standInRow } from "../codegen/narrow-row.js";
import type { OperatorEmitter } from "../codegen/operator-emitter.js";
import { keptText, objectsIn, type RowRef, tupleRef, valueRef, wholeText } from "../codegen/row-ref.js";
import type { NodeFactory, RddNode } from "../rdd/node.js";
import type { Partitioner } from "../rdd/partitioner.js";
import { defineOperator } from "./define-operator.js";
import { emitKeyedWrite } from "./exchange.js";
import { KeyTable, type PickCode } from "./key-table.js";
import type { EmitNext, ExchangeOperator } from "./operator.js";
import {
  emitHashPartitions,
  emitNumPartitions,
  emitPartition,
  type KeyedParams,
  PARTITIONING_BINDINGS,
  partitioningBindings,
  partitioningCount,
  partitioningLateBindings,
  preparePartitioning,
} from "./partitioning.js";

export interface Aggregator {
  /** The combiner of a key's first value; undefined: the value itself. */
  readonly create: ((value: never) => unknown) | undefined;
  /** Instead of `create`: the first value is merged into a copy of this. */
  readonly zero?: { readonly value: unknown } | undefined;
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

/** More numbers a key are better read from an object of their own. */
const SHOWN_FIELDS_MAX = 4;

function aggregatorBindings({ aggregator }: CombineParams): readonly unknown[] {
  return [aggregator.create, aggregator.mergeValue, aggregator.mergeCombiners, aggregator.zero?.value];
}

/** All but the zero itself, which may be large, and new each time. */
function textParams({ aggregator, partitioner, mapSideCombine }: CombineParams): unknown {
  const { create, mergeValue, mergeCombiners, zero } = aggregator;
  return [create, mergeValue, mergeCombiners, zero === undefined, partitioner, mapSideCombine];
}

/** Declares a table of combiners; rows added to it are values or, after map-side combining, combiners. */
function emitCombiners<P extends CombineParams>(e: OperatorEmitter<P>, how: "values" | "combiners"): KeyTable<P> {
  const { create, zero } = e.params.aggregator;
  const zeros = how === "values" && zero !== undefined ? e.let("zeros") : undefined;
  if (zeros !== undefined) e.w.line(`${zeros} = t.copier(${e.binding(ZERO)});`);
  const first = (value: RowRef): string => {
    if (zeros !== undefined) return wholeText(e.apply(MERGE_VALUE, [e.assign(`${zeros}()`), value], value));
    return keptText(how === "values" && create !== undefined ? e.apply(CREATE, [value], value) : value);
  };
  const mergeValue = how === "values" ? MERGE_VALUE : MERGE_COMBINERS;
  const asksOwn = e.foldsInPlace(mergeValue) || e.foldsInPlace(MERGE_COMBINERS);
  const merge = (binding: number) => (entry: string, value: RowRef, own: string) => {
    if (!asksOwn) return wholeText(e.apply(binding, [e.assign(entry), value], value));
    e.fold(binding, wholeText(e.assign(entry)), value, own, entry);
    return undefined;
  };
  const pick = how === "values" && create === undefined && zero === undefined ? pickCode(e) : undefined;
  const fold = pick === undefined ? e.functions.recordFold(mergeValue) : undefined;
  return new KeyTable(e, {
    create: first,
    add: merge(mergeValue),
    merge: merge(MERGE_COMBINERS),
    asksOwn,
    mayBeNumbers: !asksOwn && fold === undefined,
    records: fold && { fold, add: (old, value) => e.apply(mergeValue, [old, value], value) },
    pick,
  });
}

/** For `reduceByKey((a, b) => (a.price > b.price ? a : b))`. */
function pickCode<P>(e: OperatorEmitter<P>): PickCode | undefined {
  const reads = e.functions.pickReads(MERGE_VALUE);
  if (reads === undefined) return undefined;
  const fields = [...new Set(reads.map(([key]) => key))];
  // In a literal `__proto__` would be the prototype.
  const areFields = reads.every(
    ([key, ...inside]) => typeof key === "string" && key !== "__proto__" && inside.length === 0,
  );
  return {
    fields: areFields && fields.length > 0 && fields.length <= SHOWN_FIELDS_MAX ? (fields as string[]) : undefined,
    shown: (value) => wholeText(standInRow(reads, value)),
    takes: (entry, value) => e.functions.picks(MERGE_VALUE, entry, value),
  };
}

function emitEachCombiner<P>(e: OperatorEmitter<P>, table: KeyTable<P>, next: EmitNext): void {
  table.each((key, combiner) => {
    e.w.line(`if (typeof ${wholeText(combiner)} === "object") t.noPromise(${wholeText(combiner)});`);
    next(tupleRef(key, combiner));
  });
}

const combineByKeyOperator = defineOperator<CombineParams, ExchangeOperator<CombineParams>>({
  kind: "combineByKey",
  label: "ShuffledRDD",
  shape: "exchange",
  mayRunAhead: true,
  bindings: (params) => [...partitioningBindings(params), ...aggregatorBindings(params)],
  textParams,
  lateBindings: partitioningLateBindings,
  prepare: preparePartitioning,
  partitions: partitioningCount,
  emitWrite(e) {
    if (!e.params.mapSideCombine) return emitKeyedWrite(e);
    const table = emitCombiners(e, "values");
    const writer = e.let("writer");
    e.w.line(`${writer} = t.segmentWriter(${emitNumPartitions(e)}, true);`);
    const push = (key: RowRef, combiner: RowRef, held = key): void => {
      const k = wholeText(key);
      const isUnbuilt = combiner.kind === "tuple" || combiner.kind === "object";
      if (isUnbuilt && !objectsIn(combiner).some(({ use }) => use.gives))
        return emitSegmentRecord(e, tupleRef(valueRef(k), combiner), writer, emitPartition(e, k, held), keptText);
      const c = keptText(combiner);
      e.w.line(`${writer}.pushPair(${emitPartition(e, k, held)}, ${k}, ${c});`);
    };
    const numPartitions = emitHashPartitions(e);
    const each = (key: RowRef, combiner: RowRef): void => {
      e.w.line(`if (typeof ${wholeText(combiner)} === "object") t.noPromise(${wholeText(combiner)});`);
      push(key, combiner);
    };
    const writeTable = (keys: string, entries: string): void => {
      if (numPartitions === undefined) return table.eachEntry(each);
      e.w.line(`t.writeTable(${writer}, ${keys}, ${entries}, ${numPartitions});`);
    };
    const { create, zero } = e.params.aggregator;
    // What a zero or a first combiner adds, it adds once a key and map task: only values that are combiners may pass.
    const mayPass = create === undefined && zero === undefined;
    return {
      row(row) {
        const [key, given] = e.pair(row);
        const value = e.functions.toFold(MERGE_VALUE, given);
        if (mayPass) table.addOrPass(key, value, { row: push, table: writeTable });
        else table.add(key, value);
      },
      end() {
        table.eachTable(writeTable);
        return `${writer}.finish()`;
      },
    };
  },
  emitRead(e, next) {
    const table = emitCombiners(e, e.params.mapSideCombine ? "combiners" : "values");
    table.addPairBatches(`t.segments(${e.input()})`);
    emitEachCombiner(e, table, next);
  },
});

const combineLocallyOperator = defineOperator<CombineParams>({
  kind: "combineLocally",
  label: "MapPartitionsRDD",
  shape: "cut",
  bindings: (params) => [undefined, undefined, ...aggregatorBindings(params)],
  textParams,
  emit(e, next) {
    const table = emitCombiners(e, "values");
    table.addPairBatches(e.pairPort(0));
    emitEachCombiner(e, table, next);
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
