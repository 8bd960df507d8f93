/** Keeps the margins and the derivatives of the rows on the executors, from one job to the next. */

import type { RDD } from "volley";
import { applyKernel, type Consumer } from "../tasks/kernel.js";
import type { FitRun } from "../tasks/run.js";
import { LOSSES } from "./losses.js";
import type { BoostedBlock, BoostedTree, BoostingPlan, InputBlock } from "./plan.js";
import { TreeRows } from "./tree-rows.js";

/** Each copy derives from the previous one, but one in this many from the binned rows, which keeps the lineage short. */
const MAX_CHAINED_COPIES = 32;

export class MarginCache {
  readonly #run: FitRun;
  readonly #input: RDD<InputBlock>;
  readonly #plan: BoostingPlan;
  #current: RDD<BoostedBlock> | undefined;
  #previous: RDD<BoostedBlock> | undefined;
  #treeCount = 0;
  #copyCount = 0;

  constructor(run: FitRun, input: RDD<InputBlock>, plan: BoostingPlan) {
    this.#run = run;
    this.#input = input;
    this.#plan = plan;
  }

  /** Returns the rows after all trees so far. The next job computes and caches them. */
  async after(trees: readonly BoostedTree[]): Promise<RDD<BoostedBlock>> {
    if (this.#current !== undefined && trees.length === this.#treeCount) return this.#current;
    if (this.#previous !== undefined) await this.#run.unpersist(this.#previous as RDD<unknown>);
    const startsOver = this.#copyCount++ % MAX_CHAINED_COPIES === 0;
    const firstTreeId = startsOver ? 0 : this.#treeCount;
    const source = (startsOver ? this.#input : this.#current) as RDD<InputBlock | BoostedBlock>;
    const args = { plan: this.#plan, trees: trees.slice(firstTreeId), firstTreeId };
    this.#previous = this.#current;
    this.#current = this.#run.persist(applyKernel(this.#run.name, source, addTrees, args));
    this.#treeCount = trees.length;
    return this.#current;
  }
}

function addTrees(
  { plan, trees, firstTreeId }: { plan: BoostingPlan; trees: readonly BoostedTree[]; firstTreeId: number },
  emit: (block: BoostedBlock) => void,
): Consumer<InputBlock | BoostedBlock> {
  return {
    add(input) {
      const { rowCount, isValidation } = input;
      const margins = new Float64Array(rowCount * plan.intercepts.length);
      if ("margins" in input) {
        margins.set(input.margins);
      } else {
        for (const [k, intercept] of plan.intercepts.entries())
          margins.fill(intercept, k * rowCount, (k + 1) * rowCount);
      }
      const block = { ...input, margins, derivatives: new Float64Array(isValidation ? 0 : 2 * margins.length) };
      for (const [index, tree] of trees.entries()) new TreeRows([block], plan, firstTreeId + index).addToMargins(tree);
      updateDerivatives(block, plan);
      emit(block);
    },
  };
}

export function updateDerivatives(block: BoostedBlock, { loss }: BoostingPlan): void {
  if (!block.isValidation) LOSSES[loss].differentiate(block, block.margins, block.derivatives);
}
