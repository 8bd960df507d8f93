/** Drops the references from a checkpointed RDD to its ancestors, so that they and their shuffles can be garbage-collected. */

import { inheritedFactsOf } from "@volley/engine/compiler/inherited-facts.js";
import { schemasOfReaders, setSchemasOfReaders } from "@volley/engine/compiler/reader-schemas.js";
import { assert } from "@volley/engine/lib/assert.js";
import { listingsOf, setListings } from "@volley/engine/lineage/input-listings.js";
import type { RddNode } from "@volley/engine/lineage/node.js";
import type { PlannedStage } from "@volley/engine/plan/planned-job.js";
import type { RddSettings } from "@volley/engine/rdd/rdd-context.js";
import type { StoredResult } from "./stored-result.js";

const notReplannable = new WeakSet<PlannedStage>();

/**
 * A stage that was planned before the checkpoint still walks the old lineage whenever it places a task. This has the stages
 * of `shuffles` planned again. Returns false if a stage still needs the old lineage, so that the cut must wait.
 */
export function moveStagesOffLineage(
  node: RddNode,
  settings: RddSettings,
  running: readonly PlannedStage[],
  shuffles: readonly StoredResult<unknown>[],
): boolean {
  const checkpoint = checkpointOf(settings);
  const usesOldLineage = ({ rddIds }: PlannedStage) => rddIds.includes(node.id) && !rddIds.includes(checkpoint.id);
  if (running.some((stage) => usesOldLineage(stage) || stage.shuffleId === node.id)) return false;
  for (const shuffle of shuffles) {
    const { mapStage } = shuffle;
    if (mapStage === undefined || !usesOldLineage(mapStage.stage)) continue;
    const stage = notReplannable.has(mapStage.stage) ? undefined : mapStage.replan();
    if (stage === undefined) {
      notReplannable.add(mapStage.stage);
      return false;
    }
    shuffle.mapStage = { ...mapStage, stage };
  }
  return true;
}

export function replaceInputs(node: RddNode, settings: RddSettings): void {
  // What the node has from its ancestors must be recorded while it has them.
  setListings(node, listingsOf(node));
  setSchemasOfReaders(node, schemasOfReaders(node));
  inheritedFactsOf(node);
  // The one exception to lineage being immutable. The context gives each node an array of its own.
  (node.inputs as RddNode[]).splice(0, node.inputs.length, checkpointOf(settings));
  settings.isLineageTruncated = true;
}

function checkpointOf({ checkpointed }: RddSettings): RddNode {
  assert(checkpointed !== undefined, "only the lineage of a checkpoint is cut");
  return checkpointed.node;
}
