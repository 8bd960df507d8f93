/**
 * The lineage of one stage, as it was when the stage was planned. The inputs of a task are resolved when it starts, and again
 * after a failure. It must take the same path each time, even if the program has called `persist` or `checkpoint` since. So each
 * answer here is remembered.
 */

import type { Owner } from "../compiler/ir/pipeline.js";
import { narrowParents } from "../compiler/lineage-traversal.js";
import type { AliasOperator } from "../compiler/operator.js";
import { operatorOf } from "../compiler/operator-registry.js";
import type { PlanMetadata } from "../compiler/plan-metadata.js";
import { consumerToKeptRows } from "../lineage/kept-rows.js";
import type { RddNode } from "../lineage/node.js";
import type { BindingScope } from "./binding-scope.js";
import { type PlannedKeeping, planKeeping } from "./keeping-rules.js";
import type { RowChain } from "./row-chain.js";
import { UnionLeaves } from "./union-leaves.js";

/** Where a task reads a node: in which partition, and with which captured values. */
export interface NodePosition {
  readonly partition: number;
  readonly scope: BindingScope;
}

interface ScopeAnswers {
  readonly id: number;
  readonly blockVersions: Map<RddNode, number | undefined>;
  readonly unionLeaves: Map<RddNode, UnionLeaves>;
  /** By consumer. It is weak because the consumer may be the exchange that the stage writes. */
  readonly keepings: WeakMap<Owner, PlannedKeeping | undefined>;
  /** By their last step. */
  readonly rowChains: Map<RddNode, RowChain | undefined>;
}

export class StageLineage {
  readonly metadata: PlanMetadata;
  /** The scope of the stage's last node. */
  readonly scope: BindingScope;
  readonly #scopeToAnswers = new Map<BindingScope, ScopeAnswers>();
  readonly #async: ReadonlySet<RddNode>;
  readonly #repeated: ReadonlySet<RddNode>;
  #isFrozen = false;

  /** `nodes` has the stage's nodes, parents first. */
  constructor(nodes: readonly RddNode[], scope: BindingScope, metadata: PlanMetadata) {
    this.metadata = withCurrentCheckpoints(metadata, nodes);
    this.scope = scope;
    this.#async = asyncNodes(nodes, metadata);
    this.#repeated = new Set(nodes.filter((node) => scope.isRepeated(node)));
  }

  /** Ends the planning. Rows that are kept later, and chains that were not found until now, do not exist for this stage. */
  freeze(): void {
    this.#isFrozen = true;
  }

  isAsync(node: RddNode): boolean {
    return this.#async.has(node);
  }

  /** Such a node ends a pipeline, so that a task can tell its updates of accumulators from those of its consumers. */
  isRepeated(node: RddNode): boolean {
    return this.#repeated.has(node);
  }

  idOf(scope: BindingScope): number {
    return this.#answersIn(scope).id;
  }

  blockVersion(scope: BindingScope, node: RddNode): number | undefined {
    const { blockVersions } = this.#answersIn(scope);
    if (!blockVersions.has(node)) blockVersions.set(node, scope.blockVersion(node));
    return blockVersions.get(node);
  }

  readsBlocks(scope: BindingScope, node: RddNode): boolean {
    return this.blockVersion(scope, node) !== undefined;
  }

  isStored(scope: BindingScope, node: RddNode): boolean {
    return this.readsBlocks(scope, node) || this.metadata.checkpoint(node) !== undefined;
  }

  /** Whether the node cannot be fused with its consumer: it is stored, repeated, or runs with other captured values. */
  isBoundary(scope: BindingScope, node: RddNode): boolean {
    return this.isRepeated(node) || this.isStored(scope, node) || scope.enter(node) !== scope;
  }

  keepingOf(consumer: Owner, input: RddNode, scope: BindingScope): PlannedKeeping | undefined {
    const { keepings } = this.#answersIn(scope);
    const rows = consumerToKeptRows.get(consumer);
    if (rows !== undefined && !this.#isFrozen && !keepings.has(consumer)) {
      const isStored = (node: RddNode) => this.isStored(scope, node);
      keepings.set(consumer, planKeeping(rows, input, scope, isStored));
    }
    return keepings.get(consumer);
  }

  /** Returns the chain that ends with `last`. While the stage is planned, `find` is called for the first answer. */
  rowChainAt(last: RddNode, scope: BindingScope, find: () => RowChain | undefined): RowChain | undefined {
    const { rowChains } = this.#answersIn(scope);
    if (!this.#isFrozen && !rowChains.has(last)) rowChains.set(last, find());
    return rowChains.get(last);
  }

  /** Returns the node and partition for which a partition of an alias stands, such as one side of a union. */
  resolveAlias(
    operator: AliasOperator<unknown>,
    node: RddNode,
    { partition, scope }: NodePosition,
  ): { node: RddNode; partition: number } {
    if (operator.parent !== undefined) {
      const parent = operator.parent(node, partition, this.metadata);
      return { node: node.inputs[parent.input]!, partition: parent.partition };
    }
    const { unionLeaves } = this.#answersIn(scope);
    const leaves = unionLeaves.get(node) ?? new UnionLeaves(node, this.metadata, (it) => this.isBoundary(scope, it));
    unionLeaves.set(node, leaves);
    return leaves.of(partition);
  }

  #answersIn(scope: BindingScope): ScopeAnswers {
    let answers = this.#scopeToAnswers.get(scope);
    if (answers === undefined) {
      const id = this.#scopeToAnswers.size;
      answers = { id, blockVersions: new Map(), unionLeaves: new Map(), keepings: new WeakMap(), rowChains: new Map() };
      this.#scopeToAnswers.set(scope, answers);
    }
    return answers;
  }
}

function withCurrentCheckpoints(metadata: PlanMetadata, nodes: readonly RddNode[]): PlanMetadata {
  const checkpoints = new Map<RddNode, RddNode>();
  for (const node of nodes) {
    const checkpoint = metadata.checkpoint(node);
    if (checkpoint !== undefined) checkpoints.set(node, checkpoint);
  }
  return {
    numPartitions: (node) => metadata.numPartitions(node),
    prepared: (node) => metadata.prepared(node),
    storageLevel: (node) => metadata.storageLevel(node),
    checkpoint: (node) => checkpoints.get(node),
  };
}

/** Returns the nodes that produce rows asynchronously: async operators and everything downstream of them in the stage. */
function asyncNodes(parentsFirst: readonly RddNode[], metadata: PlanMetadata): ReadonlySet<RddNode> {
  const found = new Set<RddNode>();
  const replaced = (node: RddNode) => metadata.checkpoint(node);
  for (const node of parentsFirst) {
    const operator = operatorOf(node);
    const isAsync = operator.shape === "partition" && operator.async === true;
    if (isAsync || narrowParents(node, replaced).some((parent) => found.has(parent))) found.add(node);
  }
  return found;
}
