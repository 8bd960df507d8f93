/** Turns the cancellation flags of a running task into AbortSignals. */

import { VolleyError } from "@volley/engine/lib/errors.js";
import type { TaskCancellation } from "@volley/engine/runtime/task/task-io.js";
import { CONTROL } from "../shared/slot-messages.js";

const { load } = Atomics;

export class SlotCancellation implements TaskCancellation {
  onAbandoned: (() => void) | undefined;
  readonly #control: Int32Array;
  readonly #stopping: PolledSignal;
  readonly #aborting: PolledSignal;
  /** A native engine's query is no row, and may take minutes, so it gets no time to end. */
  #hasCalledNative = false;

  constructor(run: number, control: Int32Array) {
    this.#control = control;
    const isCancelled = () => load(control, CONTROL.cancelledRun) === run;
    const mayEndRows = () => load(control, CONTROL.gracefulRun) === run && !this.#hasCalledNative;
    this.#stopping = new PolledSignal(isCancelled);
    this.#aborting = new PolledSignal(() => isCancelled() && !mayEndRows());
  }

  deferTermination(): () => void {
    this.#hasCalledNative = true;
    this.poll();
    Atomics.store(this.#control, CONTROL.hasCalledNative, 1);
    Atomics.add(this.#control, CONTROL.nativeCalls, 1);
    return () => void Atomics.sub(this.#control, CONTROL.nativeCalls, 1);
  }

  get signal(): AbortSignal {
    return this.#aborting.signal;
  }

  /** Is aborted once no further call may begin, which may be before `signal` tells the running ones to stop. */
  get stopping(): AbortSignal {
    return this.#stopping.signal;
  }

  poll(): void {
    this.#stopping.poll();
    this.#aborting.poll();
  }
}

class PolledSignal {
  readonly #isRequested: () => boolean;
  /** Created on first use, because most tasks never ask for their signal. */
  #controller: AbortController | undefined;
  #isAborted = false;

  constructor(isRequested: () => boolean) {
    this.#isRequested = isRequested;
  }

  get signal(): AbortSignal {
    this.#controller ??= this.#createController();
    this.poll();
    return this.#controller.signal;
  }

  poll(): void {
    if (this.#controller === undefined || this.#isAborted || !this.#isRequested()) return;
    this.#isAborted = true;
    this.#controller.abort(new VolleyError("CANCELLED", "the task was cancelled"));
  }

  /** A synchronous loop never lets the thread receive a message, so the signal checks the flag whenever it is read. */
  #createController(): AbortController {
    const controller = new AbortController();
    const { signal } = controller;
    const aborted = () => {
      this.poll();
      return this.#isAborted;
    };
    const throwIfAborted = () => {
      if (aborted()) throw signal.reason;
    };
    Object.defineProperties(signal, { aborted: { get: aborted }, throwIfAborted: { value: throwIfAborted } });
    return controller;
  }
}
