import type { Driver } from "../runtime/driver.js";
import type { BroadcastStore } from "../shared/shared-variables.js";
import type { GcScheduler } from "./gc-scheduler.js";

/** Serves broadcasts from the driver, and counts their bytes toward the next garbage collection, which may free them. */
export function broadcastBlocks(driver: Pick<Driver, "putBlock" | "removeBroadcast">, gc: GcScheduler): BroadcastStore {
  return {
    putBlock(id, bytes) {
      gc.stored("broadcast", id.broadcastId, bytes.byteLength);
      driver.putBlock(id, bytes);
    },
    removeBroadcast(id, destroy) {
      if (destroy) gc.released("broadcast", id);
      return driver.removeBroadcast(id, destroy);
    },
  };
}
