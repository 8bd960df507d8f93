/** The slot's end of a stream that the main thread fills, such as a decompressed file. */

import type { SlotChannel } from "../shared/slot-channel.js";

export function* readStream(
  channel: SlotChannel,
  stream: number,
  scan: { storedPerByte: number },
): Generator<Uint8Array> {
  let done = false;
  try {
    while (!done) {
      const next = channel.ask({ op: "nextChunks", stream });
      done = next.done;
      scan.storedPerByte = next.storedPerByte ?? scan.storedPerByte;
      yield* next.chunks;
    }
  } finally {
    if (!done) channel.post({ type: "closeStream", stream });
  }
}
