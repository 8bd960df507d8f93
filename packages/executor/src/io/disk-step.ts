/** Runs a task's file operation, retrying if the disk was full and space was freed. Otherwise throws OUTPUT_FAILED. */

import { isDiskFull } from "./disk-full.js";
import { localDiskError } from "./local-disk-error.js";

/**
 * `freeMemory` is called when the disk is full and returns true to retry. `what` names the operation in the error
 * message.
 */
export function diskStep<T>(what: string, directory: string, freeMemory: () => boolean, step: () => T): T {
  for (;;) {
    try {
      return step();
    } catch (cause) {
      if (isDiskFull(cause) && freeMemory()) continue;
      throw localDiskError(what, directory, cause);
    }
  }
}
