import { totalmem } from "node:os";

/** Returns the memory limit of the container, or the memory of the machine if that is less. */
export function machineBytes(): number {
  return Math.min(totalmem(), process.constrainedMemory() || Number.POSITIVE_INFINITY);
}
