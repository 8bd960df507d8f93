import { assert } from "@volley/engine/lib/assert.js";
import { INT32_MAX } from "@volley/engine/lib/math/int32.js";

/** The timer only has to exist. With this delay it practically never fires. */
const FOREVER_MS = INT32_MAX;

/** Keeps Node's event loop alive while acquired. The driver's sockets and child processes are all unref'd. */
export class EventLoopHold {
  #holders = 0;
  #timer: NodeJS.Timeout | undefined;

  acquire(): void {
    if (this.#holders++ === 0) this.#timer = setInterval(() => {}, FOREVER_MS);
  }

  release(): void {
    assert(this.#holders > 0, "release() is not called more often than acquire()");
    if (--this.#holders === 0) clearInterval(this.#timer);
  }
}
