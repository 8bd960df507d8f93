import { totalmem } from "node:os";

/** Returns the memory limit of the container, or the memory of the machine if that is less, in MiB. */
export function machineMiB(): number {
  return Math.min(totalmem(), process.constrainedMemory() || Number.POSITIVE_INFINITY) / 2 ** 20;
}
