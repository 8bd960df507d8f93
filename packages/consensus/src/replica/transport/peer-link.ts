import { Pool } from "undici";
import { messageOf } from "../../errors.js";
import { encode } from "../codec.js";
import { CONTENT_TYPE, DIRECTORY_REFUSED, type Envelope, MESSAGES_PATH, type PeerMessage } from "./messages.js";
import type { Security } from "./security.js";

/** Further messages for a slow peer are dropped. The protocols recover from any message loss. */
const MAX_QUEUED_BYTES = 64 << 20;
/** A request is abandoned after this time plus the time that its body takes at `MIN_BYTES_PER_MS`. */
const REQUEST_TIMEOUT_MS = 2_000;
const MIN_BYTES_PER_MS = 1_000;

export interface LinkOwner {
  /** Returns the fields that the next request carries besides its messages. */
  header(): Omit<Envelope, "messages">;
  /** Called when the peer knows this replica with another data directory. */
  refused(): void;
}

/** The connection to one peer. One request is in flight at a time, and carries all messages queued before it. */
export class PeerLink {
  readonly url: string;
  /** Why the last request failed, if it did. */
  problem: string | undefined;
  readonly #owner: LinkOwner;
  readonly #authorization: string;
  readonly #pool: Pool;
  #queue: Uint8Array[] = [];
  #queuedBytes = 0;
  #isSending = false;
  #isDue = false;

  constructor(url: string, owner: LinkOwner, { authorization, tls }: Security) {
    this.url = url;
    this.#owner = owner;
    this.#authorization = authorization;
    this.#pool = new Pool(new URL(url).origin, {
      connections: 1,
      connect: { ...tls?.client, maxCachedSessions: 0, timeout: REQUEST_TIMEOUT_MS },
    });
  }

  send(message: PeerMessage): void {
    if (this.#queuedBytes >= MAX_QUEUED_BYTES) return;
    const bytes = encode(message);
    this.#queue.push(bytes);
    this.#queuedBytes += bytes.length;
    this.flush();
  }

  /** Sends a request, even if no message is queued. */
  flush(): void {
    this.#isDue = true;
    if (this.#isSending) return;
    this.#isSending = true;
    // Waiting until the caller returns lets the messages of one batch share a request.
    queueMicrotask(() => void this.#drain());
  }

  close(): Promise<void> {
    return this.#pool.destroy();
  }

  async #drain(): Promise<void> {
    while (this.#isDue) {
      this.#isDue = false;
      const messages = this.#queue;
      this.#queue = [];
      this.#queuedBytes = 0;
      this.problem = await this.#post(messages).catch(messageOf);
    }
    this.#isSending = false;
  }

  /** Returns the peer's objection, if it has one. */
  async #post(messages: Uint8Array[]): Promise<string | undefined> {
    const body = encode({ ...this.#owner.header(), messages } satisfies Envelope);
    const response = await this.#pool.request({
      method: "POST",
      path: MESSAGES_PATH,
      headers: { authorization: this.#authorization, "content-type": CONTENT_TYPE },
      body,
      headersTimeout: REQUEST_TIMEOUT_MS + Math.ceil(body.length / MIN_BYTES_PER_MS),
      bodyTimeout: REQUEST_TIMEOUT_MS,
    });
    const text = await response.body.text();
    if (response.statusCode === DIRECTORY_REFUSED) this.#owner.refused();
    return response.statusCode === 204 ? undefined : `status ${response.statusCode}, ${text.slice(0, 500)}`;
  }
}
