/** Allocates arrays for hash tables, whose buckets are read before they are written. */

/** Smaller arrays come from pages that the allocator has already mapped. */
const PREFAULT_LENGTH_MIN = 1 << 14;

/**
 * Returns a zeroed array whose pages are already faulted in. In a new large array, a page that is read first maps to
 * the kernel's zero page, and the first write causes a second fault that interrupts every core running this process.
 * Hash tables read each bucket before writing it, so two threads filling tables would stall each other on every page
 * (measured: a third of their time).
 */
export function allocateBuckets(length: number): Int32Array<ArrayBuffer> {
  const buckets = new Int32Array(length);
  return length < PREFAULT_LENGTH_MIN ? buckets : buckets.fill(0);
}

/** Returns a copy with twice the capacity. */
export function doubled(buckets: Int32Array): Int32Array<ArrayBuffer> {
  const larger = allocateBuckets(buckets.length * 2);
  larger.set(buckets);
  return larger;
}

/** Like `doubled`, for doubles. These are written before they are read, so the pages need no prefaulting. */
export function doubledNumbers(numbers: Float64Array): Float64Array<ArrayBuffer> {
  const larger = new Float64Array(numbers.length * 2);
  larger.set(numbers);
  return larger;
}
