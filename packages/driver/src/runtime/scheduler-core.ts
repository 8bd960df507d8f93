import type { CachedBlock } from "../core/block-locations.js";
import type { CoreEvent, Instruction } from "../core/events.js";
import type { Segments } from "../core/map-outputs.js";

/** The location of an accepted map output. */
export interface MapOutputLocation extends Segments {
  readonly mapPartition: number;
  readonly attempt: number;
  readonly executorId: string;
}

/** The driver's interface to the scheduler core: a step function and read-only queries. */
export interface SchedulerCore {
  step(event: CoreEvent): readonly Instruction[];
  /** Whether any task is waiting for a slot. */
  /** Whether every executor is decommissioning and no other is expected. */
  readonly isDraining?: boolean;
  readonly hasPendingTasks: boolean;
  /** Accepted outputs only, by map partition. */
  mapOutputs(shuffleId: number): readonly MapOutputLocation[];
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
