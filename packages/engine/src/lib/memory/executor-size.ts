/**
 * Sizes an executor from its machine and the user's options, for every master. Each limit that depends on the number of
 * slots or on the memory is derived here. `npm run docs` generates the tables in docs/guide/shuffle-and-memory.md from it.
 */

import { VolleyError } from "../errors.js";

const MIB = 2 ** 20;

/** The default budget leaves the other half to the driver, the heaps' garbage, the file cache and other programs. */
const BUDGET_SHARE_OF_MACHINE = 0.5;
const DEFAULT_BUDGET_MIB_MIN = 256;
/** The cluster's hosts are unknown when its executors are requested, so the default must fit on a small one. */
const CLUSTER_BUDGET_MIB = 1_024;
/** The shared counters hold KiB in 32 bits, and may briefly count more than the budget. */
const MANAGED_MIB_MAX = 2 ** 20;

/** The fraction of the managed memory that execution can never take from storage. */
export const STORAGE_FRACTION = 0.5;
/** By default each slot can count on this much. DuckDB gets 128 MiB of it, and its readers alone need half of that. */
export const SLOT_SHARE_MIB_MIN = 160;
/** How far the whole process may exceed the budget: a fraction of it, but at least a fixed amount. */
const EXCESS_FRACTION = 0.15;
const EXCESS_MIB_MIN = 76;
/** Node and its code. Measured at 85 to 90 MiB when idle with two slots. */
const NODE_MIB = 90;
/**
 * The measured overhead of a busy slot is 72 MiB: a young generation, known garbage, I/O buffers and partly filled pages.
 * Its peak varies by another 16 MiB between runs, with the moments at which garbage is collected.
 */
const SLOT_OVERHEAD_MIB = 88;
/** With less, tasks would mostly spill. As a result, two slots exceed a budget below 256 MiB by more than usual. */
const MANAGED_FRACTION_MIN = 0.25;
/** So few slots exceed any budget by less than 500 MiB, and a tiny budget is the way to test that a job can spill. */
const SLOTS_WITH_ANY_BUDGET = 4;

/**
 * A heap may grow to twice the budget, because row sizes are only estimates and user functions need memory too. The limit
 * is not divided by the slots, since one task may be running alone. `rssLimitBytes` limits the sum.
 */
const HEAP_MIB_MIN = 256;
export const HEAP_MIB_MAX = 4_096;
const HEAP_PER_BUDGET = 2;
const HEAP_SHARE_OF_MACHINE = 0.6;
/**
 * Rows are short-lived, and V8's default young generation for workers causes many minor GCs. A larger one soon fills
 * with garbage, however, so all of it counts as used memory.
 */
const YOUNG_MIB_MIN = 16;
const YOUNG_MIB_MAX = 64;
const YOUNG_SHARE_OF_BUDGET = 1 / 16;
/** Memory other than blocks and heaps: Node itself, compiled code and I/O buffers. */
const BASE_MIB = 512;
/** The fraction of the machine's memory beyond which the kernel may kill arbitrary processes. */
const RSS_SHARE_OF_MACHINE = 0.9;

/** Shuffle data in flight takes a part of the budget that storage can spare. A task's limit is Spark's maxSizeInFlight. */
const FETCH_SHARE_OF_BUDGET = 0.2;
const FETCH_MIB_MIN = 8;
const FETCH_MIB_MAX = 48;

/** Node's default for the thread pools of V8 and libuv. */
const POOL_THREADS_MIN = 4;
/** Each thread reserves a stack, and more slots than this have no core of their own. */
const POOL_THREADS_MAX = 256;
/** A query that calls JavaScript functions holds one of libuv's threads, so file access needs some beyond the slots. */
const SPARE_IO_THREADS = 2;
/**
 * Threads that share an arena of the allocator wait for each other, and each further arena fragments memory. Every slot gets
 * one, the main thread another, and the threads of the pools share the rest.
 */
const SPARE_ARENAS = 2;
/** A peer answers on one thread, so more connections than this to it would only queue there. */
const CONNECTIONS_MAX = 16;
const CONNECTIONS_MIN = 4;

export interface SizeRequest {
  /** The memory of the executor's machine or container. The driver of a cluster does not know it. */
  readonly machineMiB: number | undefined;
  /** The number of slots that the user chose, or the cores that may be used as far as the memory allows. */
  readonly slots: number | { readonly cores: number };
  /** The budget that the user chose. */
  readonly memoryMiB?: number | undefined;
  /** An executor on a cluster shares its host, so by default it takes only what its slots need. */
  readonly isOnCluster?: boolean | undefined;
}

export interface ExecutorSize {
  readonly slots: number;
  /** The budget: the target size of the process. */
  readonly memoryMiB: number;
}

/**
 * Returns the slots and the budget of an executor, with defaults for whatever the user has not chosen.
 *
 * @throws INVALID_OPTION if the budget exceeds the machine's memory, or the slots alone would exceed the budget
 */
export function sizeExecutor(request: SizeRequest): ExecutorSize {
  const { machineMiB = Number.POSITIVE_INFINITY } = request;
  const machineShareMiB = Math.max(DEFAULT_BUDGET_MIB_MIN, Math.floor(machineMiB * BUDGET_SHARE_OF_MACHINE));
  if (request.memoryMiB !== undefined && request.memoryMiB > machineMiB) {
    throw new VolleyError(
      "INVALID_OPTION",
      `an executor cannot have ${request.memoryMiB} MiB, because its machine or container has only ${Math.floor(machineMiB)} MiB. Lower its memory (executorMemoryMiB) to about ${Math.min(machineShareMiB, Math.floor(machineMiB))}`,
    );
  }
  const wanted = typeof request.slots === "number" ? request.slots : request.slots.cores;
  const clusterMiB = Math.min(Math.max(CLUSTER_BUDGET_MIB, budgetFor(wanted)), Math.floor(machineMiB));
  const memoryMiB = request.memoryMiB ?? (request.isOnCluster ? clusterMiB : machineShareMiB);
  const fitting = slotsFor(memoryMiB);
  if (typeof request.slots !== "number") return { slots: Math.min(wanted, fitting), memoryMiB };
  if (wanted <= SLOTS_WITH_ANY_BUDGET || spareMiB(wanted, memoryMiB) >= memoryMiB * MANAGED_FRACTION_MIN)
    return { slots: wanted, memoryMiB };
  const more =
    budgetFor(wanted) <= machineMiB ? `, or raise its memory (executorMemoryMiB) to ${budgetFor(wanted)}` : "";
  throw new VolleyError(
    "INVALID_OPTION",
    `an executor with ${memoryMiB} MiB cannot run ${wanted} slots, because each takes ${SLOT_OVERHEAD_MIB} MiB before it holds any data. Lower its slots (in the master, or executorCores) to ${fitting}${more}`,
  );
}

/** Returns what the overhead of the process leaves of the budget and its allowed excess. */
function spareMiB(slots: number, memoryMiB: number): number {
  return memoryMiB + Math.max(memoryMiB * EXCESS_FRACTION, EXCESS_MIB_MIN) - NODE_MIB - slots * SLOT_OVERHEAD_MIB;
}

/** The managed memory that gives one slot its minimum share. */
const MANAGED_MIB_PER_SLOT = SLOT_SHARE_MIB_MIN / (1 - STORAGE_FRACTION);

/** Returns the most slots that each get their minimum share of this budget, but at least one. */
function slotsFor(memoryMiB: number): number {
  return Math.max(1, Math.floor(spareMiB(0, memoryMiB) / (MANAGED_MIB_PER_SLOT + SLOT_OVERHEAD_MIB)));
}

/** Returns a budget, in whole multiples of 64 MiB, that gives these slots their minimum share. */
function budgetFor(slots: number): number {
  const neededMiB = (NODE_MIB + slots * (MANAGED_MIB_PER_SLOT + SLOT_OVERHEAD_MIB)) / (1 + EXCESS_FRACTION);
  return Math.ceil(neededMiB / 64) * 64;
}

export interface MemoryLimits {
  /** The part of the budget that blocks and tasks may use. The rest is left for the untracked overhead of the process. */
  readonly managedBytes: number;
  /** V8's heap limit for each slot. Blocks do not count toward it. */
  readonly heapMiB: number;
  /** The young generation's part of the heap. */
  readonly youngMiB: number;
  /**
   * Volley never uses more than the budget plus all heaps at their limits, so a larger process means that a user function
   * is accumulating buffers, which no V8 limit covers.
   */
  readonly rssLimitBytes: number;
  /** The shuffle data that one task may have requested from other executors and not yet read. */
  readonly fetchBytes: number;
}

/** Divides the memory of an executor. `chosenHeapMiB` replaces the default limit of a slot's heap. */
export function memoryLimits(size: ExecutorSize, machineMiB: number, chosenHeapMiB?: number): MemoryLimits {
  const { slots, memoryMiB } = size;
  const managedMiB = clamp(spareMiB(slots, memoryMiB), memoryMiB * MANAGED_FRACTION_MIN, memoryMiB);
  const usefulHeapMiB = Math.min(memoryMiB * HEAP_PER_BUDGET, machineMiB * HEAP_SHARE_OF_MACHINE);
  const heapMiB = chosenHeapMiB ?? Math.round(clamp(usefulHeapMiB, HEAP_MIB_MIN, HEAP_MIB_MAX));
  const youngMiB = clamp((memoryMiB / slots) * YOUNG_SHARE_OF_BUDGET, YOUNG_MIB_MIN, YOUNG_MIB_MAX);
  const fetchMiB = (memoryMiB * FETCH_SHARE_OF_BUDGET) / Math.max(2, slots);
  return {
    managedBytes: Math.floor(Math.min(managedMiB, MANAGED_MIB_MAX) * MIB),
    heapMiB,
    youngMiB: Math.round(Math.min(youngMiB, heapMiB / 2)),
    rssLimitBytes: Math.min(machineMiB * RSS_SHARE_OF_MACHINE, memoryMiB + slots * heapMiB + BASE_MIB) * MIB,
    fetchBytes: Math.floor(clamp(fetchMiB, FETCH_MIB_MIN, FETCH_MIB_MAX) * MIB),
  };
}

/** Returns the bytes that every slot can reserve at the same time, however much is cached. */
export function slotShareBytes(slots: number, managedBytes: number): number {
  return Math.floor((managedBytes * (1 - STORAGE_FRACTION)) / slots / 1024) * 1024;
}

export interface SharedPools {
  /** The threads that optimize code and help with garbage collection. A slot runs slow code while it waits for one. */
  readonly v8Threads: number;
  /** The threads of libuv, which run asynchronous file access, compression and calls of DuckDB. */
  readonly ioThreads: number;
  /** The arenas of glibc's allocator. */
  readonly arenas: number;
  /** The connections to each other executor, and to the driver, over which the slots fetch data. */
  readonly connections: number;
}

/** Sizes the pools that all slots of an executor share, so that they do not queue behind one another. */
export function sharedPools(slots: number): SharedPools {
  return {
    v8Threads: clamp(slots, POOL_THREADS_MIN, POOL_THREADS_MAX),
    ioThreads: clamp(slots + SPARE_IO_THREADS, POOL_THREADS_MIN, POOL_THREADS_MAX),
    arenas: slots + SPARE_ARENAS,
    connections: clamp(slots, CONNECTIONS_MIN, CONNECTIONS_MAX),
  };
}

function clamp(value: number, min: number, max: number): number {
  return Math.max(min, Math.min(max, value));
}
