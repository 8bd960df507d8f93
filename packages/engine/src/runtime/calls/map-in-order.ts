import { estimateSize } from "../../lib/memory/size-estimate.js";
import type { TaskIo } from "../task/task-io.js";

/** No further call overtakes a slow one while the results that wait for it take this much memory. */
const WAITING_BYTES_MAX = 16 << 20;

export interface OrderLimits {
  /** The maximum number of unsettled calls. */
  readonly concurrency: number;
  /** The maximum number of calls whose results have not been yielded. Above `concurrency`, others overtake a slow call. */
  readonly window: number;
  /** Receives each new call, and may delay the next one. */
  readonly pace?: ((call: Promise<unknown>) => Promise<void> | undefined) | undefined;
}

interface Pending<U> {
  readonly result: Promise<U>;
  isSettled: boolean;
  /** The size of the result, if it has to wait for an earlier one. */
  bytes: number;
}

function sizeOf(result: unknown): number {
  try {
    return estimateSize(result);
  } catch {
    return 0; // a getter has thrown, which it does again, as the row's error, if the row is serialized
  }
}

/**
 * Calls `f` for each item concurrently, and yields the results in the order of the items. No call starts after one has
 * failed. `interrupt` is called if the iteration ends while calls are pending.
 */
export async function* mapInOrder<T, U>(
  items: Iterable<T> | AsyncIterable<T>,
  f: (item: T) => Promise<U>,
  { concurrency, window, pace }: OrderLimits,
  io: TaskIo,
  interrupt: () => void,
): AsyncGenerator<U> {
  // A ring would save the shifts, but the window is small and the calls are asynchronous.
  const pending: Pending<U>[] = [];
  let active = 0;
  let waitingBytes = 0;
  let hasFailed = false;
  let wake: (() => void) | undefined;
  const start = (item: T): Promise<U> => {
    const call = { result: f(item), isSettled: false, bytes: 0 };
    const settle = (value?: U) => {
      if (pending[0] !== call) call.bytes = sizeOf(value);
      waitingBytes += call.bytes;
      call.isSettled = true;
      active--;
      wake?.();
    };
    // A rejection is rethrown when its turn comes.
    call.result.then(settle, () => {
      hasFailed = true;
      settle();
    });
    active++;
    pending.push(call);
    return call.result;
  };
  const next = async (): Promise<U> => {
    const value = await pending[0]!.result;
    waitingBytes -= pending.shift()!.bytes;
    return value;
  };
  try {
    for await (const item of items) {
      io.checkCancelled();
      if (hasFailed) break;
      const call = start(item);
      const delay = pace?.(call);
      if (delay !== undefined) await delay;
      while (pending.length > 0) {
        const isFull = pending.length >= window || (waitingBytes > WAITING_BYTES_MAX && pending.length >= concurrency);
        if (hasFailed || isFull || pending[0]!.isSettled) yield await next();
        else if (active < concurrency) break;
        else await new Promise<void>((resolve) => (wake = resolve));
      }
    }
    while (pending.length > 0) yield await next();
  } finally {
    // No call may keep running after the partition has failed or been abandoned.
    if (pending.length > 0) interrupt();
    await Promise.allSettled(pending.map(({ result }) => result));
  }
}
