import { VolleyError } from "volley";
import { showValue } from "volley/internal";
import { invalidArgument } from "../core/arguments.js";
import { BuiltInSource, distribute, type ReaderContext, type SourceReader } from "./source.js";

/** A source of the rows that `addData` was given. See `memorySource`. */
export class MemorySource<T> extends BuiltInSource<T> {
  /** @internal */
  readonly kind = "memorySource";
  readonly #rows: T[] = [];
  readonly #readers = new Set<ReaderContext>();

  /** Appends rows. The rows of one call always end up in the same batch. Do not modify them afterwards. */
  addData(rows: Iterable<T>): void {
    if (typeof rows !== "object" || rows === null || !(Symbol.iterator in rows))
      throw invalidArgument(`addData takes an array of rows, not ${showValue(rows)}`);
    for (const row of rows) this.#rows.push(row);
    for (const reader of this.#readers) reader.wake();
  }

  /** @internal An offset is a number of rows. */
  open(context: ReaderContext): SourceReader<T> {
    let limit = Number.POSITIVE_INFINITY;
    this.#readers.add(context);
    return {
      limitToAvailable: async () => {
        limit = this.#rows.length;
      },
      removeLimit: () => {
        limit = Number.POSITIVE_INFINITY;
      },
      poll: async (start) => {
        const end = Math.min(limit, this.#rows.length);
        return end > this.#position(start) ? end : start;
      },
      read: async (start, end) => distribute(context, this.#rows.slice(this.#position(start), this.#position(end))),
      close: async () => void this.#readers.delete(context),
    };
  }

  #position(offset: unknown): number {
    const position = (offset ?? 0) as number;
    if (position <= this.#rows.length) return position;
    throw new VolleyError(
      "CHECKPOINT_MISMATCH",
      `the checkpoint has read ${position} rows of a memorySource, but this one has only ${this.#rows.length}. ` +
        "Restart the query with the same memorySource, or use a new checkpointLocation",
    );
  }
}

/**
 * Creates a source for tests, whose rows are added by `addData`. It keeps all rows, so a restarted query continues where
 * it stopped, and a new query starts from the first row.
 *
 * @example
 * const words = memorySource<string>();
 * words.addData(["to", "be"]);
 * @see Spark's MemoryStream
 */
export function memorySource<T>(): MemorySource<T> {
  return new MemorySource();
}
