/**
 * Finds a pipeline by walking upstream from its last node. The path is usually the same for all partitions, but a union maps
 * different partitions to different parents, so generated code is cached by the path's key.
 *
 * When changing this file, do not recurse over nodes, and keep the cost of a walk linear in the pipeline's length.
 */

import type { Owner } from "../compiler/ir/pipeline.js";
import { operatorOf } from "../compiler/operator-registry.js";
import type { PipelineEnd, PipelineHead } from "../compiler/pipeline-request.js";
import type { RddNode } from "../lineage/node.js";
import type { BindingScope } from "./binding-scope.js";
import type { PlannedKeeping } from "./keeping-rules.js";
import type { RowChain } from "./row-chain.js";
import type { NodePosition, StageLineage } from "./stage-lineage.js";
import type { Reader } from "./stealing-rules.js";

/**
 * The maximum number of operators per generated function. V8 does not optimize functions with more than 60 KB of
 * bytecode, and it inlines less into longer functions.
 */
const PIPELINE_OPERATORS_MAX = 48;

/** What a task needs: the rows of one partition of a node, and where they go. */
export interface Demand extends NodePosition {
  readonly node: RddNode;
  /** "root" is the stage's own output. "fill" computes a block for the node's cache, so it skips the cache lookup. */
  readonly end: "root" | (PipelineEnd & { readonly kind: "rows" | "fill" | "pairs" });
  /** How the rows are read, as far as work stealing is concerned. */
  readonly reader: Reader;
  /** Set if the rows of the node are kept for their consumer. */
  readonly keeping?: PlannedKeeping | undefined;
  /** Set if a chain makes the rows. It is the stage's last if its outputs go straight to the stage's end. */
  readonly rowChain?: (RowChain & { readonly isLast: boolean }) | undefined;
}

export interface PipelinePath {
  readonly head: PipelineHead;
  /** The row operators after the head, first to last. */
  readonly operators: readonly RddNode[];
  readonly key: string;
  /** The node whose checkpoint the head reads. */
  readonly checkpointed: RddNode | undefined;
  /** Set if the head reads kept rows. */
  readonly keeping: PlannedKeeping | undefined;
  /** Set if the head reads the rows of a chain. */
  readonly rowChain: RowChain | undefined;
  /** Has each node of the path. A cached head has the scope of its consumer. */
  readonly positions: ReadonlyMap<Owner, NodePosition>;
}

/** Returns the chain that ends with `last`. `feedsEnd` says whether its outputs would go straight to the stage's end. */
export type ChainFinder = (last: RddNode, scope: BindingScope, feedsEnd: boolean) => RowChain | undefined;

export function pipelinePath(demand: Demand, lineage: StageLineage, findChain: ChainFinder): PipelinePath {
  const walk = new PathWalk(demand, lineage, findChain);
  let head: PipelineHead["kind"] | undefined;
  while (head === undefined) head = walk.step();
  return walk.finish(head);
}

export function endKey(end: Demand["end"]): string {
  if (end === "root") return end;
  if (end.kind === "pairs") return `pairs for ${end.consumer.id} ${JSON.stringify(end.use)}`;
  return end.kind;
}

class PathWalk {
  readonly #demand: Demand;
  readonly #lineage: StageLineage;
  readonly #findChain: ChainFinder;
  /** Last to first. */
  readonly #operators: RddNode[] = [];
  readonly #positions = new Map<Owner, NodePosition>();
  #node: RddNode;
  #partition: number;
  #scope: BindingScope;
  #key: string;
  #keeping: PlannedKeeping | undefined;
  #checkpointed: RddNode | undefined;
  #rowChain: RowChain | undefined;
  #hasPassedAlias = false;
  /** A chain can end only where a run does: at the pipeline's end, or before an operator that keeps state from row to row. */
  #mayEndChain = true;

  constructor(demand: Demand, lineage: StageLineage, findChain: ChainFinder) {
    this.#demand = demand;
    this.#lineage = lineage;
    this.#findChain = findChain;
    this.#node = demand.node;
    this.#partition = demand.partition;
    this.#scope = demand.scope;
    this.#keeping = demand.keeping;
    this.#key = `${endKey(demand.end)} ${demand.reader}|${demand.node.id} in ${lineage.idOf(demand.scope)}`;
  }

  /** Moves one node upstream, or returns the kind of head that the current node is. */
  step(): PipelineHead["kind"] | undefined {
    const lineage = this.#lineage;
    const node = this.#node;
    const end = node === this.#demand.node ? endKey(this.#demand.end) : undefined;
    if (this.#keeping !== undefined) return "continued";
    if (end !== "fill" && lineage.readsBlocks(this.#scope, node)) return "cached";
    const checkpoint = lineage.metadata.checkpoint(node);
    if (checkpoint !== undefined) return this.#passCheckpoint(checkpoint);
    if (end !== "fill" && end !== "rows" && lineage.isRepeated(node)) return "continued";
    const inner = this.#scope.enter(node);
    if (inner !== this.#scope) this.#key += `|${node.id} in ${lineage.idOf(inner)}`;
    this.#scope = inner;
    const feedsEnd = this.#demand.end === "root" && this.#operators.length === 0;
    if (this.#mayEndChain) this.#rowChain = this.#findChain(node, inner, feedsEnd);
    return this.#rowChain === undefined ? this.#passOperator() : "continued";
  }

  finish(kind: PipelineHead["kind"]): PipelinePath {
    const node = this.#node;
    return {
      head: { kind, node },
      operators: this.#operators.reverse(),
      key: `${this.#key}|${kind}|${node.id}|${this.#keeping?.rows.rddId}`,
      keeping: this.#keeping,
      rowChain: this.#rowChain,
      positions: this.#positions.set(node, this.#position),
      checkpointed: this.#checkpointed,
    };
  }

  get #position(): NodePosition {
    return { partition: this.#partition, scope: this.#scope };
  }

  #passCheckpoint(checkpoint: RddNode): undefined {
    this.#checkpointed = this.#node;
    this.#node = checkpoint;
    this.#scope = this.#lineage.scope;
    this.#key += "|c";
  }

  #passOperator(): PipelineHead["kind"] | undefined {
    const node = this.#node;
    const operator = operatorOf(node);
    this.#mayEndChain = operator.shape !== "row" || "emit" in operator;
    if (operator.shape === "alias") {
      const parent = this.#lineage.resolveAlias(operator, node, this.#position);
      this.#node = parent.node;
      this.#partition = parent.partition;
      this.#hasPassedAlias = true;
      return undefined;
    }
    if (operator.shape !== "row") return "operator";
    if (this.#operators.length >= PIPELINE_OPERATORS_MAX) return "continued";
    this.#operators.push(node);
    this.#positions.set(node, this.#position);
    // Upstream of an alias, the last node alone no longer identifies the path.
    if (this.#hasPassedAlias) this.#key += `|${node.id}`;
    this.#node = node.inputs[0]!;
    this.#keeping = this.#lineage.keepingOf(node, this.#node, this.#scope);
    return undefined;
  }
}
