/** The part of the task runtime that looks into batches, and carries keys between batches and tables. */

import { BlockWriter } from "../columnar/block-writer.js";
import { isFieldOf } from "../columnar/column-batch.js";
import { type ColumnNumbers, TextNumbers, ValueNumbers } from "../columnar/column-numbers.js";
import { elementRows } from "../columnar/element-rows.js";
import { KeyColumn } from "../columnar/key-column.js";
import type { KeyIndex } from "../columnar/key-index.js";
import { hasPairs, keysOf, slotsOf, slotsOfColumn, valuesOf } from "../columnar/pair-columns.js";
import { textMatches, valueMatches } from "../columnar/text-matches.js";
import type { BatchView, Element, Matches, RowSource } from "../columnar/types.js";
import { apart } from "../lib/apart.js";
import { hashKey, hashPair, hashRecord, partitionOfHash } from "../lib/hash.js";
import { keysEqual } from "../lib/keys-equal.js";
import { rangeOf } from "../rdd/partitioner.js";
import { ChunkedRows, emptyChunk } from "./chunked-rows.js";
import type { AnyEntries } from "./entries.js";
import { JoinTable } from "./join-table.js";
import type { SegmentWriter } from "./segment-writer.js";
import { readSide, type Side } from "./side-table.js";
import { TaskFiles } from "./task-files.js";
import { writeTable } from "./write-table.js";

export class TaskBatches extends TaskFiles {
  readonly hash = hashKey;
  readonly hashPair = hashPair;
  readonly hashRecord = hashRecord;
  readonly partitionOfHash = partitionOfHash;
  readonly rangeOf = rangeOf;
  readonly keysEqual = keysEqual;
  readonly emptyChunk = emptyChunk;

  /** The rows of chunks. */
  oneByOne(chunks: Generator<readonly unknown[], void>): ChunkedRows {
    return new ChunkedRows(chunks);
  }

  /** One row of a batch, for an error message. */
  rowOf(batch: BatchView | undefined, index: number): unknown {
    return batch?.rows()[index];
  }

  get hasElements(): typeof hasElements {
    return nextHasElements();
  }

  get hasFields(): typeof hasFields {
    return nextHasFields();
  }

  /** Whether every row of a batch, or what lies in it at `path`, is an array of two elements, each in a column of its own. */
  hasPairs(batch: BatchView, path?: readonly (number | string)[]): boolean {
    return hasPairs(batch, path);
  }

  /** Whether these elements inside of elements lie in columns of their own. */
  hasColumns(batch: BatchView, paths: readonly (readonly (number | string)[])[]): boolean {
    return paths.every((path) => {
      const shape = batch.shapeOf(path.slice(0, -1));
      const key = path.at(-1);
      if (typeof key === "number") return shape.kind === "tuple" && key < shape.width;
      return key !== undefined && isFieldOf(shape, key);
    });
  }

  /** In which rows an element is a text: where `codes` has `code`. */
  matches(batch: BatchView, element: Element, text: string): Matches {
    const coded = batch.codedTexts?.(element, text !== "");
    if (coded !== undefined) return coded.texts.matches(coded.codes, text);
    const texts = batch.texts?.(element);
    return {
      codes: texts === undefined ? valueMatches(batch.column(element), text) : textMatches(texts, text),
      code: 1,
    };
  }

  /** The side of a join that is held in memory. */
  joinTable(site: number, hasValues: boolean): JoinTable {
    return new JoinTable(this.io, this.classes, site, hasValues);
  }

  /** The side of a join that is small enough to be whole in each task. */
  side(site: number, batches: Iterable<BatchView>, hasValues: boolean): Side {
    return readSide(this.io, site, batches, hasValues);
  }

  /** For an element of which numbers are to be made. */
  numbers(batch: BatchView, element: Element): ColumnNumbers {
    const texts = batch.codedTexts?.(element) ?? batch.texts?.(element);
    return texts === undefined ? new ValueNumbers(batch.column(element)) : new TextNumbers(texts);
  }

  /** For an element that goes on as a row. */
  elementRows(batch: BatchView, element: number): RowSource {
    return elementRows(batch, element);
  }

  /** For an element that is looked up in tables. */
  keyColumn(batch: BatchView, element: Element): KeyColumn {
    return new KeyColumn(batch, element);
  }

  /** Keys of a batch of pairs that a keyed exchange wrote. */
  keysOf(batch: BatchView): ArrayLike<unknown> {
    return keysOf(batch);
  }

  valuesOf(batch: BatchView): ArrayLike<unknown> {
    return valuesOf(batch);
  }

  /** The key of a pair that a keyed exchange wrote, for an error message. */
  keyOf(batch: BatchView | undefined, index: number): unknown {
    return batch === undefined ? undefined : keysOf(batch)[index];
  }

  /** Slots of the keys of a batch of pairs, or of a batch whose rows are the keys; good until the next call. Strings and tuples are not made for it. */
  slotsOf(keys: KeyIndex, batch: BatchView, arePairs: boolean): Int32Array {
    if (arePairs) return slotsOf(keys, batch);
    return slotsOfColumn(keys, batch, [], true) ?? keys.slotsOf(batch.column());
  }

  /** Writes a table of keys and combiners to the segments of the keys' hash partitions. */
  writeTable(writer: SegmentWriter, keys: KeyIndex, entries: AnyEntries, numPartitions: number): void {
    if (Array.isArray(entries)) for (const entry of entries) if (typeof entry === "object") this.noPromise(entry);
    writeTable(writer, keys, entries, numPartitions);
  }

  /** The same for keys alone. */
  writeKeys(writer: SegmentWriter, keys: KeyIndex, numPartitions: number): void {
    writeTable(writer, keys, undefined, numPartitions);
  }

  /** A table as a task's result: rows `[key, entry]`, which are not made. */
  tableBlock(keys: KeyIndex, entries: readonly unknown[]): Uint8Array {
    const writer = new BlockWriter(this.classes, { allocate: (length) => this.io.allocate(length) });
    for (let slot = 0; slot < entries.length; slot++) writer.pushPair(keys.keyAt(slot), entries[slot]);
    return writer.finish();
  }
}

/** Whether every row of a batch is an array with at least so many elements, each in a column of its own. */
function hasElements(batch: BatchView, width: number): boolean {
  return batch.shape.kind === "tuple" && batch.shape.width >= width;
}

/** Whether every row of a batch is an object, and these fields lie in columns; a plain one that lacks some has undefined there. */
function hasFields(batch: BatchView, fields: readonly string[]): boolean {
  return fields.every((field) => isFieldOf(batch.shape, field));
}

const [nextHasElements, nextHasFields] = [apart(hasElements), apart(hasFields)];
