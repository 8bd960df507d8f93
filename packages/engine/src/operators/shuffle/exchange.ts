/** The map side shared by keyed exchanges: writes each row to the segment of its key's partition. */

import { ESCAPES, UNUSED, useOfElement } from "../../analysis/uses.js";
import type { Bypass, HashAggregate } from "../../compiler/emit/hash-aggregate.js";
import type { OperatorEmitter } from "../../compiler/emit/operator-emitter.js";
import { constant, type Expression, tuple, type Variable } from "../../compiler/ir/expression.js";
import type { SinkFragments } from "../../compiler/operator.js";
import { emitHashPartitions, emitNumPartitions, emitPartition, type KeyedParams } from "./partitioning.js";

export interface KeyedWriteOptions {
  /**
   * An object shared by a key and its value is deserialized as two objects, so that both can be stored in columns
   * (`groupBy((row) => row.place)`). Use it for operators that build new rows from keys and values, or that drop the keys.
   * Rows that pass through unchanged must keep their shared references.
   */
  readonly separateKeys?: boolean | undefined;
  /** The values are unused and are not sent. */
  readonly keysOnly?: boolean | undefined;
  /** Needs `separateKeys`, and a reader that calls `restoreKeys`. */
  readonly sharesKeys?: boolean | undefined;
}

/** `use` is what the next stage needs of each pair. */
export function emitKeyedWrite<P extends KeyedParams>(
  e: OperatorEmitter<P>,
  { separateKeys = false, keysOnly = false, sharesKeys = false }: KeyedWriteOptions = {},
  use = ESCAPES,
): SinkFragments {
  const writer = e.let("writer");
  const flags = sharesKeys ? ", true, true" : separateKeys ? ", true" : "";
  e.w.line(`${writer} = t.shuffle.segmentWriter(${emitNumPartitions(e)}${flags});`);
  return {
    use: UNUSED,
    capabilities: ["copiesValues", "writesFields"],
    lower(ir, row) {
      // A key that may refer to its value is pruned together with it.
      const [key, value] = ir.unpair(separateKeys ? row : ir.prune(row, use));
      if (keysOnly) return tuple(ir.materialize(key), constant(undefined));
      return tuple(ir.materialize(key), separateKeys ? ir.prune(value, useOfElement(use, 1)) : value);
    },
    row(row) {
      const [keyPart, value] = e.pair(row);
      const key = e.materialize(keyPart);
      e.mark(tuple(key, value));
      e.w.line(`${writer}.sampler.add(${key.name});`);
      e.writeSegment(writer, emitPartition(e, key.name), tuple(key, value));
    },
    end: () => `${writer}.finish()`,
  };
}

/** The map side of an exchange that aggregates in `table` first, and sends one state per key. `check` names a `ReducerCheck`. */
export function emitCombinedWrite<P extends KeyedParams>(
  e: OperatorEmitter<P>,
  table: HashAggregate<P>,
  check?: string,
): { readonly bypass: Bypass; end(): string } {
  const writer = e.let("writer");
  e.w.line(`${writer} = t.shuffle.segmentWriter(${emitNumPartitions(e)}, true);`);
  const writePair = (key: Expression, combiner: Variable): void => {
    const k = e.materialize(key);
    e.writeSegment(writer, emitPartition(e, k.name), tuple(k, combiner));
  };
  const numPartitions = emitHashPartitions(e);
  const writeTable = (keys: string, states: string): void => {
    table.packStates();
    if (check !== undefined) e.w.line(`${states} = ${check}.markedStates(${keys}, ${states});`);
    if (numPartitions === undefined) return table.forEachInTable(writePair);
    e.w.line(`t.shuffle.writeTable(${writer}, ${keys}, ${states}, ${numPartitions});`);
  };
  return {
    bypass: { row: writePair, table: writeTable },
    end() {
      table.forEachTable(writeTable);
      return `${writer}.finish()`;
    },
  };
}
