/** The calls of actions that are in progress, from their capture to their outcome, and how they are cancelled. */

import type { CallSite } from "@volley/engine/lib/call-sites/call-site.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import type { RowKeeping } from "@volley/engine/lineage/kept-rows.js";
import type { JobEnd } from "@volley/engine/plan/shuffle-pruning.js";
import type { JobRequest } from "@volley/engine/rdd/rdd-context.js";
import { onceAborted } from "../runtime/signal-fan-out.js";
import { ResultUse } from "../stored/result-use.js";
import type { StoredResults } from "../stored/stored-results.js";
import type { JobCapture } from "./job-capture.js";

/** Group, tags and pool of the async context in which an action was called. */
export interface JobLabels {
  readonly pool: string;
  readonly group: string | undefined;
  readonly tags: readonly string[];
  /** The text that the user or a library has put before the names of its jobs. */
  readonly description?: string | undefined;
  readonly computationId?: number | undefined;
  readonly isInStream?: boolean | undefined;
}

/** One call of an action, or one round of an action that runs several jobs. */
export class ActionCall {
  readonly capture: JobCapture;
  readonly labels: JobLabels;
  /** What the action's own job computes. */
  readonly end: JobEnd;
  /** The token that the rounds of one action share. */
  readonly action: object | undefined;
  /** The stored results that it reads or writes. */
  readonly use: ResultUse<JobCapture>;
  /** The rows that its extra jobs have kept. */
  readonly keepings: RowKeeping[] = [];
  /** The jobs that it has submitted, and that are running or have failed. */
  jobsWithoutSuccess = 0;
  readonly #site: CallSite;
  readonly #controller = new AbortController();
  readonly #jobController = new AbortController();
  readonly #stopListening: (() => void)[];

  /** Must be followed by `close`, and by the end of `use`. */
  constructor(request: JobRequest, capture: JobCapture, labels: JobLabels, stored: StoredResults<JobCapture>) {
    this.capture = capture;
    this.labels = labels;
    this.end = { node: request.node, sink: request.sink, scope: capture };
    this.action = request.action;
    this.use = new ResultUse(stored, capture, request.action);
    this.#site = request.site;
    const signals = [request.options?.signal, request.abandoned].filter((signal) => signal !== undefined);
    this.#stopListening = signals.map((signal) => onceAborted(signal, () => this.#onAborted(signal.reason)));
  }

  /** Aborted, with the error to reject with, when the call is cancelled. */
  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  /** Aborted, with the caller's reason, when one of the request's signals is. */
  get jobSignal(): AbortSignal {
    return this.#jobController.signal;
  }

  #onAborted(reason: unknown): void {
    this.#controller.abort(cancelled(this.#site, "by its signal", reason));
    this.#jobController.abort(reason);
  }

  /** Cancels a call that has not submitted its job yet, because it is still listing files or reading a cursor. */
  cancel(reason: string): void {
    this.#controller.abort(cancelled(this.#site, `because ${reason}`));
  }

  close(): void {
    for (const stop of this.#stopListening) stop();
    for (const keeping of this.keepings) keeping.release();
  }
}

export function throwIfAborted({ options, site }: JobRequest): void {
  if (options?.signal?.aborted) throw cancelled(site, "by its signal before it started", options.signal.reason);
}

function cancelled(site: CallSite, why: string, cause?: unknown): VolleyError {
  return new VolleyError("CANCELLED", `${site} was cancelled ${why}`, cause === undefined ? {} : { cause });
}
