import type { FileSplit, TaskIo } from "../task/task-io.js";
import { currentScan } from "../task/task-progress.js";

/**
 * Reads a file, checks for cancellation, and adds the stored bytes that the task uses to the metric `bytesRead`. The
 * last chunk of a split usually extends into the next split, so that part counts only if the caller reads on.
 */
export function* countedChunks(io: TaskIo, split: FileSplit): Generator<Uint8Array> {
  // The position in a compressed file is not known, and its chunks are larger than what is stored.
  const isCompressed = split.codec !== undefined;
  const scan = currentScan();
  let read = 0;
  let counted = 0;
  const countUpTo = (bytes: number) => {
    io.metrics.bytesRead += Math.max(0, bytes - counted);
    counted = Math.max(counted, bytes);
  };
  for (const chunk of io.readFile(split)) {
    io.checkCancelled();
    read += chunk.byteLength;
    countUpTo(Math.min(read, isCompressed ? split.fileLength : split.length));
    scan.reach((read * scan.storedPerByte) / split.length);
    yield chunk;
    if (!isCompressed) countUpTo(read);
  }
  if (isCompressed) countUpTo(split.fileLength);
}
