/** Reduces the rows of a batch to one change for each key of a table. */

import { type Partitioner, type RDD, VolleyError } from "volley";
import { rowsEqual, showValue, warnOnce } from "volley/internal";
import { isRecord } from "volley/schema";

/** Totals have no order, and are ranked instead: by the time of their window, or all alike if they have none. */
export type TableRow = [key: unknown, value: unknown, rank?: number];

type Pairs = RDD<[unknown, unknown]>;
type OnRepeat = (value: unknown, other: unknown) => void;
type Version = [partition: number, index: number, value: unknown, rank: number | undefined];

/** Returns the last value of each key, in the order of the partitions and of their rows. Null deletes the key. */
export function lastValues(rows: Pairs, partitioner: Partitioner, onRepeat?: OnRepeat): Pairs {
  const versions = rows.mapPartitionsWithIndex(numberVersions);
  return versions.reduceByKey(later.bind(undefined, onRepeat), partitioner).mapValues((version) => version[2]) as Pairs;
}

/**
 * Returns the changes for a sink that leaves a column as it is if a value lacks that field. A change has the effect of all
 * of its key's rows, so that the sink's table does not depend on which rows share a batch.
 */
export function mergedChanges(rows: Pairs, partitioner: Partitioner): RDD<unknown> {
  return rows.mapPartitionsWithIndex(numberVersions).groupByKey(partitioner).map(mergeVersions);
}

function mergeVersions([key, versions]: [unknown, Version[]]) {
  let value: unknown = null;
  let wasDeleted = false;
  const undefinedFields = new Set<string>();
  for (const [, , next] of versions.toSorted(compare)) {
    if (next === null) wasDeleted = true;
    if (isRecord(value) && isRecord(next)) {
      const entries = Object.entries(next);
      value = { ...value, ...Object.fromEntries(entries.filter(([, field]) => field !== undefined)) };
      for (const [name, field] of entries) {
        if (field === undefined) undefinedFields.add(name);
        else undefinedFields.delete(name);
      }
    } else {
      value = next;
      undefinedFields.clear();
    }
  }
  return {
    key,
    value,
    ...(wasDeleted && value !== null && { wasDeleted }),
    // A sink whose schema declares such a field empties it.
    ...(undefinedFields.size > 0 && { undefinedFields: [...undefinedFields] }),
  };
}

function* numberVersions(partition: number, rows: Iterable<TableRow>): Generator<[string, Version]> {
  let index = 0;
  for (const [key, value, rank] of rows) {
    if (key !== null && key !== undefined) yield [key as string, [partition, index++, value ?? null, rank]];
    else
      warnOnce(
        "STREAM_TABLE_INCOMPLETE",
        "a table ignores the rows whose key is null or undefined. Filter them out to silence this warning",
      );
  }
}

function later(onRepeat: OnRepeat | undefined, a: Version, b: Version): Version {
  onRepeat?.(a[2], b[2]);
  return compare(a, b) > 0 ? a : b;
}

function compare(a: Version, b: Version): number {
  if (a[3] === undefined || b[3] === undefined) return a[0] - b[0] || a[1] - b[1];
  if (a[3] !== b[3] || rowsEqual(a[2], b[2])) return a[3] - b[3];
  throw new VolleyError(
    "INVALID_DATA",
    `toTable got the totals ${showValue(a[2])} and ${showValue(b[2])} for one key, and they have no order. ` +
      "Give toTable the key of groupByKey, or group by the key of the table",
  );
}
