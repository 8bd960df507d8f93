/** Warns if `foreach` or `foreachAsync` modifies a row of `parallelize`, because the driver's array does not change. */

import { isClient } from "../../closure/clients.js";
import { StateSnapshot } from "../../closure/state-snapshot.js";
import { originOf } from "../../closure/value-origins.js";
import { isReference } from "../../lib/values/plain-object.js";
import { warnOfModifiedCopy } from "./capture-modified.js";

/** A task compares this many of its first rows, unless the comparisons take longer than this. */
const ROWS_MAX = 1_000;
const TIME_MAX_MS = 20;

type RowFunction = (row: unknown, ...others: never[]) => unknown;

/** Returns a function that calls `f`, and compares its first rows before and after the call. `place` is that of the action. */
export function watchRows<F extends RowFunction>(f: F, place: string, now: () => number): F {
  let rowsLeft = ROWS_MAX;
  let spentMs = 0;
  const timed = <T>(work: () => T): T => {
    const startMs = now();
    const result = work();
    spentMs += now() - startMs;
    return result;
  };
  const mayFill = (value: unknown) => isClient(value, (code) => originOf(code) === "program");
  const watched: RowFunction = (row, ...others) => {
    if (rowsLeft <= 0 || spentMs > TIME_MAX_MS || !isReference(row)) return f(row, ...others);
    rowsLeft--;
    const snapshot = timed(() => new StateSnapshot(row, [], new Set()));
    const compare = () => {
      if (timed(() => snapshot.findChange(false, mayFill)) !== "program") return;
      rowsLeft = 0;
      warnOfModifiedCopy("a row of `parallelize`", place);
    };
    const result = f(row, ...others);
    // The caller handles a rejection, and `onError` may let the job go on with a row that was modified before it.
    if (result instanceof Promise) result.then(compare, compare);
    else compare();
    return result;
  };
  return watched as F;
}
