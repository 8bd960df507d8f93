/** Turns the cancellation flag of a running task into an AbortSignal. */

import { VolleyError } from "@volley/engine/lib/errors.js";
import type { TaskCancellation } from "@volley/engine/runtime/task/task-io.js";
import { CONTROL } from "../shared/slot-messages.js";

export class SlotCancellation implements TaskCancellation {
  onAbandoned: (() => void) | undefined;
  readonly #isRequested: () => boolean;
  readonly #control: Int32Array;
  /** Created on first use, because most tasks never ask for their signal. */
  #controller: AbortController | undefined;
  #isAborted = false;

  constructor(isRequested: () => boolean, control: Int32Array) {
    this.#isRequested = isRequested;
    this.#control = control;
  }

  deferTermination(): () => void {
    Atomics.store(this.#control, CONTROL.hasCalledNative, 1);
    Atomics.add(this.#control, CONTROL.nativeCalls, 1);
    return () => void Atomics.sub(this.#control, CONTROL.nativeCalls, 1);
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
