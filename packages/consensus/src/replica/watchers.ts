import { Readable } from "node:stream";
import { volleyError } from "../errors.js";

/** A replica cannot wait for a consumer without delaying the cluster, so a consumer this far behind is dropped. */
const MAX_BUFFERED_EVENTS = 100_000;

/** An event from `Replica.watch`. */
export type ReplicaEvent<Command, Result> =
  /** A command was applied. If `apply` threw, `error` is its message and `result` is undefined. */
  | {
      readonly type: "command";
      readonly index: number;
      readonly command: Command;
      readonly result: Result | undefined;
      readonly error?: string;
    }
  /** The known leader changed. `leader` is undefined during an election. */
  | { readonly type: "leader"; readonly leader: string | undefined; readonly term: number }
  /** The replica caught up through a snapshot. The commands that it skipped, up to `index`, are not reported. */
  | { readonly type: "snapshot"; readonly index: number };

/** The open iterators of `Replica.watch`. */
export class Watchers<Event> {
  readonly #streams = new Set<Readable>();

  /** Events are buffered from this call on. Aborting the signal ends the iteration with CANCELLED. */
  add(signal: AbortSignal | undefined): AsyncIterableIterator<Event> {
    const stream = new Readable({ objectMode: true, highWaterMark: MAX_BUFFERED_EVENTS, read() {} });
    const cancel = () => stream.destroy(volleyError("CANCELLED", "the watch was cancelled", signal?.reason));
    // The iterator reports errors. Without a listener, one that occurs before the iteration would be uncaught.
    stream.on("error", () => {});
    stream.on("close", () => {
      this.#streams.delete(stream);
      signal?.removeEventListener("abort", cancel);
    });
    this.#streams.add(stream);
    if (signal?.aborted) cancel();
    else signal?.addEventListener("abort", cancel);
    return stream[Symbol.asyncIterator]();
  }

  /** Each watcher gets its own copy of the event, and none is created if there are no watchers. */
  emit(createEvent: () => Event): void {
    for (const stream of this.#streams) {
      if (stream.destroyed || stream.push(createEvent())) continue;
      const message = `the watch fell ${MAX_BUFFERED_EVENTS} events behind; start a new one and read the current state`;
      stream.destroy(volleyError("WATCH_OVERFLOW", message));
    }
  }

  end(failure: Error | undefined): void {
    for (const stream of this.#streams) {
      if (failure === undefined) stream.push(null);
      else stream.destroy(failure);
    }
    this.#streams.clear();
  }
}
