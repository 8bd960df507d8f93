import type { MapStatus } from "@volley/engine/wire/messages.js";
import type { CachedBlock } from "../core/block-locations.js";
import type { CoreEvent, Instruction } from "../core/events.js";

/** The driver's interface to the scheduler core: a step function and read-only queries. */
export interface SchedulerCore {
  step(event: CoreEvent): readonly Instruction[];
  /** Whether every executor is decommissioning and no other is expected. */
  readonly isDraining?: boolean;
  /** Whether any task is waiting for a slot. */
  readonly hasPendingTasks: boolean;
  /** Accepted outputs only, by map partition. */
  mapOutputs(shuffleId: number): readonly MapStatus[];
  /** The step at which the result of `mapOutputs` last changed, or undefined if that is not known. */
  mapOutputsChangedStep?(shuffleId: number): number | undefined;
  /** The total size of the segments of a reduce partition. */
  reduceBytes(shuffleId: number, reducePartition: number): number;
  isShuffleComplete(shuffleId: number): boolean;
  /** Whether the shuffle was complete at some point and has not been released since. */
  wasShuffleComplete(shuffleId: number): boolean;
  /** Incremented whenever an output of the shuffle is lost. */
  shuffleVersion(shuffleId: number): number;
  /** Incremented whenever recomputing the shuffle produces different rows. */
  rowsVersion(shuffleId: number): number;
  /** Executors that hold a cached block. */
  blockLocations(name: string): readonly string[];
  /** The cached partitions of an RDD, sorted by index. */
  cachedBlocks(rddId: number): readonly CachedBlock[];
}
