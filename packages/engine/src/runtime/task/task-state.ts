/** What the code of one running task leaves for its other parts, and for the host that reports it. */

import type { VolleyError } from "../../lib/errors.js";
import type { KeyType } from "../../lib/keys/key-types.js";
import { Findings } from "../../lib/task-warnings.js";
import type { WarningCode } from "../../lib/warning-codes.js";
import { PendingCalls } from "../calls/pending-calls.js";
import type { RowMapper } from "../stealing/stealing-host.js";
import type { TaskAccumulators } from "./task-accumulators.js";

/** What the stage runner provides before the first row. Code that runs earlier, as in `vc.setup`, finds some of it missing. */
export interface TaskHooks {
  /** See `StageEnvironment`. */
  loweredErrors: readonly WarningCode[] | undefined;
  /** Returns an error if a socket that has just connected belongs to the task's copy of a captured client. */
  checkConnection(socket: object): VolleyError | undefined;
  /** It is called when a row gets the member of an enum, which other rows share. */
  onEnumMember(member: object): void;
  accumulators: TaskAccumulators;
  /** Idle slots share the calls of `f` if it is one of the `rowFunctions` of a `mapBatchesAsync`. */
  rowMapper(f: (row: never) => unknown): RowMapper;
}

export class TaskState {
  readonly hooks: Partial<TaskHooks> = {};
  readonly pendingCalls = new PendingCalls();
  /** The path of the last file that was passed to `readFile`. The errors of user functions name it. */
  inputFile: string | undefined;
  /** True while `useVariablesOf` is in effect. Another slot would compute rows with the current variables. */
  hasEarlierVariables = false;
  /** The `partitionId` of the running context, for reads that do not affect the rows. */
  partitionId = 0;
  hasReadPartitionId = false;

  // The host reads the rest when the task has ended.

  /** The messages that were passed to `warnOnce`. */
  readonly warnings = new Map<string, WarningCode>();
  /** What was passed to `warnIfTasksAgree`. */
  readonly findings = new Findings();
  readonly keyTypes: KeyType[] = [];
  /** Whether the task reports only the accumulator updates of the partitions that it has cached. */
  discardsAccumulators = false;
  /** Whether the task has left its thread in a state that later tasks must not see. */
  needsNewThread = false;
}
