import type { EventOf, VolleyEvent } from "./events.js";

/**
 * Maximum number of events queued for user listeners. Further events are dropped and counted, as in Spark's listener
 * bus.
 */
const WAITING_MAX = 10_000;

/**
 * A listener for `vc.addListener`. All methods are optional and are called asynchronously, outside the scheduler. If a
 * method throws or rejects, the error is reported and has no other effect.
 */
export interface VolleyListener {
  /** Called for every event, after the event's specific method. @experimental */
  onEvent?(event: VolleyEvent): void;
  /** The driver has started. @experimental */
  onApplicationStart?(event: EventOf<"applicationStart">): void;
  /** The context was stopped. @experimental */
  onApplicationEnd?(event: EventOf<"applicationEnd">): void;
  /** A job was submitted. */
  onJobStart?(event: EventOf<"jobStart">): void;
  /** A job has succeeded, failed or been cancelled. */
  onJobEnd?(event: EventOf<"jobEnd">): void;
  /** A stage has started. */
  onStageSubmitted?(event: EventOf<"stageSubmitted">): void;
  /** A stage has ended. */
  onStageCompleted?(event: EventOf<"stageCompleted">): void;
  /** A task was launched on an executor. @experimental */
  onTaskStart?(event: EventOf<"taskStart">): void;
  /** A task attempt has ended. @experimental */
  onTaskEnd?(event: EventOf<"taskEnd">): void;
  /** An executor has registered. @experimental */
  onExecutorAdded?(event: EventOf<"executorAdded">): void;
  /** An executor was lost or stopped. @experimental */
  onExecutorRemoved?(event: EventOf<"executorRemoved">): void;
  /** A block was cached, moved or dropped. @experimental */
  onBlockUpdated?(event: EventOf<"blockUpdated">): void;
}

/**
 * Delivers events to user listeners in order. Delivery happens in a microtask, so user code never runs inside a
 * scheduler step.
 */
export class ListenerBus {
  readonly #listeners = new Set<VolleyListener>();
  readonly #onDefect: (error: unknown) => void;
  #waiting: VolleyEvent[] = [];
  #scheduled = false;
  /** The number of events dropped because they arrived faster than they could be delivered. */
  dropped = 0;

  constructor(onDefect: (error: unknown) => void) {
    this.#onDefect = onDefect;
  }

  addListener(listener: VolleyListener): void {
    this.#listeners.add(listener);
  }

  removeListener(listener: VolleyListener): void {
    this.#listeners.delete(listener);
  }

  /** The event log subscriber. */
  add(event: VolleyEvent): void {
    if (this.#listeners.size === 0) return;
    if (this.#waiting.length >= WAITING_MAX) {
      this.dropped++;
      return;
    }
    this.#waiting.push(event);
    if (this.#scheduled) return;
    this.#scheduled = true;
    queueMicrotask(() => this.#deliver());
  }

  #deliver(): void {
    this.#scheduled = false;
    const events = this.#waiting;
    this.#waiting = [];
    for (const event of events) {
      const method = `on${event.kind.charAt(0).toUpperCase()}${event.kind.slice(1)}` as keyof VolleyListener;
      for (const listener of this.#listeners) {
        this.#call(listener, method, event);
        this.#call(listener, "onEvent", event);
      }
    }
  }

  #call(listener: VolleyListener, method: keyof VolleyListener, event: VolleyEvent): void {
    try {
      const returned: unknown = (listener[method] as ((event: VolleyEvent) => unknown) | undefined)?.call(
        listener,
        event,
      );
      // Async methods are not awaited, but their rejections are reported.
      if (returned instanceof Promise) returned.catch(this.#onDefect);
    } catch (error) {
      this.#onDefect(error);
    }
  }
}
