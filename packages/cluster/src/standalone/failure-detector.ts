/**
 * Detects workers and drivers that have gone silent. It counts ticks instead of reading a clock, so a master that was
 * suspended does not blame the others for its own pause.
 */

export const TICK_MS = 500;
/** A client whose connection was closed has most likely exited. If not, it is back within this time. */
const RECONNECT_MS = 3_000;

interface Contact {
  silentMs: number;
  isDisconnected: boolean;
}

export class FailureDetector {
  readonly #timeoutMs: number;
  #contacts = new Map<string, Contact>();

  constructor(timeoutMs: number) {
    this.#timeoutMs = timeoutMs;
  }

  heard(id: string): void {
    this.#contacts.set(id, { silentMs: 0, isDisconnected: false });
  }

  /** Records that the client closed its connection while it was waiting for a reply. */
  disconnected(id: string): void {
    this.#contacts.set(id, { silentMs: 0, isDisconnected: true });
  }

  /** Advances the time by one tick for the given clients, forgets all others, and returns those that are overdue. */
  tick(ids: readonly string[]): (Contact & { id: string })[] {
    this.#contacts = new Map(ids.map((id) => [id, this.#contacts.get(id) ?? { silentMs: 0, isDisconnected: false }]));
    return [...this.#contacts].flatMap(([id, contact]) => {
      contact.silentMs += TICK_MS;
      const { silentMs, isDisconnected } = contact;
      return silentMs > (isDisconnected ? RECONNECT_MS : this.#timeoutMs) ? [{ id, ...contact }] : [];
    });
  }
}
