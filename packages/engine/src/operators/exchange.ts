/** The writing half that exchanges by key share: each row goes to the segment of its key's partition. */

import type { OperatorEmitter } from "../compiler/emit/operator-emitter.js";
import { constant, tuple } from "../compiler/ir/expression.js";
import type { SinkFragments } from "./operator.js";
import { emitNumPartitions, emitPartition, type KeyedParams } from "./partitioning.js";

/**
 * `keysOnly`: nobody asks for the values, and none is sent.
 *
 * `keysApart`: an object that a key shares with its value comes back as two, so that both may lie in columns (`groupBy((row) => row.place)`). For what makes
 * new rows of keys and values, or drops the keys; rows that come out as they went in keep what they share.
 */
export function emitKeyedWrite<P extends KeyedParams>(
  e: OperatorEmitter<P>,
  keysApart = false,
  keysOnly = false,
): SinkFragments {
  const writer = e.let("writer");
  e.w.line(`${writer} = t.segmentWriter(${emitNumPartitions(e)}${keysApart ? ", true" : ""});`);
  return {
    capabilities: ["copiesValues", "writesFields"],
    lower(ir, row) {
      const [key, value] = ir.unpair(row);
      return tuple(ir.materialize(key), keysOnly ? constant(undefined) : value);
    },
    row(row) {
      const [keyPart, value] = e.pair(row);
      const key = e.materialize(keyPart);
      e.mark(tuple(key, value));
      e.writeSegment(writer, emitPartition(e, key.name), tuple(key, value));
    },
    end: () => `${writer}.finish()`,
  };
}
