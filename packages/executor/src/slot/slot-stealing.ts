/** A slot's side of work stealing, which the main thread coordinates. */

import type { Failure } from "@volley/engine/lib/errors.js";
import type { OwnerStep, StealingHost } from "@volley/engine/runtime/stealing/stealing-host.js";
import { errorOf, failureOf } from "../shared/failure.js";
import type { SlotChannel } from "../shared/slot-channel.js";
import type { StealingRequest } from "../shared/slot-messages.js";
import { runQueueMs } from "./run-queue-time.js";

const { nodeTiming } = performance;

export function stealingHostOf(channel: SlotChannel): StealingHost {
  const ask = <T>(request: StealingRequest): T => {
    // A cancellation only interrupts a wait that has already begun.
    channel.checkCancelled();
    return channel.ask({ op: "stealing", request }).answer as T;
  };
  return {
    idleMs: () => nodeTiming.idleTime,
    runQueueMs,
    open: (offer) => ask({ step: "open", offer }),
    add: (offerId, rows) => ask({ step: "add", offerId, rows }),
    claim: (offerId, rowsMax) => ask({ step: "claim", offerId, rowsMax }),
    close: (offerId) => ask({ step: "close", offerId }),
    finish(offerId, result) {
      const sent = result.kind === "failed" ? { ...result, error: failureOf(result.error) } : result;
      ask({ step: "finish", offerId, result: sent });
    },
    next(offerId, rowsMax, reading) {
      const step = ask<OwnerStep>({ step: "next", offerId, rowsMax, reading });
      if (step.kind === "result" && step.result.kind === "failed") throw errorOf(step.result.error as Failure);
      return step;
    },
  };
}
