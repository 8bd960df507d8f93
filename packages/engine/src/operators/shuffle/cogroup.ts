/**
 * Operators that match the rows of several RDDs by key: cogroup, the four joins and subtractByKey. Inputs that are not
 * already partitioned by the operator's partitioner are shuffled.
 */

import { HashAggregate } from "../../compiler/emit/hash-aggregate.js";
import type { OperatorEmitter } from "../../compiler/emit/operator-emitter.js";
import { tuple, type Variable } from "../../compiler/ir/expression.js";
import type { EmitNext, PartitionOperator } from "../../compiler/operator.js";
import { GROUPING_FACTS, KEY_OF_INPUT, ROW_FACTS, type RowLayout } from "../../compiler/operator-facts.js";
import { defineOperator } from "../../compiler/operator-registry.js";
import type { NodeFactory, RddNode } from "../../lineage/node.js";
import { HashPartitioner, type Partitioner } from "../../lineage/partitioner.js";
import { KEYS_ONLY, useOfCogrouped, useOfJoined, useOfPairs } from "./input-uses.js";
import { partitionBy } from "./partition-by.js";

export interface CogroupParams {
  readonly partitioner: Partitioner;
}

/** Reads every input into a hash aggregate, then visits each key with one array of values per parent, or undefined. */
function emitGroups<P>(e: OperatorEmitter<P>, visit: (key: Variable, sides: readonly string[]) => void): void {
  const sides = [...e.node.inputs.keys()];
  let current = 0;
  const table = new HashAggregate(e, {
    create: ({ name }) => `[${sides.map((side) => (side === current ? `[${name}]` : "undefined")).join(", ")}]`,
    add: (state, { name }) => void e.w.line(`(${state}[${current}] ??= []).push(${name});`),
    merge: (state, { name }) => void e.w.line(`t.tables.appendSides(${state}, ${name});`),
  });
  const site = e.site();
  for (current of sides)
    table.addBatches(e.pairInput(current), "pairs", (batch) =>
      e.w.line(`t.tables.sampleKeys(${site}, ${current}, ${batch});`),
    );
  table.forEachGroup((key, state) =>
    visit(
      e.materialize(key),
      sides.map((side) => `${state.name}[${side}]`),
    ),
  );
}

const inputs: NonNullable<PartitionOperator<CogroupParams>["inputs"]> = (node, partition) =>
  node.inputs.map((_, input) => [{ input, partition }]);
const partitions = (node: RddNode<CogroupParams>): number => node.params.partitioner.numPartitions;

const cogroupOperator = defineOperator<CogroupParams>({
  kind: "cogroup",
  label: "CoGroupedRDD",
  shape: "partition",
  facts: (node) => ({
    ...GROUPING_FACTS,
    layout: [KEY_OF_INPUT, node.inputs.map((_, input) => ({ each: { input, part: 1 } }))],
  }),
  partitions,
  inputs,
  useOfInput: useOfCogrouped,
  emit: (e, next) =>
    emitGroups(e, (key, sides) => next(tuple(key, e.assign(`[${sides.map((side) => `${side} ?? []`).join(", ")}]`)))),
});

interface JoinSides {
  /** Whether to keep keys that have no match on the other side. */
  readonly keepLeft: boolean;
  readonly keepRight: boolean;
  /** For each input, whether the join shuffles it. Its values are then decoded one by one, and so share no objects. */
  readonly isShuffled?: readonly boolean[];
}

type JoinParams = CogroupParams & JoinSides;

const JOINED_ROW: RowLayout = [
  KEY_OF_INPUT,
  [
    { input: 0, part: 1 },
    { input: 1, part: 1 },
  ],
];

const joinOperator = defineOperator<JoinParams>({
  kind: "join",
  label: "CoGroupedRDD",
  shape: "partition",
  facts: { ...ROW_FACTS, layout: JOINED_ROW },
  repeats: "row",
  tuningFields: ["isShuffled"],
  partitions,
  inputs,
  useOfInput: useOfJoined,
  emit: emitHashJoin,
});

/** Every task reads the whole right side, which has one partition, and probes it with one partition of the left. */
const broadcastJoinOperator = defineOperator<JoinSides>({
  kind: "broadcastJoin",
  label: "BroadcastJoinRDD",
  shape: "partition",
  facts: { ...ROW_FACTS, partitionCount: "ofFirstInput", partitionsFrom: "mixed", layout: JOINED_ROW },
  repeats: "row",
  inputs: (_, partition) => [[{ input: 0, partition }], [{ input: 1, partition: 0 }]],
  useOfInput: useOfJoined,
  emit: emitHashJoin,
});

/**
 * Builds a hash table from one input and probes it with the pairs of the other. `visit` gets each probing pair, the
 * table, and the pair's index in its batch.
 */
function emitProbe<P>(
  e: OperatorEmitter<P>,
  { buildInput, hasValues, isOuter }: { buildInput: 0 | 1; hasValues: boolean; isOuter?: boolean },
  visit: (key: Variable, value: Variable, table: string, index: string) => void,
): void {
  const table = e.let("table");
  const batch = e.fresh("batch");
  e.w.line(`${table} = t.tables.joinTable(${e.site()}, ${hasValues}${isOuter === true ? ", true" : ""});`);
  e.w.block(e.forOf(batch, e.pairInput(buildInput)), () => {
    e.mark();
    e.w.line(`${table}.add(${batch});`);
  });
  e.mark();
  e.w.block(e.forOf(batch, `${table}.${e.isAsync ? "probeAsync" : "probe"}(${e.pairInput(1 - buildInput)})`), () => {
    e.announceBatch(`${batch}.rowCount`);
    e.forEachPair(batch, (key, value, index) => visit(key, value, table, index));
    e.mark();
  });
}

/**
 * The side that may be missing is the build side. Rows come in the order of the probe side. A full outer join builds on
 * the right, and its table adds a probing row without a value for each unmatched key.
 */
function emitHashJoin<P extends JoinSides>(e: OperatorEmitter<P>, next: EmitNext): void {
  const { keepLeft, keepRight, isShuffled } = e.params;
  const buildsLeft = keepRight && !keepLeft;
  emitProbe(
    e,
    { buildInput: buildsLeft ? 0 : 1, hasValues: true, isOuter: keepLeft && keepRight },
    (key, value, table, index) => {
      const at = e.assign(`${table}.from[${index}]`).name;
      const until = e.assign(`${table}.until[${index}]`).name;
      if (isShuffled?.[buildsLeft ? 1 : 0] === true) e.skipCopyIf(`${table}.joinsOnce(${index})`, value);
      const pairWith = (code: string) => {
        const other = e.assign(code);
        next(tuple(key, buildsLeft ? tuple(other, value) : tuple(value, other)));
      };
      if (!keepLeft && !keepRight)
        return e.loop(`for (; ${at} < ${until}; ${at}++)`, () => pairWith(`${table}.values[${at}]`));
      // An outer join emits one row even if the key has no match.
      e.loop(
        "do",
        () => pairWith(`${at} === ${until} ? undefined : ${table}.values[${at}]`),
        `} while (++${at} < ${until});`,
      );
    },
  );
}

const subtractByKeyOperator = defineOperator<CogroupParams>({
  kind: "subtractByKey",
  label: "SubtractedRDD",
  shape: "partition",
  facts: { ...ROW_FACTS, rowsFrom: "firstInput" },
  partitions,
  inputs,
  useOfInput: (use, input) => (input === 0 ? useOfPairs(use) : KEYS_ONLY),
  emit: (e, next) =>
    emitProbe(e, { buildInput: 1, hasValues: false }, (key, value, table, index) =>
      e.w.block(`if (${table}.from[${index}] === ${table}.until[${index}])`, () => next(tuple(key, value))),
    ),
});

const commonKeysOperator = defineOperator<CogroupParams>({
  kind: "commonKeys",
  label: "CoGroupedRDD",
  shape: "partition",
  facts: { ...ROW_FACTS, rowsFrom: "inputKeys" },
  partitions,
  inputs,
  emit: (e, next) =>
    emitProbe(e, { buildInput: 1, hasValues: false }, (key, _, table, index) =>
      e.w.block(`if (${table}.takeKey(${index}))`, () => next(key)),
    ),
});

/** Shuffles each parent that is not already partitioned by `partitioner`. `keysOnly` drops the unused values. */
function copartition(
  make: NodeFactory,
  parents: readonly RddNode[],
  partitioner: Partitioner,
  keysOnly = false,
): readonly RddNode[] {
  return parents.map((parent) =>
    parent.partitioner?.equals(partitioner) === true
      ? parent
      : partitionBy(make, parent, partitioner, { separateKeys: true, keysOnly }),
  );
}

/** `[key, [values of the first, values of the second, ...]]`. */
export function cogroup(make: NodeFactory, parents: readonly RddNode[], partitioner: Partitioner): RddNode {
  return make(cogroupOperator.kind, copartition(make, parents, partitioner), { partitioner }, { partitioner });
}

/** Produces `[key, [v, w]]` for each pair of rows with the same key. */
export function join(
  make: NodeFactory,
  left: RddNode,
  right: RddNode,
  partitioner: Partitioner,
  keep: { left: boolean; right: boolean },
): RddNode {
  const sides = copartition(make, [left, right], partitioner);
  const isShuffled = [sides[0] !== left, sides[1] !== right];
  const params: JoinParams = { partitioner, keepLeft: keep.left, keepRight: keep.right, isShuffled };
  return make(joinOperator.kind, sides, params, { partitioner });
}

/** Like `join`, but the left side keeps its partitions and its partitioner, and is not shuffled. */
export function broadcastJoin(make: NodeFactory, left: RddNode, small: RddNode, keepLeft: boolean): RddNode {
  const gathered = partitionBy(make, small, new HashPartitioner(1), { separateKeys: true });
  const params: JoinSides = { keepLeft, keepRight: false };
  return make(broadcastJoinOperator.kind, [left, gathered], params, { partitioner: left.partitioner });
}

/** Keeps the left rows whose key does not appear on the right. */
export function subtractByKey(make: NodeFactory, left: RddNode, right: RddNode, partitioner: Partitioner): RddNode {
  const sides = [...copartition(make, [left], partitioner), ...copartition(make, [right], partitioner, true)];
  return make(subtractByKeyOperator.kind, sides, { partitioner }, { partitioner });
}

/** Produces the distinct keys that appear on both sides. */
export function commonKeys(make: NodeFactory, left: RddNode, right: RddNode, partitioner: Partitioner): RddNode {
  return make(commonKeysOperator.kind, copartition(make, [left, right], partitioner), { partitioner });
}
