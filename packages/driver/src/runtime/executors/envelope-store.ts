/** Holds the closure envelopes of stages that may still run, so that they can be sent to executors until released. */
export class EnvelopeStore {
  readonly #envelopes = new Map<number, { readonly bytes: Uint8Array; readonly released: () => void }>();
  /** Ids start at 1. */
  #lastId = 0;

  /** Returns the envelope's id. `released` is called once, by `release`. */
  add(bytes: Uint8Array, released: () => void): number {
    this.#envelopes.set(++this.#lastId, { bytes, released });
    return this.#lastId;
  }

  bytes(envelopeId: number): Uint8Array | undefined {
    return this.#envelopes.get(envelopeId)?.bytes;
  }

  /** Returns false if the envelope was already released. */
  release(envelopeId: number): boolean {
    const envelope = this.#envelopes.get(envelopeId);
    this.#envelopes.delete(envelopeId);
    envelope?.released();
    return envelope !== undefined;
  }

  clear(): void {
    this.#envelopes.clear();
  }
}
