/** The runtime of the asynchronous operators without `memoize`. */

import type { TaskIo } from "../task/task-io.js";
import { Caller, type CallSettings, outputOf } from "./caller.js";

type Rows<T> = Iterable<T> | AsyncIterable<T>;

/** Yields the output of each call, in the order of the rows. */
export async function* callRows(
  rows: Rows<unknown>,
  f: (argument: unknown) => unknown,
  settings: CallSettings,
  io: TaskIo,
): AsyncGenerator<readonly unknown[]> {
  const { kind, chunkSize } = settings;
  const caller = new Caller(f, settings, io);
  const { scan } = caller;
  scan.follow(() => scan.shareOfInput);
  let position = 0;
  const outputsOf = async (chunk: readonly unknown[]): Promise<unknown[]> => {
    const outputs: unknown[] = [];
    scan.skip(chunk.length);
    scan.finish(0);
    await caller.call(
      chunk.map((row) => ({ row, position: position++ })),
      async (part, outcome) => {
        for (const [index, { row }] of part.entries()) {
          const value = outcome.values === undefined ? await caller.recover(outcome.error, row) : outcome.values[index];
          if (kind !== "filter" || value) outputs.push(outputOf(kind, row, value));
        }
      },
    );
    return outputs;
  };
  try {
    yield* chunkSize === undefined
      ? caller.inOrder(rows, (row) => outputsOf([row]))
      : caller.inOrder(chunksOf(rows, chunkSize), outputsOf);
  } finally {
    caller.close();
  }
}

export async function* chunksOf<T>(rows: Rows<T>, size: number): AsyncGenerator<T[]> {
  let chunk: T[] = [];
  for await (const row of rows) {
    if (chunk.push(row) < size) continue;
    yield chunk;
    chunk = [];
  }
  if (chunk.length > 0) yield chunk;
}
