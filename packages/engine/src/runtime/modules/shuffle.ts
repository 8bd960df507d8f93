/** `t.shuffle` in generated code: partitions rows, and writes and reads shuffle segments. */

import { restoreKeys } from "../../columnar/shared-keys.js";
import type { BatchView, ClassRegistry } from "../../columnar/types.js";
import type { KeyIndex } from "../../kernels/hash/key-index.js";
import { keysOf, valuesOf } from "../../kernels/hash/pair-columns.js";
import { assert } from "../../lib/assert.js";
import { hashKey, partitionOfHash } from "../../lib/keys/hash.js";
import { threeWayComparator } from "../../lib/keys/three-way-comparator.js";
import { roundRobinStart } from "../../lib/math/round-robin.js";
import { rangeOf } from "../../lineage/partitioner.js";
import type { AggregateStates } from "../aggregate/aggregate-states.js";
import { type Groups, groupPairs } from "../aggregate/group-pairs.js";
import { readSegmentBatches } from "../shuffle/packed-segments.js";
import { SegmentWriter } from "../shuffle/segment-writer.js";
import { writeTable } from "../shuffle/write-table.js";
import { sortPairs } from "../spill/external-sort.js";
import type { TaskIo } from "../task/task-io.js";
import type { TaskInput } from "../task/task-spec.js";

export class TaskShuffle {
  readonly hash = hashKey;
  readonly partitionOfHash = partitionOfHash;
  readonly rangeOf = rangeOf;
  readonly roundRobinStart = roundRobinStart;
  readonly #io: TaskIo;
  readonly #classes: ClassRegistry;

  constructor(io: TaskIo, classes: ClassRegistry) {
    this.#io = io;
    this.#classes = classes;
  }

  segmentWriter(numPartitions: number, separateKeys?: boolean, sharesKeys?: boolean): SegmentWriter {
    return new SegmentWriter(this.#io, this.#classes, numPartitions, separateKeys, sharesKeys);
  }

  /** Writes a table of keys and combiners to the segments of the keys' hash partitions. */
  writeTable(writer: SegmentWriter, keys: KeyIndex, entries: AggregateStates, numPartitions: number): void {
    writeTable(writer, keys, entries, numPartitions);
  }

  /** Like `writeTable`, for a table that has only keys. */
  writeKeys(writer: SegmentWriter, keys: KeyIndex, numPartitions: number): void {
    writeTable(writer, keys, undefined, numPartitions);
  }

  /** Batches of the segments of a reduce partition, in the order of the map partitions. */
  *segments(input: TaskInput, zeroCopy = false): Iterable<BatchView> {
    assert(input.kind === "shuffle", "a shuffle input");
    for (const batch of readSegmentBatches(this.#io, this.#classes, input, zeroCopy)) {
      this.#io.metrics.shuffleRowsRead += batch.rowCount;
      yield batch;
    }
  }

  *#pairs(input: TaskInput): Iterable<BatchView> {
    for (const batch of this.segments(input)) yield restoreKeys(batch);
  }

  /** All keys of a reduce partition with their values, in chunks. */
  groups(input: TaskInput, site: number): Iterable<Groups> {
    return groupPairs(this.#io, this.#classes, this.segments(input), site);
  }

  /** Returns a reduce partition's pairs in batches, sorted by key. Equal keys stay in map partition order. */
  sortedByKey(
    input: TaskInput,
    compare: ((a: never, b: never) => number) | undefined,
    ascending: boolean,
    site: number,
  ): Iterable<BatchView> {
    const order =
      compare === undefined ? undefined : threeWayComparator(compare as Parameters<typeof threeWayComparator>[0]);
    return sortPairs(
      this.#io,
      this.#classes,
      this.#pairs(input),
      { keysOf, valuesOf },
      { compare: order, ascending, site },
    );
  }
}
