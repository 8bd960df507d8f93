/** The runtime of mapPartitionsAsync and foreachPartitionAsync. */

import { VolleyError } from "../../lib/errors.js";
import { TaskContext } from "../task/task-context.js";
import type { TaskIo } from "../task/task-io.js";

type Rows = Iterable<unknown> | AsyncIterable<unknown>;

export interface AsyncPartitionOptions {
  /** The function reads its rows only with `for await`, so asynchronous input does not have to be buffered. */
  readonly streamsInput: boolean;
  /** The function is called for its effects, and its result is dropped. */
  readonly ignoresResult: boolean;
}

/** Calls `f` with the rows of one partition and yields the rows of its result. */
export async function* mapPartitionAsync(
  input: Rows,
  f: (rows: unknown, context: TaskContext | undefined) => unknown,
  { streamsInput, ignoresResult }: AsyncPartitionOptions,
  io: TaskIo,
): AsyncGenerator<unknown> {
  const source = Symbol.asyncIterator in input && !streamsInput ? await buffered(input) : input;
  const iterator = Symbol.asyncIterator in source ? source[Symbol.asyncIterator]() : source[Symbol.iterator]();
  const next = () => {
    io.checkCancelled();
    return iterator.next();
  };
  // There is no `return` method, so the function can leave one loop and read the remaining rows in another.
  const asyncRows = { next: async () => next(), [Symbol.asyncIterator]: () => asyncRows };
  const rows = Object.assign(Object.create(Iterator.prototype), { next, [Symbol.asyncIterator]: () => asyncRows });
  try {
    const result = await f(rows, TaskContext.get());
    if (ignoresResult) return;
    for await (const row of checkedRows(result)) {
      io.checkCancelled();
      yield row;
    }
  } finally {
    await iterator.return?.();
  }
}

async function buffered(input: AsyncIterable<unknown>): Promise<Iterable<unknown>> {
  const rows: unknown[] = [];
  for await (const row of input) rows.push(row);
  return rows;
}

function checkedRows(result: unknown): Rows {
  const methods = (result ?? {}) as Partial<Iterable<unknown> & AsyncIterable<unknown>>;
  if (typeof (methods[Symbol.asyncIterator] ?? methods[Symbol.iterator]) === "function") return result as Rows;
  throw new VolleyError(
    "NOT_ITERABLE",
    `the function must return an async iterable or a promise of an iterable, but its result is ${result === null ? "null" : `of type ${typeof result}`}; use foreachPartitionAsync if it produces no rows`,
  );
}
