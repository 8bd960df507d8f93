/**
 * Invalidates map outputs that were lost with their executor, are unreadable, were rolled back, or belong to a failed
 * job.
 */

import type { CoreState } from "./core-state.js";
import type { Executor } from "./executors.js";
import type { Shuffle } from "./map-outputs.js";
import type { StageGraph } from "./stages.js";

/** Unregisters map outputs and tells their executors to drop the blocks. */
export function dropOutputs(
  state: CoreState,
  graph: StageGraph,
  shuffle: Shuffle,
  mapPartitions: readonly number[],
): void {
  for (const mapPartition of mapPartitions) discardOutput(state, shuffle, mapPartition);
  graph.loseOutputs(shuffle, mapPartitions);
}

/**
 * Drops the outputs of a shuffle that never completed and that no job is writing. They would take up space until the
 * RDD is released. Also, the next job captures closure variables again, so outputs from two jobs must not be mixed.
 */
export function dropUnfinished(state: CoreState, shuffle: Shuffle): void {
  if (shuffle.stage !== undefined || shuffle.wasComplete) return;
  for (let mapPartition = 0; mapPartition < shuffle.size; mapPartition++) {
    if (!shuffle.has(mapPartition)) continue;
    discardOutput(state, shuffle, mapPartition);
    shuffle.drop(mapPartition, state.step);
  }
  shuffle.forgetDigests();
  // A removal message may be lost, so the final cleanup of this shuffle must go to all executors.
  shuffle.mayHaveUntrackedCopies = true;
}

/** Drops all outputs of a shuffle that no job uses, as if it had never been written. */
export function discardShuffle(state: CoreState, shuffleId: number): void {
  const shuffle = state.outputs.byId.get(shuffleId);
  if (shuffle === undefined || shuffle.stage !== undefined) return;
  shuffle.wasComplete = false;
  dropUnfinished(state, shuffle);
}

function discardOutput(state: CoreState, shuffle: Shuffle, mapPartition: number): void {
  const holder = state.executors.at(shuffle.holderOf(mapPartition));
  if (holder === undefined) return;
  const { shuffleId } = shuffle;
  state.emit({
    type: "discard",
    taskId: shuffle.taskIdOf(mapPartition),
    executorId: holder.executorId,
    shuffle: { shuffleId, mapPartition, attempt: shuffle.attemptOf(mapPartition) },
  });
}

/** Returns the shuffle's map partitions whose output is on the executor. */
export function outputsOn(shuffle: Shuffle, executor: Executor): number[] {
  return shuffle.heldBy(executor.index).sort((a, b) => a - b);
}
