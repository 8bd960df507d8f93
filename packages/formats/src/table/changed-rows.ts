/**
 * Reads the rows that commits have inserted and deleted. A commit that rewrites a file copies most of its rows. A first pass
 * shuffles only a hash and the position of each row, so that the copies cancel, and a second one reads the remaining rows.
 */

import { createHash } from "node:crypto";
import { Partitioner, type RDD } from "volley";
import { readParquet } from "../parquet/parquet-reader.js";
import type { Column } from "../read/format-reader.js";
import { type ReadSettings, readContext } from "../scan/read-task.js";
import { deletionTest, type TablePartition } from "./table-reader.js";
import type { DataFile } from "./table-snapshot.js";
import { tableView } from "./table-view.js";

export interface ChangedFile extends DataFile {
  /** `isCompared` tells whether the commit also has files of the other sign. */
  readonly change: { readonly version: number; readonly sign: 1 | -1; readonly isCompared: boolean };
}

/** `index` counts the compared rows of the partition. */
type Position = [partition: number, index: number, sign: number];

class ByIndex extends Partitioner {
  override getPartition(key: unknown): number {
    return key as number;
  }
}

/** Each partition of `planned` has one row, whose files are `ChangedFile`s. */
export function changedRows(planned: RDD<TablePartition>, count: number, settings: ReadSettings, isCompared: boolean) {
  const read = readChanges.bind(undefined, settings);
  if (!isCompared) return planned.mapPartitions((partitions) => read(partitions, [])) as RDD<unknown>;
  const allColumns = {
    ...settings,
    type: undefined,
    schema: undefined,
    columns: undefined,
    badRecords: "fail" as const,
  };
  const remaining = planned
    .mapPartitionsWithIndex(hashRows.bind(undefined, allColumns))
    .groupByKey(count)
    .flatMap(([, positions]) => withoutCopies(positions))
    .partitionBy(new ByIndex(count));
  return planned.zipPartitions(remaining, read) as RDD<unknown>;
}

function* hashRows(
  settings: ReadSettings,
  partition: number,
  planned: Iterable<TablePartition>,
): Generator<[string, Position]> {
  const context = { ...readContext(settings, undefined), reference: undefined };
  let index = 0;
  for (const { ranges, columns } of planned) {
    for (const range of ranges) {
      const file = range.file as ChangedFile;
      const { version, sign, isCompared } = file.change;
      if (!isCompared) continue;
      const view = tableView(file, columns);
      const rows = readParquet(range, context, {
        ...view,
        mapColumns: (stored) => view.mapColumns(stored).map(withAllDigits),
        deletionTest: (some) => deletionTest(file, some),
      });
      for (const row of rows) {
        const hash = createHash("sha256").update(JSON.stringify([version, row], exactValue));
        yield [hash.digest("base64"), [partition, index++, sign]];
      }
    }
  }
}

/** A Date has no microseconds, but a schema can read them as text. */
function withAllDigits(column: Column<undefined>): Column<undefined> {
  if (column.type !== "Date") return column;
  return { ...column, inline: undefined, reader: () => column.reader({ kind: "string", isNullable: true }) };
}

/** Gives the values that JSON would reject or confuse a form of their own. */
function exactValue(_: string, value: unknown): unknown {
  if (typeof value === "bigint") return { $bigint: String(value) };
  if (typeof value === "number" && !Number.isFinite(value)) return { $number: String(value) };
  if (Object.is(value, -0)) return { $number: "-0" };
  return value instanceof Map ? { $map: [...value] } : value;
}

/** Of equal rows, it keeps the last ones of the sign that has more, whatever the order in which they have arrived. */
function withoutCopies(positions: readonly Position[]): [partition: number, index: number][] {
  const net = positions.reduce((sum, [, , sign]) => sum + sign, 0);
  if (net === 0) return [];
  return positions
    .filter(([, , sign]) => sign === Math.sign(net))
    .sort((a, b) => a[0] - b[0] || a[1] - b[1])
    .slice(-Math.abs(net))
    .map(([partition, index]) => [partition, index]);
}

function* readChanges(
  settings: ReadSettings,
  planned: Iterable<TablePartition>,
  remaining: Iterable<[number, number]>,
): Generator<object> {
  const context = { ...readContext(settings, undefined), reference: undefined };
  const indexes = Float64Array.from(remaining, ([, index]) => index).sort();
  let index = 0;
  let next = 0;
  const isCopy = () => {
    const remains = indexes[next] === index;
    index++;
    if (remains) next++;
    return !remains;
  };
  for (const { ranges, columns } of planned) {
    for (const range of ranges) {
      const file = range.file as ChangedFile;
      const { version, sign, isCompared } = file.change;
      const rows = readParquet(range, context, {
        ...tableView(file, columns),
        deletionTest(some) {
          const isDeleted = deletionTest(file, some);
          return isCompared ? (row) => isDeleted?.(row) === true || isCopy() : isDeleted;
        },
      });
      const _change_type = sign > 0 ? "insert" : "delete";
      for (const row of rows) yield { ...(row as object), _change_type, _commit_version: version };
    }
  }
}
