import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

let gc: (() => void) | undefined;

/** Runs a full garbage collection of the driver's heap. Returns the pause in milliseconds. */
export function collectGarbage(): number {
  gc ??= findGc();
  const startedAt = performance.now();
  const cpuBefore = process.cpuUsage();
  gc?.();
  const { user, system } = process.cpuUsage(cpuBefore);
  // On a busy machine, wall time includes waiting for a core. CPU time includes the collector's helper threads.
  return Math.min(performance.now() - startedAt, (user + system) / 1000);
}

/** V8 exposes `gc` only in contexts created under a flag. The flag is left as the application had it. */
function findGc(): (() => void) | undefined {
  const read = () => runInNewContext("globalThis.gc") as (() => void) | undefined;
  const exposed = read();
  if (exposed !== undefined) return exposed;
  setFlagsFromString("--expose-gc");
  try {
    return read();
  } finally {
    setFlagsFromString("--no-expose-gc");
  }
}
