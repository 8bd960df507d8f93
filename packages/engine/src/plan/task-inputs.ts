/** Lists the inputs of one task: its splits, shuffle blocks and cached blocks, and the pipelines that feed its last one. */

import type { InputRef } from "../compiler/emit/function-builder.js";
import type { PartitionOperator } from "../compiler/operator.js";
import { operatorOf } from "../compiler/operator-registry.js";
import { assert } from "../lib/assert.js";
import type { RddNode } from "../lineage/node.js";
import { StorageLevel } from "../lineage/storage-level.js";
import type { TaskInput } from "../runtime/task/task-spec.js";
import { type BlockId, blockName } from "../wire/block-id.js";
import type { PlannedKeeping } from "./keeping-rules.js";
import { type Demand, endKey, type PipelinePath } from "./pipeline-path.js";
import type { PlannedTask } from "./planned-job.js";
import type { NodePosition, StageLineage } from "./stage-lineage.js";
import { onlyEndsChain } from "./stage-offers.js";
import type { PlannedPipeline } from "./stage-program.js";
import { readerOf } from "./stealing-rules.js";

export interface StagePipelines {
  readonly lineage: StageLineage;
  pathOf(demand: Demand): PipelinePath;
  loopOf(path: PipelinePath, demand: Demand): PlannedPipeline;
  chainOf(chain: NonNullable<Demand["rowChain"]>, demand: Demand): PlannedPipeline;
}

const ROWS = { kind: "rows" } as const;

/** An input is its index in `#inputs`. A pipeline gets its index when it is first needed, and is resolved later from a queue. */
export class TaskInputs {
  readonly #stage: StagePipelines;
  readonly #lineage: StageLineage;
  readonly #inputs: TaskInput[] = [];
  readonly #cachedBlocks: string[] = [];
  readonly #demandToIndex = new Map<string, number>();
  readonly #queue: { demand: Demand; index: number }[] = [];

  constructor(stage: StagePipelines) {
    this.#stage = stage;
    this.#lineage = stage.lineage;
  }

  /** Call it once. */
  plan(last: Demand): PlannedTask {
    const root = this.#resolve(last);
    // The queue grows while it is read.
    for (const { demand, index } of this.#queue) {
      const { node, partition, end } = demand;
      const { pipeline, inputs } = this.#resolve(demand);
      const isRepeated = this.#lineage.isRepeated(node) && endKey(end) === "rows";
      const name = isRepeated && { repeated: `rdd ${node.id} partition ${partition}` };
      this.#inputs[index] = { kind: "pipeline", pipeline, partition, inputs, ...name };
    }
    const { pipeline, inputs: roots } = root;
    return { pipeline, roots, inputs: this.#inputs, cachedBlocks: this.#cachedBlocks, hosts: [] };
  }

  #resolve(demand: Demand): { pipeline: number; inputs: number[] } {
    const { rowChain, partition, scope } = demand;
    if (rowChain === undefined) {
      const path = this.#stage.pathOf(demand);
      const { index, inputs, pairUses } = this.#stage.loopOf(path, demand);
      return { pipeline: index, inputs: inputs.map((ref) => this.#inputOfLoop(ref, path, demand, pairUses)) };
    }
    const { index } = this.#stage.chainOf(rowChain, demand);
    const { input: node, steps } = rowChain;
    const keeping = this.#lineage.keepingOf(steps[0] ?? demand.node, node, scope);
    const reader = demand.reader && "observes";
    return { pipeline: index, inputs: [this.#pipeline({ node, partition, scope, end: ROWS, reader, keeping })] };
  }

  #inputOfLoop(
    { node, what }: InputRef,
    path: PipelinePath,
    demand: Demand,
    pairUses: PlannedPipeline["pairUses"],
  ): number {
    const position = path.positions.get(node);
    assert(position !== undefined, "every input belongs to a node on the path");
    // The functions of the loop see their input, even if its end only encodes their outputs.
    const reader = path.operators.length > 0 && demand.reader === "serializes" ? "observes" : demand.reader;
    const rows: Demand = { ...position, node, end: ROWS, reader };
    switch (what.kind) {
      case "partition":
        return this.#add({ kind: "partition", partition: position.partition });
      case "cached":
        return this.#cachedPartition(node, position);
      case "own":
        return this.#ownInput(node, position.partition);
      case "input":
        if (path.rowChain !== undefined)
          return this.#pipeline({ ...rows, rowChain: { ...path.rowChain, isLast: onlyEndsChain(path, demand) } });
        if (path.keeping !== undefined) return this.#keptRows(path.keeping, rows);
        if (path.head.kind === "continued" && path.head.node === node) return this.#pipeline(rows);
        return this.#parents(rows, what, pairUses);
    }
  }

  /** Returns the partitions that an operator reads as one of its inputs, such as those that `coalesce` merges. */
  #parents(
    { node, partition, scope, reader }: Demand,
    what: InputRef["what"] & { readonly kind: "input" },
    pairUses: PlannedPipeline["pairUses"],
  ): number {
    const operator = operatorOf(node) as PartitionOperator<unknown>;
    const all = operator.inputs?.(node, partition, this.#lineage.metadata) ?? [[{ input: 0, partition }]];
    const parents = all[what.input];
    assert(parents !== undefined, `input ${what.input} of ${node.kind}`);
    const items = parents.map(({ input, partition }) => {
      const end: Demand["end"] = what.pairs === true ? { kind: "pairs", consumer: node, use: pairUses[input] } : ROWS;
      const parent: Demand = { node: node.inputs[input]!, partition, scope, end, reader: readerOf(node, reader) };
      const path = what.blocks === true ? this.#stage.pathOf(parent) : undefined;
      // An operator that takes blocks reads a cached parent as it is, without a pipeline in between.
      if (path?.head.kind === "cached" && path.operators.length === 0)
        return this.#cachedPartition(path.head.node, path.positions.get(path.head.node) as NodePosition);
      return this.#pipeline({ ...parent, keeping: this.#lineage.keepingOf(node, parent.node, scope) });
    });
    return items.length === 1 ? items[0]! : this.#add({ kind: "list", items });
  }

  #ownInput(node: RddNode, partition: number): number {
    const operator = operatorOf(node);
    if (operator.shape === "exchange") return this.#add({ kind: "shuffle", shuffleId: node.id, partition });
    assert(operator.shape === "source", `${node.kind} has no input of its own`);
    return this.#add(operator.input(node, partition, this.#lineage.metadata));
  }

  #cachedPartition(node: RddNode, { partition, scope }: NodePosition): number {
    const version = this.#lineage.blockVersion(scope, node) ?? 0;
    const block: BlockId = { kind: "rdd", rddId: node.id, partition, ...(version > 0 && { version }) };
    // Use the live level, so that tasks that start after an unpersist cache nothing.
    const level = scope.cacheLevel(node).name;
    const end = { kind: "fill", node } as const;
    const compute = this.#pipeline({ node, partition, scope: scope.enter(node), end, reader: "serializes" });
    return this.#add({ kind: "cached", block, level, compute });
  }

  #keptRows({ rows, isFilling, keepsAll }: PlannedKeeping, demand: Demand): number {
    const { rddId, randomStream, isObserved, state } = rows;
    // An extra job reads costly rows to their end, so they may be stolen even if its sink stops early.
    const readsAll = isFilling || demand.reader !== undefined;
    const reader = isObserved ? "observes" : "serializes";
    return this.#add({
      kind: "cached",
      block: { kind: "rdd", rddId, partition: demand.partition },
      level: StorageLevel.MEMORY_AND_DISK.name,
      compute: this.#pipeline({ ...demand, reader: readsAll ? reader : undefined }),
      kept: { state, randomStream, isObserved, keepsAll },
    });
  }

  #pipeline(demand: Demand): number {
    const { node, partition, scope, end, reader, keeping, rowChain } = demand;
    const place = `${node.id}:${partition}:${this.#lineage.idOf(scope)}`;
    const key = `${place}:${endKey(end)}:${reader}:${keeping?.rows.rddId}:${rowChain?.isLast}`;
    let index = this.#demandToIndex.get(key);
    if (index === undefined) {
      index = this.#add({ kind: "list", items: [] });
      this.#demandToIndex.set(key, index);
      this.#queue.push({ demand, index });
    }
    return index;
  }

  #add(input: TaskInput): number {
    if (input.kind === "cached") this.#cachedBlocks.push(blockName(input.block));
    return this.#inputs.push(input) - 1;
  }
}
