import type { ShuffleOutputs } from "../shared/slot-messages.js";

type Output = ShuffleOutputs["outputs"][number];

/**
 * The map outputs of a shuffle, by map partition. Thousands of small files read by as many reduce tasks produce millions
 * of empty segments, so if the outputs list their non-empty partitions, an inverted index lets a task skip the empty ones.
 */
export class OutputTable {
  readonly shuffle: ShuffleOutputs;
  readonly outputs: readonly Output[];
  /**
   * Map partitions grouped by reduce partition, ascending within each group, and the start of each group. Undefined if
   * any output does not list its partitions.
   */
  readonly #writers: { readonly of: Uint32Array; readonly starts: Uint32Array } | undefined;

  constructor(shuffle: ShuffleOutputs) {
    this.shuffle = shuffle;
    this.outputs = shuffle.outputs;
    this.#writers = writersOf(shuffle.outputs);
  }

  /** Returns the first output at or after map partition `from` that may have rows for the reduce partition. */
  next(reducePartition: number, from: number): Output | undefined {
    if (this.#writers === undefined) return this.outputs[from];
    const { of: mapPartitions, starts } = this.#writers;
    const end = starts[reducePartition + 1] ?? 0;
    let at = starts[reducePartition] ?? 0;
    for (let high = end; at < high;) {
      const middle = (at + high) >>> 1;
      if (mapPartitions[middle]! < from) at = middle + 1;
      else high = middle;
    }
    return at < end ? this.outputs[mapPartitions[at]!] : undefined;
  }
}

/** Counting sort of all segments by their reduce partition. */
function writersOf(outputs: readonly Output[]) {
  const named: (Uint32Array | readonly number[])[] = [];
  let reduceCount = 0;
  let segmentCount = 0;
  for (const { partitions } of outputs) {
    if (partitions === undefined) return undefined;
    named.push(partitions);
    reduceCount = Math.max(reduceCount, (partitions.at(-1) ?? -1) + 1);
    segmentCount += partitions.length;
  }
  const starts = new Uint32Array(reduceCount + 1);
  for (const partitions of named) {
    for (const partition of partitions) starts[partition + 1]!++;
  }
  for (let partition = 0; partition < reduceCount; partition++) starts[partition + 1]! += starts[partition]!;
  const mapPartitions = new Uint32Array(segmentCount);
  const next = starts.slice();
  named.forEach((partitions, mapPartition) => {
    for (const partition of partitions) mapPartitions[next[partition]!++] = mapPartition;
  });
  return { of: mapPartitions, starts };
}
