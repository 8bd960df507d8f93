/** The map side shared by keyed exchanges: writes each row to the segment of its key's partition. */

import { UNUSED } from "../../analysis/uses.js";
import type { OperatorEmitter } from "../../compiler/emit/operator-emitter.js";
import { constant, tuple } from "../../compiler/ir/expression.js";
import type { SinkFragments } from "../../compiler/operator.js";
import { emitNumPartitions, emitPartition, type KeyedParams } from "./partitioning.js";

/**
 * With `keysOnly`, the values are unused and are not sent.
 *
 * With `separateKeys`, an object shared by a key and its value is deserialized as two objects, so that both can be stored
 * in columns (`groupBy((row) => row.place)`). Use it for operators that build new rows from keys and values, or that
 * drop the keys. Rows that pass through unchanged must keep their shared references.
 *
 * `sharesKeys` needs `separateKeys`, and a reader that calls `restoreKeys`.
 */
export function emitKeyedWrite<P extends KeyedParams>(
  e: OperatorEmitter<P>,
  separateKeys = false,
  keysOnly = false,
  sharesKeys = false,
): SinkFragments {
  const writer = e.let("writer");
  const flags = sharesKeys ? ", true, true" : separateKeys ? ", true" : "";
  e.w.line(`${writer} = t.shuffle.segmentWriter(${emitNumPartitions(e)}${flags});`);
  return {
    use: UNUSED,
    capabilities: ["copiesValues", "writesFields"],
    lower(ir, row) {
      const [key, value] = ir.unpair(row);
      return tuple(ir.materialize(key), keysOnly ? constant(undefined) : value);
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
