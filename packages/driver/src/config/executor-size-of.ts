import { availableParallelism } from "node:os";
import { type ExecutorSize, sizeExecutor } from "@volley/engine/lib/memory/executor-size.js";
import { machineMiB } from "@volley/storage/host/machine-memory.js";
import type { Master } from "./master.js";
import type { ResolvedOptions } from "./options.js";

/** Returns the size of the executors that the driver starts or requests. Throws INVALID_OPTION if it cannot work. */
export function executorSizeOf(options: ResolvedOptions, master: Master): ExecutorSize {
  const { executorCores, executorMemoryMiB: memoryMiB } = options;
  if (master.kind === "local") {
    const slots = master.slots ?? { cores: availableParallelism() };
    return sizeExecutor({ machineMiB: machineMiB(), slots, memoryMiB });
  }
  if (master.kind === "local-cluster")
    return sizeExecutor({ machineMiB: machineMiB(), slots: master.slots, memoryMiB: master.memoryMiB });
  return sizeExecutor({ machineMiB: undefined, slots: executorCores, memoryMiB, isOnCluster: true });
}
