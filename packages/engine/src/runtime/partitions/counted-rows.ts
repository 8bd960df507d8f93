/**
 * Reads a partition that an extra job has counted, such as the input of `zipWithIndex`. Its functions draw the same random
 * numbers as in that job, and the task fails if the count differs all the same.
 */

import { VolleyError } from "../../lib/errors.js";
import { generatorOf, useGenerator } from "../task/task-random.js";

export interface CountedInput {
  /** The id of the node that reads the rows. */
  readonly rddId: number;
  /** The rows of each partition. A partition that is missing was not counted. */
  readonly counts: readonly number[];
  /** The counting stopped at this number. */
  readonly countMax?: number;
}

type Rows = Iterable<unknown> | AsyncIterable<unknown>;

/** Starts the random numbers of the job that counts. */
export function seedCountedInput(rddId: number, partition: number): void {
  useGenerator(generatorOf({ kind: "countedInput", id: rddId, partition }));
}

export function countedRows(rows: Rows, input: CountedInput, partition: number): Rows {
  const generator = generatorOf({ kind: "countedInput", id: input.rddId, partition });
  const { counts, countMax = Number.POSITIVE_INFINITY } = input;
  const expected = counts[partition];
  let count = 0;
  const checked = (result: IteratorResult<unknown>) => {
    if (result.done !== true && count < countMax) count++;
    if (expected !== undefined && (result.done === true ? count < expected : count > expected)) throw changed(expected);
    return result;
  };
  if (Symbol.asyncIterator in rows) {
    const iterator = rows[Symbol.asyncIterator]();
    const next = () => {
      const outer = useGenerator(generator);
      return iterator
        .next()
        .finally(() => useGenerator(outer))
        .then(checked);
    };
    return { [Symbol.asyncIterator]: () => ({ next, return: async () => (await iterator.return?.()) ?? DONE }) };
  }
  const iterator = rows[Symbol.iterator]();
  const next = () => {
    const outer = useGenerator(generator);
    try {
      return checked(iterator.next());
    } finally {
      useGenerator(outer);
    }
  };
  return { [Symbol.iterator]: () => ({ next, return: () => iterator.return?.() ?? DONE }) };
}

const DONE: IteratorResult<unknown> = { done: true, value: undefined };

function changed(expected: number): VolleyError {
  const message = `a partition had ${expected} rows when they were counted, and has another number now. Its functions return different rows each time, so call cache() before this method`;
  return new VolleyError("NONDETERMINISTIC_OUTPUT", message);
}
