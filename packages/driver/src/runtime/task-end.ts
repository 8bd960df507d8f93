import type { KeyType } from "@volley/engine/lib/keys/key-types.js";
import type { Finding, TaskWarning } from "@volley/engine/lib/task-warnings.js";
import type { FrequentKey } from "@volley/engine/runtime/shuffle/key-sampler.js";

/** The output of a successful task, held until the core accepts or discards it. */
export interface PendingTaskOutput {
  readonly taskId: number;
  /** The result block, for tasks of a result stage. */
  readonly result?: Uint8Array | undefined;
  readonly accumulators?: Uint8Array | undefined;
  readonly runMs: number;
  readonly metrics: Readonly<Record<string, number>>;
  readonly keyTypes?: readonly KeyType[] | undefined;
  readonly warnings?: readonly TaskWarning[] | undefined;
  readonly findings?: readonly Finding[] | undefined;
  readonly frequentKey?: FrequentKey | undefined;
}
