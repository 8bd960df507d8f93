/**
 * Writes a table's keys and aggregate states to the segments of their hash partitions. Columnar keys and numeric states
 * are copied without being materialized.
 */

import type { KeyIndex } from "../../kernels/hash/key-index.js";
import { haveColumns } from "../../kernels/hash/key-plan.js";
import { partitionOfHash } from "../../lib/keys/hash.js";
import type { AggregateStates } from "../aggregate/aggregate-states.js";
import { pushKeyColumns } from "./key-columns.js";
import type { KeyDigest } from "./key-digest.js";
import type { SegmentWriter } from "./segment-writer.js";
import { sortByPartition } from "./sort-by-partition.js";

/** Groups are packed in steps of this size, so that the writer can stop when it is full. */
const PACKED_GROUPS = 1 << 10;

/** `states` is undefined if the keys themselves are the rows. The rows of each segment are in group id order. */
export function writeTable(
  writer: SegmentWriter,
  keys: KeyIndex,
  states: AggregateStates | undefined,
  numPartitions: number,
): void {
  const partitions = partitionsOf(keys, numPartitions, writer.keys);
  if (!haveColumns(keys)) return writeKeys(writer, keys, states, partitions);
  const valuesAt = states && ((slots: Uint32Array) => statesAt(states, slots));
  let packedCount = 0;
  while (packedCount < partitions.length) {
    const next = partitions.subarray(packedCount, packedCount + PACKED_GROUPS);
    const packed = writer.packedWriter(next);
    if (packed === undefined) break;
    const groupIds = next.map((_, index) => packedCount + index);
    pushKeyColumns(keys, groupIds, writer.batchBytes, valuesAt, (column, values) => packed.pushKeyed(column, values));
    packedCount += next.length;
  }
  const { slots, ends } = sortByPartition(partitions.subarray(packedCount), numPartitions);
  if (packedCount > 0) {
    for (let at = 0; at < slots.length; at++) slots[at]! += packedCount;
  }
  let from = 0;
  for (const [partition, until] of ends.entries()) {
    if (from === until) continue;
    const own = slots.subarray(from, until);
    pushKeyColumns(keys, own, writer.batchBytes, valuesAt, (column, values) =>
      writer.pushKeyed(partition, column, values),
    );
    from = until;
  }
}

function statesAt(states: AggregateStates, slots: Uint32Array): unknown[] | Float64Array {
  if (states instanceof Float64Array) return numbersAt(states, slots);
  const own = new Array<unknown>(slots.length);
  for (let i = 0; i < slots.length; i++) own[i] = states[slots[i]!];
  return own;
}

function numbersAt(numbers: Float64Array, slots: Uint32Array): Float64Array {
  const picked = new Float64Array(slots.length);
  for (let i = 0; i < slots.length; i++) picked[i] = numbers[slots[i]!]!;
  return picked;
}

/** The row-by-row fallback for keys that have no columnar representation. */
function writeKeys(
  writer: SegmentWriter,
  keys: KeyIndex,
  states: AggregateStates | undefined,
  partitions: Uint32Array,
): void {
  for (const [groupId, partition] of partitions.entries()) {
    const key = keys.keyAt(groupId);
    if (states === undefined) writer.push(partition, key);
    else writer.pushPair(partition, key, states.at(groupId));
  }
}

function partitionsOf(keys: KeyIndex, numPartitions: number, digest: KeyDigest): Uint32Array {
  const hashes = keys.hashes();
  const partitions = new Uint32Array(hashes.length);
  for (let groupId = 0; groupId < hashes.length; groupId++) {
    const hash = hashes[groupId]!;
    digest.add(hash);
    partitions[groupId] = partitionOfHash(hash, numPartitions);
  }
  return partitions;
}
