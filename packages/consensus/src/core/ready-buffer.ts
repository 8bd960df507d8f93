import { assert } from "../errors.js";
import type { Addressed, ConfirmedRead, Entry, Ready } from "./consensus-node.js";

/**
 * Collects a node's output until the host calls `ready()`.
 *
 * A node votes for itself and acknowledges its own entries by sending itself a message, which is held back until
 * `advance()`. It therefore counts toward a quorum on the same condition as its peers: after its records are durable.
 */
export class ReadyBuffer<Message extends Addressed, LogRecord, Snap> {
  #snapshot: Snap | undefined;
  #records: LogRecord[] = [];
  #messages: Message[] = [];
  #reads: ConfirmedRead[] = [];
  /** The self-addressed messages of the batch that the host is handling, if there is such a batch. */
  #heldBack: Message[] | undefined;

  get hasRecords(): boolean {
    return this.#records.length > 0;
  }

  store(record: LogRecord): void {
    this.#records.push(record);
  }

  /** Replaces everything stored so far, including the records that are still in this buffer. */
  checkpoint(snapshot: Snap, records: LogRecord[]): void {
    this.#snapshot = snapshot;
    this.#records = records;
  }

  send(message: Message): void {
    this.#messages.push(message);
  }

  confirmRead(read: ConfirmedRead): void {
    this.#reads.push(read);
  }

  take(committed: readonly Entry[]): Ready<Message, LogRecord, Snap> | undefined {
    assert(this.#heldBack === undefined, "ready() was called again before advance()");
    const count = this.#records.length + this.#messages.length + this.#reads.length + committed.length;
    if (count === 0 && this.#snapshot === undefined) return undefined;
    const messages = this.#messages.filter(({ from, to }) => from !== to);
    const ready = { snapshot: this.#snapshot, records: this.#records, messages, committed, reads: this.#reads };
    this.#heldBack = this.#messages.filter(({ from, to }) => from === to);
    this.#snapshot = undefined;
    this.#records = [];
    this.#messages = [];
    this.#reads = [];
    return ready;
  }

  /** Ends the current batch and returns its self-addressed messages. */
  advance(): Message[] {
    const messages = this.#heldBack;
    assert(messages !== undefined, "advance() was called without a batch from ready()");
    this.#heldBack = undefined;
    return messages;
  }
}
