/**
 * Reads the rows that commits have inserted and deleted. A commit that rewrites a file copies most of its rows. A first pass
 * shuffles only a hash and the position of each row, so that the copies cancel, and a second one reads the remaining rows.
 */

import { getRandomValues } from "node:crypto";
import { Partitioner, type RDD } from "volley";
import type { FileRange } from "volley/extend";
import { readParquet } from "../parquet/parquet-reader.js";
import type { BadRecords } from "../read/bad-records.js";
import type { ReadContext } from "../read/format-reader.js";
import { PulledRows } from "../read/pulled-rows.js";
import { type ReadSettings, readContext } from "../scan/read-task.js";
import { HASH_WORDS, RowHash } from "./row-hash.js";
import { deletionTest, type TablePartition } from "./table-reader.js";
import type { DataFile, TableField } from "./table-snapshot.js";
import { tableView } from "./table-view.js";

export interface ChangedFile extends DataFile {
  /** `isCompared` tells whether the commit also has files of the other sign. */
  readonly change: { readonly version: number; readonly sign: 1 | -1; readonly isCompared: boolean };
}

/** A partition, with the indexes of the rows that have not cancelled, by the index of their range. */
export interface ChangedPartition extends TablePartition {
  readonly rangeToRows?: ReadonlyMap<number, readonly number[]>;
}

/** Rows of one range, each as the words of its hash and then its index in the file. */
interface HashBlock {
  readonly partition: number;
  readonly range: number;
  readonly sign: number;
  readonly records: Int32Array;
}

type RemainingRows = [partition: number, [range: number, rows: number[]]];

const RECORD_WORDS = HASH_WORDS + 1;
/** A task fills one block for each comparing task at a time. */
const BLOCK_RECORDS = 1024;
/** A comparing task holds about 50 bytes for each of its rows. */
const ROWS_PER_COMPARISON = 1_000_000;

class ByIndex extends Partitioner {
  override getPartition(key: unknown): number {
    return key as number;
  }
}

/** Each of the `count` partitions of `planned` has one row, whose files are among `files`. */
export function withoutCopiedRows(
  planned: RDD<TablePartition>,
  count: number,
  files: readonly ChangedFile[],
  settings: ReadSettings,
): RDD<ChangedPartition> {
  const compared = files.filter(({ change }) => change.isCompared);
  if (compared.length === 0) return planned;
  // The log need not have the number of rows, and few files have more rows than bytes.
  const rowCount = compared.reduce((sum, file) => sum + (file.rowCount ?? file.size), 0);
  const comparisons = Math.max(1, Math.ceil(rowCount / ROWS_PER_COMPARISON));
  const allColumns = {
    ...settings,
    type: undefined,
    schema: undefined,
    columns: undefined,
    badRecords: "fail" as const,
  };
  const key = [...getRandomValues(new Int32Array(HASH_WORDS))];
  const remaining = planned
    .mapPartitionsWithIndex(hashRows.bind(undefined, allColumns, key, comparisons))
    .partitionBy(new ByIndex(comparisons))
    .mapPartitions(cancelCopies)
    .partitionBy(new ByIndex(count));
  return planned.zipPartitions(remaining, withRemainingRows) as RDD<ChangedPartition>;
}

function* hashRows(
  settings: ReadSettings,
  key: readonly number[],
  comparisons: number,
  partition: number,
  planned: Iterable<TablePartition>,
): Generator<[number, HashBlock]> {
  const context = { ...readContext(settings, undefined), reference: undefined };
  for (const { ranges, columns } of planned) {
    for (const [at, range] of ranges.entries()) {
      const { sign, isCompared } = (range.file as ChangedFile).change;
      if (!isCompared) continue;
      for (const [comparison, records] of hashRange(range, columns, context, new RowHash(key), comparisons))
        yield [comparison, { partition, range: at, sign, records }];
    }
  }
}

function* hashRange(
  range: FileRange,
  columns: readonly TableField[],
  context: ReadContext,
  hash: RowHash,
  comparisons: number,
): Generator<[comparison: number, records: Int32Array]> {
  const file = range.file as ChangedFile;
  const view = tableView(file, columns);
  let index = 0;
  const reader = readParquet(range, context, {
    ...view,
    deletionTest(some) {
      const isDeleted = deletionTest(file, some);
      return (row) => {
        index = row;
        return isDeleted?.(row) === true;
      };
    },
  });
  const blocks = new Map<number, { readonly records: Int32Array; length: number }>();
  for (const row of new PulledRows(reader)) {
    hash.compute(file.change.version, row as object);
    const comparison = (hash.words[0]! >>> 1) % comparisons;
    let block = blocks.get(comparison);
    if (block === undefined) {
      block = { records: new Int32Array(BLOCK_RECORDS * RECORD_WORDS), length: 0 };
      blocks.set(comparison, block);
    }
    for (let word = 0; word < HASH_WORDS; word++) block.records[block.length + word] = hash.words[word]!;
    block.records[block.length + HASH_WORDS] = index;
    block.length += RECORD_WORDS;
    if (block.length < block.records.length) continue;
    blocks.delete(comparison);
    yield [comparison, block.records];
  }
  for (const [comparison, { records, length }] of blocks) yield [comparison, records.slice(0, length)];
}

/** Of equal rows, it keeps the last ones of the sign that has more, whatever the order in which they have arrived. */
function* cancelCopies(pairs: Iterable<[number, HashBlock]>): Generator<RemainingRows> {
  const firstRow = ({ records }: HashBlock) => records[HASH_WORDS]! >>> 0;
  const blocks = Array.from(pairs, ([, block]) => block).sort(
    (a, b) => b.partition - a.partition || b.range - a.range || firstRow(b) - firstRow(a),
  );
  const sums = new SignSums(blocks.reduce((count, { records }) => count + records.length / RECORD_WORDS, 0));
  for (const { records, sign } of blocks) {
    for (let at = 0; at < records.length; at += RECORD_WORDS) sums.add(records, at, sign);
  }
  for (const { partition, range, sign, records } of blocks) {
    const rows: number[] = [];
    for (let at = records.length - RECORD_WORDS; at >= 0; at -= RECORD_WORDS) {
      if (sums.take(records, at, sign)) rows.push(records[at + HASH_WORDS]! >>> 0);
    }
    if (rows.length > 0) yield [partition, [range, rows]];
  }
}

/** The sum of the signs of each hash, in a table with linear probing. A Map would need a string for each row. */
class SignSums {
  /** Each slot has a hash and its sum. */
  readonly #slots: Int32Array;
  readonly #isUsed: Uint8Array;

  constructor(rowCount: number) {
    this.#isUsed = new Uint8Array(Math.ceil(1.5 * rowCount) + 1);
    this.#slots = new Int32Array(this.#isUsed.length * RECORD_WORDS);
  }

  add(records: Int32Array, at: number, sign: number): void {
    this.#slots[this.#indexOfSum(records, at)]! += sign;
  }

  /** Returns whether the sum has this sign, and then moves it one step towards 0. */
  take(records: Int32Array, at: number, sign: number): boolean {
    const index = this.#indexOfSum(records, at);
    if (this.#slots[index]! * sign <= 0) return false;
    this.#slots[index]! -= sign;
    return true;
  }

  #indexOfSum(records: Int32Array, at: number): number {
    const slots = this.#slots;
    const capacity = this.#isUsed.length;
    for (let slot = (records[at + 1]! >>> 1) % capacity; ; slot = (slot + 1) % capacity) {
      const start = slot * RECORD_WORDS;
      if (this.#isUsed[slot] === 0) {
        this.#isUsed[slot] = 1;
        for (let word = 0; word < HASH_WORDS; word++) slots[start + word] = records[at + word]!;
      }
      let word = 0;
      while (word < HASH_WORDS && slots[start + word] === records[at + word]) word++;
      if (word === HASH_WORDS) return start + HASH_WORDS;
    }
  }
}

function* withRemainingRows(planned: Iterable<TablePartition>, remaining: Iterable<RemainingRows>) {
  const rangeToRows = new Map<number, number[]>();
  for (const [, [range, rows]] of remaining) {
    const all = rangeToRows.get(range) ?? [];
    rangeToRows.set(range, all);
    all.push(...rows);
  }
  for (const partition of planned) yield { ...partition, rangeToRows };
}

/** Returns the version of each range that has deleted rows which no inserted row has cancelled. */
export function versionsThatRemoveRows({ ranges, rangeToRows }: ChangedPartition): number[] {
  const changes = Array.from(rangeToRows?.keys() ?? [], (at) => (ranges[at]!.file as ChangedFile).change);
  return changes.flatMap(({ sign, version }) => (sign < 0 ? version : []));
}

/** With `addsFields`, each row says whether it was inserted or deleted, and by which commit. */
export function* readChanges(
  settings: ReadSettings,
  addsFields: boolean,
  { ranges, columns, rangeToRows }: ChangedPartition,
  badRecords: BadRecords,
): Generator<object> {
  const context = { ...readContext(settings, undefined), reference: undefined, badRecords };
  for (const [at, range] of ranges.entries()) {
    const file = range.file as ChangedFile;
    const { version, sign, isCompared } = file.change;
    const wanted = Uint32Array.from(rangeToRows?.get(at) ?? []).sort();
    if (isCompared && wanted.length === 0) continue;
    let next = 0;
    const isLeftOut = (row: number) => {
      if (wanted[next] !== row) return true;
      next++;
      return false;
    };
    const reader = readParquet(range, context, {
      ...tableView(file, columns),
      rows: isCompared ? [wanted[0]!, wanted.at(-1)! + 1] : undefined,
      deletionTest: (some) => (isCompared ? isLeftOut : deletionTest(file, some)),
    });
    const _change_type = sign > 0 ? "insert" : "delete";
    for (const row of new PulledRows(reader)) {
      yield addsFields ? { ...(row as object), _change_type, _commit_version: version } : (row as object);
      if (isCompared && next === wanted.length) break;
    }
  }
}
