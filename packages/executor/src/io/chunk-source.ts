import type { SlotReplies } from "../shared/slot-messages.js";

/** The main thread's end of a stream that a slot reads. */
export interface ChunkSource {
  /** Resolves when chunks are available, the stream has ended, or both. Rejects with the error to throw in the slot. */
  next(): Promise<SlotReplies["nextChunks"]>;
  /** Stops the producer. Safe to call twice. */
  close(): void;
}
