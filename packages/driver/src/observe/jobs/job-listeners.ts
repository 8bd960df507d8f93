/**
 * The events on the path of a job, and their delivery to the listeners in this directory. These listeners see lineages and
 * plans, which the event log cannot hold. They name, count, warn and advise, and decide nothing about a job's rows.
 * A warning that the user has made an error is thrown, and fails the action.
 */

import type { CallSite } from "@volley/engine/lib/call-sites/call-site.js";
import type { KeyType } from "@volley/engine/lib/keys/key-types.js";
import type { Finding } from "@volley/engine/lib/task-warnings.js";
import type { Warn } from "@volley/engine/lib/warning-codes.js";
import type { RddNode } from "@volley/engine/lineage/node.js";
import type { PlannedJob } from "@volley/engine/plan/planned-job.js";
import type { JobRequest } from "@volley/engine/rdd/rdd-context.js";
import type { CallTally } from "./call-tally.js";

export interface ObservedJob {
  readonly plan: PlannedJob;
  readonly partitions: readonly number[];
  readonly request: JobRequest;
  /** Is the same object for all jobs of one action. */
  readonly action: object;
  /** The text that the user or a library has put before the names of its jobs. */
  readonly description: string | undefined;
}

/** What listeners give a job, to name it and to receive what its tasks report. Each member has one listener. */
export interface JobHooks {
  readonly name?: string;
  readonly callTally?: CallTally;
  readonly onKeyTypes?: (stageId: number, types: readonly KeyType[]) => void;
  readonly onFinding?: (finding: Finding) => void;
  readonly onWarning?: Warn;
}

export interface JobListener {
  onNodeCreated?(node: RddNode): void;
  /** Also called for a method that may read data, such as `getNumPartitions`. */
  onActionCalled?(site: CallSite): void;
  /** The variables of an action on `root` have been read. */
  onCaptured?(root: RddNode): void;
  /** A checkpoint has replaced the rows of a node, and an RDD had been computed from other ones. */
  onRowsReplaced?(node: RddNode): void;
  onJobStart?(job: ObservedJob): JobHooks | undefined;
  onJobEnd?(job: ObservedJob, hasSucceeded: boolean): void;
  /** The last chance to log something. */
  onStopping?(): void;
}

export class JobListeners implements Required<JobListener> {
  readonly #listeners: readonly JobListener[];

  constructor(listeners: readonly JobListener[]) {
    this.#listeners = listeners;
  }

  onNodeCreated(node: RddNode): void {
    for (const listener of this.#listeners) listener.onNodeCreated?.(node);
  }

  onActionCalled(site: CallSite): void {
    for (const listener of this.#listeners) listener.onActionCalled?.(site);
  }

  onCaptured(root: RddNode): void {
    for (const listener of this.#listeners) listener.onCaptured?.(root);
  }

  onRowsReplaced(node: RddNode): void {
    for (const listener of this.#listeners) listener.onRowsReplaced?.(node);
  }

  onJobStart(job: ObservedJob): JobHooks {
    return Object.assign({}, ...this.#listeners.map((listener) => listener.onJobStart?.(job)));
  }

  onJobEnd(job: ObservedJob, hasSucceeded: boolean): void {
    for (const listener of this.#listeners) listener.onJobEnd?.(job, hasSucceeded);
  }

  onStopping(): void {
    for (const listener of this.#listeners) listener.onStopping?.();
  }
}
