import { assert } from "@volley/engine/lib/assert.js";
import type { EventBody, VolleyEvent } from "./events.js";
import { Redactor } from "./redactor.js";

/**
 * The number of events retained for a late reader, such as the web UI, which starts just after the driver. Subscribers
 * have already seen evicted events. A large limit would make the heap grow throughout a long iterative job.
 */
const EVENTS_RETAINED_MAX = 4096;

/** Progress reaches only live subscribers, so that a log does not grow with the time that tasks take. */
function isStored({ kind }: VolleyEvent): boolean {
  return kind !== "taskProgress";
}

/**
 * An ordered, in-memory log of events. Appending takes microseconds and never blocks, so a slow subscriber such as a
 * file must keep its own queue. A subscriber that throws is reported once and unsubscribed, without affecting the job.
 */
export class EventLog {
  readonly redactor = new Redactor();
  readonly #ring: VolleyEvent[] = [];
  readonly #retainedMax: number;
  readonly #clock: () => number;
  readonly #subscribers = new Set<(event: VolleyEvent) => void>();
  readonly #onDefect: (error: unknown) => void;
  #nextSeq = 0;

  /** `clock` returns wall-clock milliseconds. `onDefect` receives errors thrown by subscribers. */
  constructor(clock: () => number, onDefect: (error: unknown) => void, retainedMax: number = EVENTS_RETAINED_MAX) {
    assert(retainedMax > 0, "an event log retains at least one event");
    this.#clock = clock;
    this.#onDefect = onDefect;
    this.#retainedMax = retainedMax;
  }

  append(body: EventBody): void {
    const event = this.redactor.redact(body) as VolleyEvent;
    if (isStored(event)) this.#nextSeq++;
    event.seq = this.#nextSeq - 1;
    event.timeMs = this.#clock();
    if (isStored(event)) this.#ring[event.seq % this.#retainedMax] = event;
    for (const subscriber of this.#subscribers) {
      try {
        subscriber(event);
      } catch (error) {
        this.#subscribers.delete(subscriber);
        this.#onDefect(error);
      }
    }
  }

  /** Calls `subscriber` for every future event. Returns a function that unsubscribes it. */
  subscribe(subscriber: (event: VolleyEvent) => void): () => void {
    this.#subscribers.add(subscriber);
    return () => {
      this.#subscribers.delete(subscriber);
    };
  }

  /** Like `subscribe`, for a subscriber that stores the events. */
  subscribeStore(store: { add(event: VolleyEvent): void }): void {
    this.subscribe((event) => {
      if (isStored(event)) store.add(event);
    });
  }

  /** Yields the retained events starting at `fromSeq`, oldest first. */
  *since(fromSeq: number): Iterable<VolleyEvent> {
    const end = this.#nextSeq;
    for (let seq = Math.max(fromSeq, end - this.#retainedMax, 0); seq < end; seq++) {
      const event = this.#ring[seq % this.#retainedMax];
      if (event !== undefined && event.seq === seq) yield event;
    }
  }

  /** The sequence number of the next event. */
  get nextSeq(): number {
    return this.#nextSeq;
  }
}
