/** Slots in the order of their partitions, and where each partition ends among them. */
export function byPartition(partitions: Uint32Array, numPartitions: number): { slots: Uint32Array; ends: Uint32Array } {
  const ends = startsOf(sizesOf(partitions, numPartitions));
  return { slots: scattered(partitions, ends), ends };
}

// A loop a function: V8 compiles a long loop while it runs, and gives that code up at the first line behind it that has not run before.

function sizesOf(partitions: Uint32Array, numPartitions: number): Uint32Array {
  const sizes = new Uint32Array(numPartitions);
  for (let slot = 0; slot < partitions.length; slot++) (sizes[partitions[slot] as number] as number)++;
  return sizes;
}

/** In place of the sizes. */
function startsOf(sizes: Uint32Array): Uint32Array {
  for (let partition = 0, start = 0; partition < sizes.length; partition++) {
    const size = sizes[partition] as number;
    sizes[partition] = start;
    start += size;
  }
  return sizes;
}

/** Moves `next` from where each partition begins to where it ends. */
function scattered(partitions: Uint32Array, next: Uint32Array): Uint32Array {
  const slots = new Uint32Array(partitions.length);
  for (let slot = 0; slot < slots.length; slot++) slots[(next[partitions[slot] as number] as number)++] = slot;
  return slots;
}
