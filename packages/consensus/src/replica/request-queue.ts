import { volleyError } from "../errors.js";
import type { RequestOptions } from "./options.js";

/** These limits provide back-pressure: further requests wait on their own replica instead of filling the leader's log. */
const MAX_ACTIVE_REQUESTS = 1024;
const MAX_ACTIVE_BYTES = 32 << 20;

/** An operation that is retried until it is settled, cancelled or timed out. */
export interface Operation {
  /** For error messages, such as "the command". */
  readonly name: string;
  /** Whether the operation can take effect after the caller has stopped waiting. */
  readonly hasEffect: boolean;
  readonly bytes: number;
  /** Makes an attempt. Returns the number of ticks until the next one, if the leader does not change first. */
  attempt(): number;
  /** Called once when the operation ends, for whatever reason. */
  cleanUp(): void;
}

export interface Request<T> {
  readonly promise: Promise<T>;
  resolve(value: T): void;
  reject(error: unknown): void;
}

interface Pending {
  readonly operation: Operation;
  readonly reject: (error: unknown) => void;
  ticksUntilRetry: number;
}

/** The requests that callers of one replica are waiting for. */
export class RequestQueue {
  readonly #defaultTimeoutMs: number;
  readonly #diagnose: () => string;
  readonly #waiting = new Set<Pending>();
  readonly #active = new Set<Pending>();
  /** One listener per signal, because Node warns about a leak when many concurrent requests each add their own. */
  readonly #bySignal = new Map<AbortSignal, { requests: Set<Pending>; onAbort: () => void }>();
  #activeBytes = 0;

  /** `diagnose` explains in a timeout's message why the cluster may be unavailable. */
  constructor(defaultTimeoutMs: number, diagnose: () => string) {
    this.#defaultTimeoutMs = defaultTimeoutMs;
    this.#diagnose = diagnose;
  }

  /** Queues an operation. Its first attempt is made by `admit`. Throws CANCELLED if the signal has been aborted. */
  add<T>(operation: Operation, { signal, timeoutMs = this.#defaultTimeoutMs }: RequestOptions): Request<T> {
    if (signal?.aborted)
      throw volleyError("CANCELLED", `${operation.name} was cancelled before it began`, signal.reason);
    let request!: Omit<Request<T>, "promise">;
    const promise = new Promise<T>((resolve, reject) => {
      const settle =
        <V>(callback: (value: V) => void) =>
        (value: V) => {
          if (!this.#remove(pending)) return;
          clearTimeout(timer);
          if (signal !== undefined) this.#unsubscribe(signal, pending);
          callback(value);
        };
      request = { resolve: settle(resolve), reject: settle(reject) };
    });
    const pending: Pending = { operation, reject: request.reject, ticksUntilRetry: 0 };
    const onTimeout = () => {
      const message = `${operation.name} did not complete within ${timeoutMs} ms${caveat(operation)}`;
      pending.reject(volleyError("NO_QUORUM", `${message}. ${this.#diagnose()}`));
    };
    const timer = Number.isFinite(timeoutMs) ? setTimeout(onTimeout, timeoutMs) : undefined;
    if (signal !== undefined) this.#subscribe(signal, pending);
    this.#waiting.add(pending);
    return { promise, ...request };
  }

  /** Makes the first attempt of as many waiting operations as the limits allow, oldest first. */
  admit(): void {
    for (const pending of this.#waiting) {
      if (this.#active.size >= MAX_ACTIVE_REQUESTS || this.#activeBytes >= MAX_ACTIVE_BYTES) return;
      this.#waiting.delete(pending);
      this.#active.add(pending);
      this.#activeBytes += pending.operation.bytes;
      pending.ticksUntilRetry = pending.operation.attempt();
    }
  }

  tick(): void {
    for (const pending of this.#active) {
      if (--pending.ticksUntilRetry <= 0) pending.ticksUntilRetry = pending.operation.attempt();
    }
  }

  retryAll(): void {
    for (const pending of this.#active) pending.ticksUntilRetry = pending.operation.attempt();
  }

  rejectAll(errorFor: (operation: Operation) => Error): void {
    for (const pending of [...this.#active, ...this.#waiting]) pending.reject(errorFor(pending.operation));
  }

  /** Returns false if the request had already ended. */
  #remove(pending: Pending): boolean {
    if (this.#active.delete(pending)) this.#activeBytes -= pending.operation.bytes;
    else if (!this.#waiting.delete(pending)) return false;
    pending.operation.cleanUp();
    return true;
  }

  #subscribe(signal: AbortSignal, pending: Pending): void {
    if (!this.#bySignal.has(signal)) {
      const requests = new Set<Pending>();
      const onAbort = () => {
        for (const { operation, reject } of requests) {
          reject(volleyError("CANCELLED", `${operation.name} was cancelled${caveat(operation)}`, signal.reason));
        }
      };
      signal.addEventListener("abort", onAbort);
      this.#bySignal.set(signal, { requests, onAbort });
    }
    this.#bySignal.get(signal)!.requests.add(pending);
  }

  #unsubscribe(signal: AbortSignal, pending: Pending): void {
    const { requests, onAbort } = this.#bySignal.get(signal)!;
    requests.delete(pending);
    if (requests.size > 0) return;
    signal.removeEventListener("abort", onAbort);
    this.#bySignal.delete(signal);
  }
}

/** The end of an error message about an operation whose outcome is unknown. */
export function caveat({ hasEffect }: Operation): string {
  return hasEffect ? ", but it may still take effect" : "";
}
