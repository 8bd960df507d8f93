/**
 * V8 cannot inline a generator into the loop of a stage, and resuming one costs as much as reading a short row. So a reader is a
 * generator of functions that return rows. It still opens and closes its input as any generator does.
 */

export const END = Symbol("end of rows");

/** Returns the next row, or `END`. The generator that has yielded it then goes on. */
export type PullRow = () => unknown;

export class PulledRows implements IterableIterator<unknown> {
  readonly #reader: Iterator<PullRow>;
  #pull: PullRow | undefined;

  constructor(reader: Iterator<PullRow>) {
    this.#reader = reader;
  }

  [Symbol.iterator](): this {
    return this;
  }

  /** It creates its result in one place, so that V8 need not allocate it. */
  next(): IteratorResult<unknown> {
    let value: unknown = END;
    try {
      do {
        if (this.#pull !== undefined) value = this.#pull();
      } while (value === END && this.#resume());
    } catch (error) {
      this.return();
      throw error;
    }
    return { value, done: value === END } as IteratorResult<unknown>;
  }

  return(): IteratorResult<unknown> {
    this.#pull = undefined;
    this.#reader.return?.();
    return { value: undefined, done: true };
  }

  #resume(): boolean {
    const step = this.#reader.next();
    this.#pull = step.done === true ? undefined : step.value;
    return step.done !== true;
  }
}

/** Passes each row of a reader through `change`. */
export function* mapRows(reader: Iterable<PullRow>, change: (row: unknown) => unknown): Generator<PullRow> {
  for (const pull of reader) {
    yield () => {
      const row = pull();
      return row === END ? END : change(row);
    };
  }
}
