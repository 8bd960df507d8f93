/**
 * The abort callbacks of one signal. They share a single listener, because Node warns of a leak at eleven listeners.
 */
interface AbortSubscribers {
  readonly calls: Set<() => void>;
  readonly listener: () => void;
}

const signalToSubscribers = new WeakMap<AbortSignal, AbortSubscribers>();

/** Calls `onAbort` once when the signal aborts. Returns a function that unsubscribes. */
export function onceAborted(signal: AbortSignal, onAbort: () => void): () => void {
  let subscribers = signalToSubscribers.get(signal);
  if (subscribers === undefined) {
    const calls = new Set<() => void>();
    const listener = () => {
      signalToSubscribers.delete(signal);
      for (const call of [...calls]) call();
    };
    subscribers = { calls, listener };
    signalToSubscribers.set(signal, subscribers);
    signal.addEventListener("abort", listener, { once: true });
  }
  const { calls, listener } = subscribers;
  calls.add(onAbort);
  return () => {
    calls.delete(onAbort);
    if (calls.size > 0 || signalToSubscribers.get(signal)?.calls !== calls) return;
    signalToSubscribers.delete(signal);
    signal.removeEventListener("abort", listener);
  };
}

/** Settles like `promise`, or rejects with the signal's reason as soon as it is aborted. */
export function untilAborted<T>(promise: Promise<T>, signal: AbortSignal | undefined): Promise<T> {
  if (signal === undefined) return promise;
  return new Promise((resolve, reject) => {
    if (signal.aborted) reject(signal.reason);
    promise.then(resolve, reject).finally(onceAborted(signal, () => reject(signal.reason)));
  });
}
