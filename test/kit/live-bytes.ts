import { Session } from "node:inspector/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

function collectGarbage(): void {
  setFlagsFromString("--expose-gc");
  (runInNewContext("gc") as () => void)();
}

/** Returns the size of the calling thread's heap after one garbage collection, for code that cannot await. */
export function liveHeapBytes(): number {
  collectGarbage();
  return process.memoryUsage().heapUsed;
}

/** Returns the bytes that the calling thread holds after garbage collection. Tasks can call it too. */
export async function liveBytes(): Promise<number> {
  // Finalizers run between the collections, and release more.
  for (let pass = 0; pass < 3; pass++) {
    collectGarbage();
    await new Promise(setImmediate);
  }
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}

/**
 * Returns the resident bytes of a task's executor after garbage collection. The executor's main thread collects too,
 * because it still references the shared memory of removed blocks, and collects by itself only when memory is short.
 */
export async function residentBytesAfterCollection(): Promise<number> {
  await liveBytes();
  const session = new Session();
  session.connectToMainThread();
  try {
    await session.post("HeapProfiler.collectGarbage");
  } finally {
    session.disconnect();
  }
  return process.memoryUsage.rss();
}
