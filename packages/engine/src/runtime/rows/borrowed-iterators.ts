/**
 * Tracks the row iterators passed to user functions. As in Spark, a function may leave a loop and then continue with
 * the remaining rows, so `break` must not close the iterator as it would close a generator. A function may also leave
 * rows unread. The underlying files, sockets and processes are released by the function's caller or when the task ends.
 */
export class BorrowedIterators {
  readonly #open = new Set<Iterator<unknown>>();

  lend(rows: Iterable<unknown>): Iterator<unknown> {
    const iterator = rows[Symbol.iterator]();
    // Array iterators have nothing to release.
    if (iterator.return !== undefined) {
      Object.assign(iterator, { return: undefined });
      this.#open.add(iterator);
    }
    return iterator;
  }

  /** Closes iterators that will not be read again. */
  release(...iterators: readonly Iterator<unknown>[]): void {
    for (const iterator of iterators) {
      if (!this.#open.delete(iterator)) continue;
      // Removing the override exposes the prototype's `return` again.
      Reflect.deleteProperty(iterator, "return");
      iterator.return?.();
    }
  }

  closeAll(): void {
    this.release(...this.#open);
  }
}
