/** `t.tables` in generated code: builds and spills the hash tables of aggregations and joins. */

import type { BatchView, ClassRegistry } from "../../columnar/types.js";
import { KeyIndex } from "../../kernels/hash/key-index.js";
import { groupIdsOf, groupIdsOfColumn } from "../../kernels/hash/pair-columns.js";
import { aggregateOf } from "../../lib/aggregates.js";
import { sampledSize } from "../../lib/memory/row-sampler.js";
import { estimateSize } from "../../lib/memory/size-estimate.js";
import { warnOnce } from "../../lib/task-warnings.js";
import { type AggregateStates, createAggregateStates, roomFor } from "../aggregate/aggregate-states.js";
import { MERGE_REMEDY, ReducerCheck, ZeroCheck } from "../aggregate/reducer-check.js";
import { JoinTable } from "../join/join-table.js";
import { sampleKeyTypes } from "../join/sample-key-types.js";
import { valueCopier } from "../rows/value-copier.js";
import { MemoryWatch } from "../spill/memory-watch.js";
import { SpilledPairs } from "../spill/spilled-pairs.js";
import type { TaskIo } from "../task/task-io.js";

function refuseMerge(message: string): void {
  warnOnce("MERGE_DEPENDS_ON_PARTITIONS", `${message}. ${MERGE_REMEDY}`);
}

export class TaskTables {
  readonly entries = createAggregateStates;
  readonly roomFor = roomFor;
  readonly aggregateOf = aggregateOf;
  readonly #io: TaskIo;
  readonly #classes: ClassRegistry;

  constructor(io: TaskIo, classes: ClassRegistry) {
    this.#io = io;
    this.#classes = classes;
  }

  /** Creates an index that assigns a slot to each distinct key, comparing keys by value. */
  keyIndex(): KeyIndex {
    return new KeyIndex();
  }

  /**
   * Returns the slots for the keys of a batch of pairs, or of a batch whose rows are the keys. The result is valid
   * until the next call. String and tuple keys are not materialized.
   */
  groupIdsOf(keys: KeyIndex, batch: BatchView, arePairs: boolean): Int32Array {
    if (arePairs) return groupIdsOf(keys, batch);
    return groupIdsOfColumn(keys, batch, [], true) ?? keys.groupIdsOf(batch.column());
  }

  /** Returns a function that returns a fresh deep copy of a zero value on each call. */
  copier(value: unknown): () => unknown {
    return valueCopier(value, this.#classes);
  }

  /** Returns a function that fails the action if merging a partial result of `foldByKey` into `zero` changes it. */
  zeroCheck(zero: unknown, merge: (a: unknown, b: unknown) => unknown): (result: unknown) => void {
    const newZero = this.copier(zero);
    const check = new ZeroCheck((result) => merge(newZero(), this.copier(result)()));
    const canMerge = (result: unknown): boolean => {
      try {
        return check.changeOf(result) === undefined;
      } catch {
        // The function takes only single values. If the job needs to merge with it, that call reports the error.
        return false;
      }
    };
    return (result) => {
      if (canMerge(result)) return;
      refuseMerge(
        "foldByKey also merges the results of partitions with its function, and merging one into the initial value changed it. The answer therefore depends on the partitions. Use aggregateByKey(zero, addValue, mergeResults), with a zero that changes nothing",
      );
    };
  }

  mergeRefusal(message: string): () => void {
    return () => refuseMerge(message);
  }

  reducerCheck(f: (a: unknown, b: unknown) => unknown): ReducerCheck {
    return new ReducerCheck(f, refuseMerge);
  }

  /** Appends without spread syntax, which would overflow the stack for a long array. */
  append(to: unknown[], from: readonly unknown[]): void {
    for (let index = 0; index < from.length; index++) to.push(from[index]);
  }

  /** Merges two cogroup entries by appending the values of each side. */
  appendSides(to: (unknown[] | undefined)[], from: readonly (unknown[] | undefined)[]): void {
    from.forEach((values, side) => {
      if (values === undefined) return;
      const known = to[side];
      if (known === undefined) to[side] = values;
      else this.append(known, values);
    });
  }

  memoryWatch(site: number): MemoryWatch {
    return new MemoryWatch(this.#io.memory, site, this.#io.spills.table(site));
  }

  /** Measures a row that has just been added to a table. Returns the number of rows until the next one. */
  sampleRow(watch: MemoryWatch, keys: KeyIndex, groupId: number, value: unknown): number {
    return watch.sample(groupId, keys.sizeAt(groupId) + sampledSize(value));
  }

  /** Whether a table of keys and entries has outgrown the task's memory. */
  mustSpill(watch: MemoryWatch, rows: number, keys: KeyIndex, entries: AggregateStates): boolean {
    const sizeOf = (index: number) => keys.sizeAt(index) + estimateSize(entries.at(index));
    return watch.mustSpill(rows, keys.size, sizeOf, keys.isFull);
  }

  /** Spills a table to disk, bucketed by key. Creates the SpilledPairs on the first call. */
  spill(spilled: SpilledPairs | undefined, keys: KeyIndex, entries: AggregateStates): SpilledPairs {
    const to = spilled ?? new SpilledPairs(this.#io, this.#classes);
    to.add({
      count: keys.size,
      keyAt: (index) => keys.keyAt(index),
      valueAt: (index) => entries.at(index),
      table: keys,
    });
    return to;
  }

  /** Records the key types of one input of an operator that matches keys. */
  sampleKeys(site: number, input: number, batch: BatchView): void {
    sampleKeyTypes(this.#io, site, input, batch);
  }

  /** Creates the hash table for the build side of a join. */
  joinTable(site: number, hasValues: boolean, isOuter?: boolean): JoinTable {
    return new JoinTable(this.#io, this.#classes, site, hasValues, isOuter);
  }
}
