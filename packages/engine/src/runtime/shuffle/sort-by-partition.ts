/** Sorts slots by partition. Returns the sorted slots and the end offset of each partition. */
export function sortByPartition(
  partitions: Uint32Array,
  numPartitions: number,
): { slots: Uint32Array; ends: Uint32Array } {
  const ends = startsOf(sizesOf(partitions, numPartitions));
  return { slots: scatter(partitions, ends), ends };
}

// Each loop has its own function: V8 compiles a long loop while it runs (OSR), then deoptimizes at the first line after
// the loop that has not run before.

function sizesOf(partitions: Uint32Array, numPartitions: number): Uint32Array {
  const sizes = new Uint32Array(numPartitions);
  for (let slot = 0; slot < partitions.length; slot++) sizes[partitions[slot]!]!++;
  return sizes;
}

/** Converts sizes to start offsets in place. */
function startsOf(sizes: Uint32Array): Uint32Array {
  for (let partition = 0, start = 0; partition < sizes.length; partition++) {
    const size = sizes[partition]!;
    sizes[partition] = start;
    start += size;
  }
  return sizes;
}

/** Scatters the slots by partition, advancing `next` from each partition's start offset to its end offset. */
function scatter(partitions: Uint32Array, next: Uint32Array): Uint32Array {
  const slots = new Uint32Array(partitions.length);
  for (let slot = 0; slot < slots.length; slot++) slots[next[partitions[slot]!]!++] = slot;
  return slots;
}
