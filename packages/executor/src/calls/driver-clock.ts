import type { CallsReply } from "@volley/engine/wire/messages.js";
import type { AskDriver } from "./ask-driver.js";

/** The first request may be slow because it opens a connection. */
const FIRST_SAMPLES = 5;

/** A slot's estimate of the driver's time. It is based on the fastest reply, so a delayed reply does not shift it. */
export class DriverClock {
  /** The slot's time minus the driver's. */
  #offsetMs = Number.POSITIVE_INFINITY;

  now(): number {
    return performance.now() - this.#offsetMs;
  }

  /** Sends a request whose reply contains the driver's time, and updates the estimate. */
  ask(ask: AskDriver, request: Parameters<AskDriver>[0]): CallsReply {
    if (this.#offsetMs === Number.POSITIVE_INFINITY) {
      for (let sample = 0; sample < FIRST_SAMPLES; sample++) this.#sample(ask, { op: "clock" });
    }
    return this.#sample(ask, request);
  }

  #sample(ask: AskDriver, request: Parameters<AskDriver>[0]): CallsReply {
    const sentAt = performance.now();
    const reply = ask(request);
    // The driver read its clock between the request and the reply. The lower bound corrects the drift of the clocks.
    this.#offsetMs = Math.max(sentAt - reply.nowMs!, Math.min(this.#offsetMs, performance.now() - reply.nowMs!));
    return reply;
  }
}
