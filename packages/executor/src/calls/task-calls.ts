/** The host of a task's asynchronous operators: timers that cancellation interrupts, and requests to the driver. */

import { setMaxListeners } from "node:events";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { DELAY_MS_MAX } from "@volley/engine/lib/retry.js";
import type { CallSession } from "@volley/engine/runtime/calls/call-host.js";
import { retryAfterMsOf } from "@volley/engine/runtime/calls/http-errors.js";
import type { TaskCancellation, TaskIo } from "@volley/engine/runtime/task/task-io.js";
import { afterRunningFor, isDebugged } from "../shared/debugging.js";
import type { AskDriver } from "./ask-driver.js";
import { pauseLimits, startWhenBooked, waitForPermit } from "./permits.js";
import { TaskMemoStore } from "./task-memo-store.js";

/** How often a task asks for a range of keys that another task is using. */
const CLAIM_INTERVAL_MS = 100;
/** Tasks replace `Math.random` with a seeded generator, whose sequence must not depend on retries. */
const { random } = Math;

/** `stopping` is aborted once no further call may begin. */
type Cancellation = TaskCancellation & { readonly stopping: AbortSignal };
type Io = TaskIo & Required<Pick<TaskIo, "readObject" | "writeObject">> & { readonly cancellation: Cancellation };

export class TaskCalls {
  readonly #io: Io;
  readonly #ask: AskDriver;

  constructor(io: Io, ask: AskDriver) {
    this.#io = io;
    this.#ask = ask;
  }

  start(): CallSession {
    const { stopping: signal } = this.#io.cancellation;
    const waits = new Waits();
    let booking: Promise<void> = Promise.resolve();
    const close = () => {
      signal.removeEventListener("abort", close);
      waits.interrupt();
    };
    // Each operator of the task adds a listener.
    setMaxListeners(0, signal);
    if (signal.aborted) close();
    else signal.addEventListener("abort", close);
    return {
      close,
      random,
      deadline,
      signal: this.#io.cancellation.signal,
      retryAfterMs: (error) => retryAfterMsOf(error, Date.now()),
      spend: (operatorId, maxCalls) => this.#ask({ op: "spend", operatorId, maxCalls }).isGranted === true,
      reportFailures: (site, rows, error) => {
        if (!signal.aborted)
          this.#ask({ op: "failures", site: site.slice(0, 200), rows, error: error.slice(0, 1_000) });
      },
      reportSeries: (site, rows, limit) =>
        signal.aborted || this.#ask({ op: "series", site: site.slice(0, 200), rows, limit }).isGranted === true,
      sleep: (milliseconds) => waits.sleep(milliseconds),
      withPermit: async (limit, call) => {
        let result: ReturnType<typeof call>;
        await waits.wait((resolve, reject) => {
          const start = () => {
            result = call();
            resolve();
          };
          return waitForPermit(limit, { ask: this.#ask, start, reject });
        });
        return result!;
      },
      withBooking: async (uses, call) => {
        let result: ReturnType<typeof call>;
        // One call books at a time, so that a cancelled task leaves little of the limit reserved.
        booking = booking.then(() =>
          startWhenBooked(
            uses,
            this.#ask,
            (delayMs) => waits.sleep(delayMs),
            () => {
              result = call();
            },
          ),
        );
        await booking;
        return result!;
      },
      pause: (limits, delayMs) => void pauseLimits(limits, delayMs, this.#ask),
      openMemo: async (memo, range) => {
        while (!this.#ask({ op: "claimMemo", memoId: memo.memoId, ...range }).isGranted)
          await waits.sleep(CLAIM_INTERVAL_MS);
        const store = new TaskMemoStore(memo, range, this.#io, this.#ask);
        store.list();
        signal.addEventListener("abort", () => store.hurry());
        return store;
      },
    };
  }
}

/** If the thread was blocked past the deadline, a response that has arrived in the meantime is handled first. */
function deadline(milliseconds: number, expire: () => void): () => void {
  if (isDebugged()) return afterRunningFor(milliseconds, expire);
  const timer = setTimeout(() => setImmediate(expire), milliseconds);
  return () => clearTimeout(timer);
}

class Waits {
  readonly #interrupts = new Set<() => void>();
  #isInterrupted = false;

  /** `begin` starts the wait, and returns a function that abandons it. */
  async wait(begin: (resolve: () => void, reject: (error: unknown) => void) => () => void): Promise<void> {
    if (this.#isInterrupted) throw interrupted();
    let interrupt = () => {};
    await new Promise<void>((resolve, reject) => {
      const abandon = begin(resolve, reject);
      interrupt = () => {
        abandon();
        reject(interrupted());
      };
      this.#interrupts.add(interrupt);
    }).finally(() => this.#interrupts.delete(interrupt));
  }

  sleep(milliseconds: number): Promise<void> {
    return this.wait((resolve) => {
      // A timer may run up to a millisecond early.
      const timer = setTimeout(resolve, Math.min(DELAY_MS_MAX, Math.ceil(milliseconds) + 1));
      return () => clearTimeout(timer);
    });
  }

  interrupt(): void {
    this.#isInterrupted = true;
    for (const interrupt of this.#interrupts) interrupt();
  }
}

function interrupted(): VolleyError {
  return new VolleyError("CANCELLED", "the task was cancelled");
}
