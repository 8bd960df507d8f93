/** Passes what the slots of a local executor print to the driver, in order, with one message in flight at a time. */

import type { OutputChunk, Terminals } from "@volley/engine/wire/executor-config.js";

/** A message and its confirmation cost about 0.4 ms of CPU time, so the lines of this long after one share the next. */
const PAUSE_MS = 10;

export class OutputRelay {
  readonly terminals: Terminals;
  readonly #send: (chunks: OutputChunk[]) => void;
  #waiting: OutputChunk[] = [];
  #onWaitingWritten: (() => void)[] = [];
  /** The callbacks of the message in flight. */
  #onSentWritten: (() => void)[] = [];
  #pause: NodeJS.Timeout | undefined;
  #isUrgent = false;

  constructor(terminals: Terminals, send: (chunks: OutputChunk[]) => void) {
    this.terminals = terminals;
    this.#send = send;
  }

  /** The slots limit how much waits here, by counting the bytes that `onWritten` has not confirmed. */
  write(chunk: OutputChunk, onWritten: () => void): void {
    const last = this.#waiting.at(-1);
    if (last?.stream === chunk.stream) last.latin1 += chunk.latin1;
    else this.#waiting.push({ ...chunk });
    this.#onWaitingWritten.push(onWritten);
    if (this.#pause === undefined) this.#sendWaiting();
  }

  /** Sends what waits without a pause, because a slot cannot go on before that is written, or has ended. */
  flush(): void {
    this.#isUrgent = this.#waiting.length > 0;
    this.#sendWaiting();
  }

  /** The driver has written the last message. */
  confirm(): void {
    for (const onWritten of this.#onSentWritten.splice(0)) onWritten();
    if (this.#isUrgent) {
      this.#sendWaiting();
      return;
    }
    this.#pause = setTimeout(() => {
      this.#pause = undefined;
      this.#sendWaiting();
    }, PAUSE_MS).unref();
  }

  #sendWaiting(): void {
    if (this.#waiting.length === 0 || this.#onSentWritten.length > 0) return;
    clearTimeout(this.#pause);
    this.#pause = undefined;
    this.#isUrgent = false;
    this.#send(this.#waiting);
    this.#onSentWritten = this.#onWaitingWritten;
    this.#waiting = [];
    this.#onWaitingWritten = [];
  }
}
