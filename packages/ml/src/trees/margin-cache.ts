import type { RDD } from "volley";
import { aggregate, applyKernel } from "../tasks/kernel.js";
import type { FitRun } from "../tasks/run.js";
import type { BinnedBlock } from "./binning.js";
import { type Boosting, boostingLoss, storeMargins } from "./targets.js";

/** The margins are cached again when there are this many newer trees, which tasks otherwise evaluate in every pass. */
const MAX_PENDING_TREES = 4;
/** Each copy derives from the previous one, but one in this many from the binned rows, which keeps the lineage short. */
const MAX_CHAINED_COPIES = 12;

/** Binned rows with the margins of most of an ensemble's trees. */
export class MarginCache {
  blocks: RDD<BinnedBlock>;
  readonly #run: FitRun;
  readonly #binned: RDD<BinnedBlock>;
  #cachedTrees = 0;
  #copies = 0;

  constructor(run: FitRun, binned: RDD<BinnedBlock>) {
    this.#run = run;
    this.#binned = this.blocks = binned;
  }

  /** Returns the part of the ensemble that `blocks` does not include. */
  pending(ensemble: Boosting): Boosting {
    const { trees, weights } = ensemble;
    return { ...ensemble, trees: trees.slice(this.#cachedTrees), weights: weights.slice(this.#cachedTrees) };
  }

  async update(ensemble: Boosting): Promise<void> {
    if (ensemble.trees.length - this.#cachedTrees < MAX_PENDING_TREES) return;
    const [run, previous] = [this.#run, this.blocks];
    const startsOver = ++this.#copies % MAX_CHAINED_COPIES === 0;
    const [source, added] = startsOver ? [this.#binned, ensemble] : [previous, this.pending(ensemble)];
    this.blocks = run.persist(applyKernel(run.name, source, storeMargins, added));
    this.#cachedTrees = ensemble.trees.length;
    await this.blocks.count(run.action);
    if (previous !== this.#binned) await run.unpersist(previous);
  }

  /** Takes a pass of its own. */
  async meanLoss(ensemble: Boosting): Promise<number> {
    const [total, weight] = await aggregate(this.#run, this.blocks, boostingLoss, this.pending(ensemble));
    return total! / weight!;
  }
}
