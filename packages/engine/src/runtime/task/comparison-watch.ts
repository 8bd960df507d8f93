/**
 * Warns if a task compares an object with its copy by identity. The driver wraps the operands of the comparisons that are
 * at risk in these calls, which return their argument, so the result of a comparison never changes.
 */

import { RUNNING_TASK_IO, warnOnce } from "../../lib/task-warnings.js";
import type { CapturedObjects } from "../../lib/values/captured-objects.js";
import { COPY_ADVICE, isCopy } from "../../lib/values/is-copy.js";
import { ownValue } from "../../lib/values/own-value.js";
import { isObject } from "../../lib/values/plain-object.js";

/** A task checks this many pairs of objects, and then only a sample, because comparisons may be its inner loop. */
const FREE_CHECKS = 20_000;
/** It is a prime, so that the sample does not follow the period of a loop. */
const COMPARISONS_PER_CHECK = 211;

const thread = globalThis as { [RUNNING_TASK_IO]?: { copyChecks?: CopyChecks | undefined } };
/** The source text of the comparison whose first operand was evaluated last, unless that operand is a primitive. */
let pendingText: string | undefined;
let pendingOperand: unknown;

export const comparisonWatch = {
  /** Wraps the left operand, the discriminant of a `switch`, or the collection that is searched, to which `keys` lead. */
  first<T>(text: string, value: T, keys?: readonly string[]): T {
    pendingText = isObject(value) ? text : undefined;
    if (pendingText !== undefined) pendingOperand = keys === undefined ? value : keys.reduce<unknown>(ownValue, value);
    return value;
  },

  /** Wraps the right operand, or the value of a `case`. */
  second<T>(text: string, value: T): T {
    if (pendingText !== text || !isObject(value)) return value;
    const checks = thread[RUNNING_TASK_IO]?.copyChecks;
    if (checks?.takeTurn() === true) checks.check(text, [pendingOperand], value);
    return value;
  },

  /** Wraps the value that a collection is searched for. */
  sought<T>(text: string, value: T): T {
    if (pendingText !== text || !isObject(value)) return value;
    const checks = thread[RUNNING_TASK_IO]?.copyChecks;
    if (checks?.takeTurn() === true) checks.check(text, entriesIfMissing(pendingOperand, value), value);
    return value;
  },
};

/** A subclass of a collection may compare by value, so it is not checked. */
function entriesIfMissing(collection: unknown, value: object): Iterable<unknown> {
  if (Array.isArray(collection) && collection.constructor === Array)
    return collection.includes(value) ? [] : collection;
  if (collection instanceof Map && collection.constructor === Map)
    return collection.has(value) ? [] : collection.keys();
  if (collection instanceof Set && collection.constructor === Set) return collection.has(value) ? [] : collection;
  return [];
}

/** The checks of one task. */
export class CopyChecks {
  readonly #captured: CapturedObjects;
  /** Each comparison adds one, and each check costs `COMPARISONS_PER_CHECK`. */
  #credit = FREE_CHECKS * COMPARISONS_PER_CHECK;

  constructor(captured: CapturedObjects) {
    this.#captured = captured;
  }

  /** Counts a comparison, and returns whether it is to be checked. */
  takeTurn(): boolean {
    this.#credit++;
    return this.#credit > 0;
  }

  check(text: string, others: Iterable<unknown>, value: object): void {
    const holder = this.#captured.holderOf(value);
    for (const other of others) {
      this.#credit -= COMPARISONS_PER_CHECK;
      // Two entries of a table may be equal, and are then distinct on the driver too.
      if (!isObject(other) || (holder !== undefined && holder === this.#captured.holderOf(other))) continue;
      if (!isCopy(other, value)) continue;
      warnOnce(
        "COPY_COMPARED",
        `\`${text}\` does not match two objects that are equal but not identical. ${COPY_ADVICE}`,
      );
    }
  }
}
