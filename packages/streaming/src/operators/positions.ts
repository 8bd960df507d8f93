/** Restores the order of rows after a shuffle by key. A position holds a row's partition and its index in that partition. */

import { Partitioner, type RDD } from "volley";
import type { RowFunction, Timed } from "./event-time.js";

export type Positioned<T = unknown> = [position: number, row: T];

const PARTITION_ROWS_MAX = 2 ** 32;

/** Returns `[key(row), [position, row]]`. With event time, the row is `[time, row]`, and `key` gets its second element. */
export function keyPositionedRows<T>(
  rows: RDD<T>,
  key: RowFunction,
  hasEventTime: boolean,
): RDD<[unknown, Positioned]> {
  const positioned = rows.mapPartitionsWithIndex(numberRows);
  return positioned.map((pair): [unknown, Positioned] => [key(hasEventTime ? (pair[1] as Timed)[1] : pair[1]), pair]);
}

function* numberRows(partition: number, rows: Iterable<unknown>): Generator<Positioned> {
  let position = partition * PARTITION_ROWS_MAX;
  for (const row of rows) yield [position++, row];
}

export function byPosition(a: Positioned, b: Positioned): number {
  return a[0] - b[0];
}

class OriginalPartitioner extends Partitioner {
  getPartition(position: unknown): number {
    return Math.floor((position as number) / PARTITION_ROWS_MAX);
  }
}

/** Puts each row back into the one of `numPartitions` partitions that it came from, in its old order. */
export function restoreOrder(rows: RDD<Positioned>, numPartitions: number): RDD<unknown> {
  return rows.repartitionAndSortWithinPartitions(new OriginalPartitioner(Math.max(1, numPartitions))).values();
}
