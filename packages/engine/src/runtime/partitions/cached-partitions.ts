/** Reads a persisted partition, or computes and stores it. While the partition is stored, all tasks see one value. */

import { assert } from "../../lib/assert.js";
import { StorageLevel } from "../../lineage/storage-level.js";
import { blockName } from "../../wire/block-id.js";
import type { TaskIo } from "../task/task-io.js";
import type { CacheOutcome } from "../task/task-metrics.js";
import { generatorOf, useGenerator } from "../task/task-random.js";
import type { TaskInput } from "../task/task-spec.js";

export type CachedInput = TaskInput & { readonly kind: "cached" };

export function getOrCompute(io: TaskIo, input: CachedInput, compute: () => Uint8Array): Uint8Array {
  const found = read(io, input);
  if (found !== undefined) return found;
  const end = beginComputation(io, input);
  try {
    return store(io, input, compute());
  } finally {
    end();
  }
}

export async function getOrComputeAsync(
  io: TaskIo,
  input: CachedInput,
  compute: () => Uint8Array | PromiseLike<Uint8Array>,
): Promise<Uint8Array> {
  const found = read(io, input);
  if (found !== undefined) return found;
  const end = beginComputation(io, input);
  try {
    return store(io, input, await compute());
  } finally {
    end();
  }
}

/** A task report has room for a limited number of metrics, and a long lineage can have any number of cached RDDs. */
const TASK_METRICS_MAX = 128;

function read(io: TaskIo, { block, level }: CachedInput): Uint8Array | undefined {
  // A block of this name may hold rows that were computed from other values.
  if (level === StorageLevel.NONE.name) return undefined;
  const found = io.readCached(block);
  const outcome = found === undefined ? "cacheMisses" : "cacheHits";
  io.metrics[outcome]++;
  countForRdd(io, block, outcome);
  return found;
}

function countForRdd({ metrics }: TaskIo, block: CachedInput["block"], outcome: CacheOutcome): void {
  if (block.kind !== "rdd") return;
  const name = `${outcome}.${block.rddId}` as const;
  if (name in metrics || Object.keys(metrics).length < TASK_METRICS_MAX) metrics[name] = (metrics[name] ?? 0) + 1;
}

/** Returns the function to call when the computation has ended, successfully or not. */
function beginComputation(io: TaskIo, { block, level }: CachedInput): () => void {
  assert(block.kind === "rdd", "cached blocks are partitions of an RDD");
  // The task's own numbers then do not depend on whether it computed the partition or found it in the cache.
  const { rddId: id, partition, version } = block;
  const ofTask = useGenerator(generatorOf({ kind: "cachedRdd", id, partition, version }));
  const endCounting =
    level === StorageLevel.NONE.name ? undefined : io.state.hooks.accumulators?.countForBlock(blockName(block));
  const restoreVariables = io.useVariablesOf?.(id);
  const hadEarlierVariables = io.state.hasEarlierVariables;
  io.state.hasEarlierVariables ||= restoreVariables !== undefined;
  return () => {
    restoreVariables?.();
    io.state.hasEarlierVariables = hadEarlierVariables;
    endCounting?.();
    useGenerator(ofTask);
    if (level !== StorageLevel.NONE.name) io.unlockCached?.(block);
  };
}

function store(io: TaskIo, input: CachedInput, bytes: Uint8Array): Uint8Array {
  // A function that returns early because its signal was aborted has produced only part of the partition.
  io.checkCancelled();
  const level = StorageLevel[input.level as keyof typeof StorageLevel];
  assert(level !== undefined, `${input.level} is a storage level`);
  if (level === StorageLevel.NONE) return bytes;
  const stored = io.putCached(input.block, bytes, level);
  if (stored === false) countForRdd(io, input.block, "cacheRejections");
  return typeof stored === "boolean" ? bytes : stored;
}
