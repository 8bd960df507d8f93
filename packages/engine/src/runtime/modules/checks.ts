/** `t.checks` in generated code: validates rows and the results of user functions. */

import { VolleyError } from "../../lib/errors.js";
import { warnOnce } from "../../lib/task-warnings.js";
import { checkedIterable, describeKind } from "../rows/checked-iterable.js";
import { watchPartition, watchRows } from "../task/row-watch.js";

export class RowChecks {
  readonly watchRows = watchRows;
  readonly watchPartition = watchPartition;

  fractionOf(fractions: { get(key: unknown): unknown }, key: unknown): number {
    const fraction = fractions.get(key);
    if (typeof fraction === "number" && fraction >= 0) return fraction;
    throw new VolleyError("INVALID_ARGUMENT", `sampleByKey has no fraction for the key ${describeKind(key)}`);
  }

  unequalZip(): never {
    throw new VolleyError("UNEQUAL_PARTITIONS", "can only zip RDDs with the same number of rows in each partition");
  }

  /** Validates a partition index returned by a user-defined partitioner. */
  checkPartition(partition: unknown, numPartitions: number): number {
    if (Number.isInteger(partition) && (partition as number) >= 0 && (partition as number) < numPartitions)
      return partition as number;
    throw new VolleyError(
      "INVALID_PARTITIONER",
      `getPartition returned ${String(partition)}; it must return an integer from 0 to ${numPartitions - 1}`,
    );
  }

  notAPair(row: unknown): never {
    throw new VolleyError(
      "NOT_A_PAIR",
      `a key-value operator needs [key, value] rows, but received ${describeKind(row)}`,
    );
  }

  notANumber(row: unknown): never {
    throw new VolleyError("NOT_A_NUMBER", `a numeric action needs numbers, but received ${describeKind(row)}`);
  }

  missingValue(row: null | undefined): never {
    throw new VolleyError(
      "NOT_A_NUMBER",
      `min and max need a value in every row, but received ${row}; filter out the missing values, or pass a comparator`,
    );
  }

  /** Throws PROMISE_IN_SYNC_FUNCTION if a function that must be synchronous returned a promise. */
  noPromise(value: unknown): void {
    if (typeof value !== "object" || value === null || typeof (value as { then?: unknown }).then !== "function") return;
    throw new VolleyError(
      "PROMISE_IN_SYNC_FUNCTION",
      "the function returned a promise; use mapAsync, flatMapAsync, filterAsync, foreachAsync, mapPartitionsAsync or foreachPartitionAsync for asynchronous functions",
    );
  }

  /** Validates the iterable returned by a flatMap or mapPartitions function. */
  iterable(value: unknown): Iterable<unknown> {
    this.noPromise(value);
    if (typeof value === "string")
      warnOnce(
        "STRING_FLATTENED",
        "a function passed to flatMap or a similar method returned a string, which has two meanings. Return [text] for one row, or [...text] if you want the characters",
      );
    return checkedIterable(value);
  }

  /** Closes a user's iterator after a failure. Errors from closing are ignored so that the failure is reported. */
  abandon(iterator: Iterator<unknown>): void {
    try {
      iterator.return?.();
    } catch {
      // `for...of` does the same: the first error counts.
    }
  }
}
