/**
 * Starts one call at a time for as long as each keeps the thread busy. Overlapping such calls gains nothing, and a row
 * whose call has begun can no longer be stolen. As soon as the thread waits, or a call is quick, all may start.
 */

/** The thread may wait this long, and this share of its time, as it does for a local file. */
const IDLE_MS = 5;
const IDLE_SHARE = 0.1;
const POLL_MS = 3;
const QUICK_CALL_MS = 1;

export interface SlowStartHost {
  now(): number;
  idleMs(): number;
  deadline(milliseconds: number, expire: () => void): () => void;
}

/** Returns a function to call with each new call. The next one must wait for its result, if it has one. */
export function slowStart(host: SlowStartHost): (call: Promise<unknown>) => Promise<void> | undefined {
  const start = { ms: host.now(), idleMs: host.idleMs() };
  let calls = 0;
  let isOver = false;
  const waitFor = async (call: Promise<unknown>): Promise<void> => {
    const settled = Promise.allSettled([call]);
    calls++;
    for (let isSettled = false; !isSettled && !isOver;) {
      isSettled = await new Promise<boolean>((resolve) => {
        const cancel = host.deadline(POLL_MS, () => resolve(false));
        void settled.then(cancel).then(() => resolve(true));
      });
      const ms = host.now() - start.ms;
      isOver = host.idleMs() - start.idleMs > IDLE_MS + IDLE_SHARE * ms || ms < calls * QUICK_CALL_MS;
    }
  };
  return (call) => (isOver ? undefined : waitFor(call));
}
