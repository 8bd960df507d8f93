/** The runtime of the asynchronous operators without `memoize`. */

import type { RowRun } from "../stealing/row-run.js";
import type { TaskIo } from "../task/task-io.js";
import { Caller, type CallSettings, outputOf } from "./caller.js";

type Rows<T> = Iterable<T> | AsyncIterable<T>;

/** Yields the output of each call, in the order of the rows. `run` is given if the operator starts one. */
export async function* callRows(
  rows: Rows<unknown>,
  f: (argument: unknown) => unknown,
  settings: CallSettings,
  io: TaskIo,
  run?: RowRun,
): AsyncGenerator<readonly unknown[]> {
  const { kind, chunkSize } = settings;
  const caller = new Caller(f, settings, io, run?.calls);
  const { scan } = caller;
  scan.follow(() => scan.shareOfInput);
  const outputsOf = async (chunk: readonly unknown[]): Promise<unknown[]> => {
    const outputs: unknown[] = [];
    await caller.call(caller.begin(chunk), async (part, outcome) => {
      for (const [index, { row }] of part.entries()) {
        const value = outcome.values === undefined ? await caller.recover(outcome.error, row) : outcome.values[index];
        if (kind !== "filter" || value) outputs.push(outputOf(kind, row, value));
      }
    });
    return outputs;
  };
  try {
    if (chunkSize !== undefined) yield* caller.inOrder(chunksOf(rows, chunkSize), outputsOf);
    else if (run === undefined) yield* caller.inOrder(rows, (row) => outputsOf([row]));
    else {
      // Calls begin before the outputs of earlier ones have been passed on.
      const positions: number[] = [];
      const call = (row: unknown) => {
        const position = run.positionAfter(positions.at(-1) ?? run.position);
        positions.push(position);
        return run.callAsync(position, () => outputsOf([row]));
      };
      for await (const outputs of caller.inOrder(rows, call)) {
        run.position = positions.shift() as number;
        yield outputs;
      }
    }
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
