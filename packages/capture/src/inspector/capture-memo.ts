/** Memoizes values for the duration of one capture. They cannot change, because no user code runs during it. */

let memoized: Map<Function, unknown> | undefined;

/** Runs a capture. Memoized values are kept across its retries. */
export function withCaptureMemo<T>(capture: () => T): T {
  const outer = memoized;
  memoized = new Map();
  try {
    return capture();
  } finally {
    memoized = outer;
  }
}

/** Memoizes `find` per capture. Outside a capture, it is called every time. */
export function memoizePerCapture<A extends readonly unknown[], T>(find: (...args: A) => T): (...args: A) => T {
  return (...args) => {
    if (memoized === undefined) return find(...args);
    if (!memoized.has(find)) memoized.set(find, find(...args));
    return memoized.get(find) as T;
  };
}
