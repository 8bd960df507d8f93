/** Yields windows of `size` consecutive rows. Rows from `tail` complete the last windows but never start one. */
export function* windows(
  rows: Iterable<unknown>,
  { offset, tail }: { readonly offset: number; readonly tail: readonly unknown[] },
  size: number,
  step: number,
): Generator<unknown[]> {
  let window: unknown[] = [];
  let skip = offset;
  const add = (row: unknown): unknown[] | undefined => {
    if (skip > 0) {
      skip--;
      return undefined;
    }
    window.push(row);
    if (window.length < size) return undefined;
    const full = window;
    window = step < size ? full.slice(step) : [];
    skip = Math.max(0, step - size);
    return full;
  };
  for (const row of rows) {
    const full = add(row);
    if (full !== undefined) yield full;
  }
  // The tail is shorter than a window, so it can never fill one by itself.
  for (const row of tail) {
    const full = add(row);
    if (full !== undefined) yield full;
  }
}
