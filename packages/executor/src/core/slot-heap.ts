/** Derives a slot's heap limit from the executor's memory budget. Blocks are stored off-heap. */

/**
 * The heap limit is twice the budget, because row sizes are only estimates and user functions need memory too. It is
 * capped by the slot's share of the machine and by the largest useful size.
 */
const HEAP_MIB_MIN = 256;
const HEAP_MIB_MAX = 4_096;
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
const BASE_BYTES = 512 << 20;
/** Fraction of the machine's memory beyond which the kernel may kill arbitrary processes. */
const MACHINE_SHARE = 0.9;

export interface SlotHeap {
  readonly heapMiB: number;
  /** The young generation's part of the heap. */
  readonly youngMiB: number;
}

/** `machineBytes` is the memory of the machine or container. `heapMiB` is the configured limit, if any. */
export function slotHeap(slots: number, budgetBytes: number, machineBytes: number, heapMiB?: number): SlotHeap {
  const budgetMiB = budgetBytes / 2 ** 20;
  const share = (machineBytes * HEAP_SHARE_OF_MACHINE) / slots / 2 ** 20;
  const heap = heapMiB ?? Math.max(HEAP_MIB_MIN, Math.min(HEAP_MIB_MAX, share, budgetMiB * HEAP_PER_BUDGET));
  const young = Math.max(YOUNG_MIB_MIN, Math.min(YOUNG_MIB_MAX, (budgetMiB / slots) * YOUNG_SHARE_OF_BUDGET));
  return { heapMiB: Math.round(heap), youngMiB: Math.round(Math.min(young, heap / 2)) };
}

/**
 * Returns the RSS limit. Volley never uses more than the budget plus all heaps at their limits, so any excess means
 * that a user function is accumulating buffers, which no V8 limit covers.
 */
export function rssLimit(slots: number, budgetBytes: number, heapLimitBytes: number, machineBytes: number): number {
  return Math.min(machineBytes * MACHINE_SHARE, budgetBytes + slots * heapLimitBytes + BASE_BYTES);
}
