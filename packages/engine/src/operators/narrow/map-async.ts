import type { PartitionOperator } from "../../compiler/operator.js";
import { defineOperator } from "../../compiler/operator-registry.js";
import type { NodeFactory, RddNode } from "../../lineage/node.js";

interface MapAsyncParams {
  readonly f: (row: never) => unknown;
  /** The maximum number of concurrent calls per partition. */
  readonly concurrency: number;
}

const common = {
  label: "MapPartitionsRDD",
  shape: "partition",
  async: true,
  bindings: ({ f, concurrency }: MapAsyncParams) => [f, concurrency],
} as const;

const mapAsyncOperator = defineOperator<MapAsyncParams, PartitionOperator<MapAsyncParams>>({
  ...common,
  kind: "mapAsync",
  emit: (e, next) =>
    e.iterate(`t.rows.mapAsync(${e.input(0)}, ${e.binding(0)}, ${e.binding(1)}, ($p, $r) => $p)`, next),
});

const flatMapAsyncOperator = defineOperator<MapAsyncParams, PartitionOperator<MapAsyncParams>>({
  ...common,
  kind: "flatMapAsync",
  emit(e, next) {
    // Drain an async generator inside its call, so that the generators of several rows run concurrently.
    const gathered = `async ($r) => { const $a = await ${e.binding(0)}($r); return $a?.[Symbol.asyncIterator] === undefined ? $a : t.rows.gather($a); }`;
    e.iterate(`t.rows.mapAsync(${e.input(0)}, ${gathered}, ${e.binding(1)}, ($p, $r) => $p)`, (row) =>
      e.unnest(e.materialize(row), next),
    );
  },
});

const filterAsyncOperator = defineOperator<MapAsyncParams, PartitionOperator<MapAsyncParams>>({
  ...common,
  kind: "filterAsync",
  emit: (e, next) =>
    e.iterate(`t.rows.mapAsync(${e.input(0)}, ${e.binding(0)}, ${e.binding(1)}, ($p, $r) => [$p, $r])`, (row) => {
      e.w.block(`if (${e.code(row)}[0])`, () => next(e.assign(`${e.code(row)}[1]`)));
    }),
});

/** Maps each row with an async function, preserving order. At most `concurrency` calls run at once. */
export function mapAsync(make: NodeFactory, parent: RddNode, params: MapAsyncParams): RddNode {
  return make(mapAsyncOperator.kind, [parent], params);
}

export function flatMapAsync(make: NodeFactory, parent: RddNode, params: MapAsyncParams): RddNode {
  return make(flatMapAsyncOperator.kind, [parent], params);
}

export function filterAsync(make: NodeFactory, parent: RddNode, params: MapAsyncParams): RddNode {
  return make(filterAsyncOperator.kind, [parent], params, { partitioner: parent.partitioner });
}
