/** Keeps the `limit` items with the smallest keys from a stream, in O(n log limit) time and O(limit) space. */

interface Entry<T, K> {
  readonly item: T;
  readonly key: K;
  /** Position in the stream. Breaks ties between equal keys in favor of the earlier item. */
  readonly order: number;
}

export class BoundedHeap<T, K = T> {
  /** A heap with the largest kept item at its root. */
  readonly #entries: Entry<T, K>[] = [];
  readonly #limit: number;
  readonly #compare: (a: K, b: K) => number;
  #seen = 0;

  /** With `descending`, keeps the largest items instead. */
  constructor(limit: number, compare: (a: K, b: K) => number, descending = false) {
    this.#limit = limit;
    this.#compare = descending ? (a, b) => compare(b, a) : compare;
  }

  /** Whether an item with this key would be kept. A later item never displaces an earlier one with an equal key. */
  takes(key: K): boolean {
    const root = this.#entries[0];
    return this.#entries.length < this.#limit || (root !== undefined && this.#compare(key, root.key) < 0);
  }

  /** Adds an item whose key `takes` has accepted. */
  add(item: T, key: K): void {
    const entry = { item, key, order: this.#seen++ };
    if (this.#entries.length < this.#limit) {
      this.#entries.push(entry);
      this.#up(this.#entries.length - 1);
    } else {
      this.#entries[0] = entry;
      this.#down();
    }
  }

  /** The kept items in order. */
  sorted(): T[] {
    return this.#sorted().map(({ item }) => item);
  }

  #sorted(): Entry<T, K>[] {
    // `sort` would throw on a bigint result. The merge rejects such a comparator later, with the user's source line.
    return [...this.#entries].sort((a, b) => Number(this.#order(a, b)));
  }

  #order(a: Entry<T, K>, b: Entry<T, K>): number {
    return this.#compare(a.key, b.key) || a.order - b.order;
  }

  #up(from: number): void {
    const entries = this.#entries;
    for (let at = from; at > 0;) {
      const parent = (at - 1) >>> 1;
      if (this.#order(entries[at]!, entries[parent]!) <= 0) return;
      this.#swap(at, parent);
      at = parent;
    }
  }

  #down(): void {
    const entries = this.#entries;
    for (let at = 0; ;) {
      let largest = at;
      for (let child = 2 * at + 1; child <= 2 * at + 2; child++) {
        if (child < entries.length && this.#order(entries[child]!, entries[largest]!) > 0) largest = child;
      }
      if (largest === at) return;
      this.#swap(at, largest);
      at = largest;
    }
  }

  #swap(a: number, b: number): void {
    const entry = this.#entries[a]!;
    this.#entries[a] = this.#entries[b]!;
    this.#entries[b] = entry;
  }
}
