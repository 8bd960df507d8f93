import type { Warn } from "@volley/engine/lib/warning-codes.js";
import type { LateFailure } from "@volley/engine/wire/messages.js";
import type { EventLog } from "../../observe/event-log.js";
import type { DriverBlocks } from "../blocks/driver-blocks.js";
import type { QueuedEvent } from "../core-loop.js";
import type { DriverConfig } from "../driver.js";
import type { ExecutorRegistry } from "../executors/executor-registry.js";
import type { JobTable } from "../job-table.js";
import type { SchedulerCore } from "../scheduler-core.js";

export interface ServicesDependencies {
  readonly config: DriverConfig;
  readonly core: SchedulerCore;
  readonly registry: ExecutorRegistry;
  readonly blocks: DriverBlocks;
  readonly jobs: JobTable;
  readonly events: EventLog;
  readonly warn: Warn;
  readonly now: () => number;
  readonly post: (events: readonly QueuedEvent[]) => void;
  readonly failedLate: (late: LateFailure) => void;
  /** Whether an RDD is still persisted. */
  readonly mayHaveBlocks: (rddId: number) => boolean;
}
