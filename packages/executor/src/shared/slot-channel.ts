/** The slot's side of a synchronous call: sends a request to the main thread and blocks until the reply arrives. */

import { type MessagePort, receiveMessageOnPort } from "node:worker_threads";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { errorOf } from "./failure.js";
import { CONTROL, type FromSlot, type ReplyMessage, type SlotReplies, type SlotRequest } from "./slot-messages.js";

export class SlotChannel {
  readonly #post: (message: FromSlot) => void;
  readonly #replyPort: MessagePort;
  readonly #control: Int32Array;
  // Captured before any user code runs, because user code may replace them in this thread.
  readonly #wait = Atomics.wait;
  readonly #load = Atomics.load;
  #call = 0;
  #run = 0;

  constructor(post: (message: FromSlot) => void, answers: MessagePort, control: Int32Array) {
    this.#post = post;
    this.#replyPort = answers;
    this.#control = control;
  }

  /** Sets the run whose cancellation `checkCancelled` looks for. */
  begin(run: number): void {
    this.#run = run;
  }

  get run(): number {
    return this.#run;
  }

  get cancelled(): boolean {
    return this.#load(this.#control, CONTROL.cancelledRun) === this.#run;
  }

  checkCancelled(): void {
    if (this.cancelled) throw new VolleyError("CANCELLED", "the task was cancelled");
  }

  post(message: FromSlot): void {
    this.#post(message);
  }

  /** Blocks until the main thread replies. Throws if the reply is an error. */
  ask<R extends SlotRequest>(request: R): SlotReplies[R["op"]] {
    const call = ++this.#call;
    this.#post({ type: "call", call, request });
    for (;;) {
      const seen = this.#load(this.#control, CONTROL.answers);
      const received = receiveMessageOnPort(this.#replyPort);
      if (received === undefined) {
        this.#wait(this.#control, CONTROL.answers, seen);
        continue;
      }
      const answer = received.message as ReplyMessage;
      // Skip a stale reply to an abandoned call from an earlier task.
      if (answer.call !== call) continue;
      if ("failure" in answer) throw errorOf(answer.failure);
      return answer.value as SlotReplies[R["op"]];
    }
  }
}
