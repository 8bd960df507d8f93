/**
 * A signal handler that replaces only Node's default action: it is registered while the signal has no other listener.
 *
 * Counting listeners when the signal arrives is not enough. A `once` listener has already been removed by then, and
 * libraries such as signal-exit end the process only if they are the last listener, so each would wait for the other.
 */

/** `isReraised` is true if another listener has just handled the signal, removed itself and sent the signal again. */
export type SignalHandler = (signal: NodeJS.Signals, isReraised: boolean) => void;

/** Calls `handler` for each of `signals` that nothing else listens for. Returns a function that uninstalls it. */
export function handleSignalsByDefault(signals: readonly NodeJS.Signals[], handler: SignalHandler): () => void {
  const isHandled = (event: string | symbol): event is NodeJS.Signals => signals.includes(event as NodeJS.Signals);
  let recentTakeovers = 0;
  const listener = (signal: NodeJS.Signals) => {
    if (process.listenerCount(signal) === 1) handler(signal, recentTakeovers > 0);
  };
  const onListenerAdded = (event: string | symbol) => {
    if (!isHandled(event)) return;
    // The new listener is not registered yet. Removing the only listener now would stop Node from watching the signal.
    process.nextTick(() => {
      if (process.listenerCount(event) > 1) process.off(event, listener);
    });
  };
  const onListenerRemoved = (event: string | symbol) => {
    if (!isHandled(event) || process.listenerCount(event) > 0) return;
    process.on(event, listener);
    // A signal that is sent again arrives in the next turn of the event loop. This also keeps the loop alive for it.
    recentTakeovers++;
    setImmediate(() => setImmediate(() => recentTakeovers--));
  };
  for (const signal of signals) {
    if (process.listenerCount(signal) === 0) process.on(signal, listener);
  }
  process.on("newListener", onListenerAdded);
  process.on("removeListener", onListenerRemoved);
  return () => {
    process.off("newListener", onListenerAdded);
    process.off("removeListener", onListenerRemoved);
    for (const signal of signals) process.off(signal, listener);
  };
}
