import { readFileSync } from "node:fs";

/** Its second number is the thread's time on a run queue, in nanoseconds. See sched-stats in Linux's documentation. */
const SCHEDULER_STATISTICS = "/proc/thread-self/schedstat";

let isAvailable = process.platform === "linux";

/** Returns the time for which this thread was ready to run but had no core. It stays 0 where the system does not tell. */
export function runQueueMs(): number {
  if (!isAvailable) return 0;
  try {
    return Number(readFileSync(SCHEDULER_STATISTICS, "latin1").split(" ")[1]) / 1e6 || 0;
  } catch {
    // Some kernels and sandboxes lack the file. Rows are then judged by the clock alone.
    isAvailable = false;
    return 0;
  }
}
