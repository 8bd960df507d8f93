/** Finds the advice that follows from a lineage or a plan. The stage advisor gives it once the sizes have been measured. */

import { isExchange, parentsFirst } from "@volley/engine/compiler/lineage-traversal.js";
import type { PlanMetadata } from "@volley/engine/compiler/plan-metadata.js";
import type { RddNode } from "@volley/engine/lineage/node.js";
import { StorageLevel } from "@volley/engine/lineage/storage-level.js";
import { groupThenReduceAdvice } from "../advice/code-advice.js";
import { smallJoinSideAdvice } from "../advice/join-advice.js";
import type { StageAdvisor } from "../advice/stage-advisor.js";
import type { JobListener, ObservedJob } from "./job-listeners.js";
import type { Shuffles } from "./repeated-calls.js";

export class LineageAdvice implements JobListener {
  readonly #advisor: StageAdvisor;
  readonly #metadata: PlanMetadata;
  readonly #shuffles: Shuffles;

  constructor(advisor: StageAdvisor, metadata: PlanMetadata, shuffles: Shuffles) {
    this.#advisor = advisor;
    this.#metadata = metadata;
    this.#shuffles = shuffles;
  }

  onCaptured(root: RddNode): void {
    const shuffles = this.#shuffles;
    const isPersisted = (node: RddNode) => this.#metadata.storageLevel(node) !== StorageLevel.NONE;
    const parentsOf = (node: RddNode) => (isExchange(node) && shuffles.isShuffleComplete(node.id) ? [] : node.inputs);
    for (const node of parentsFirst([root], parentsOf)) {
      for (const advice of [groupThenReduceAdvice(node, isPersisted), ...smallJoinSideAdvice(node)]) {
        if (advice !== undefined && !shuffles.isShuffleComplete(advice.shuffleId))
          this.#advisor.adviseAfterShuffle(advice);
      }
    }
  }

  onJobStart({ plan }: ObservedJob): undefined {
    for (const stage of plan.stages) this.#advisor.planned(stage);
  }
}
