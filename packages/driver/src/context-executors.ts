/** How many executors a context has. */

import { rejectSurplusArguments } from "@volley/engine/rdd/argument-count.js";
import { refuse } from "@volley/engine/rdd/arguments.js";
import { ContextSources } from "./context-sources.js";
import { parseMaster } from "./master.js";

export class ContextExecutors extends ContextSources {
  /**
   * Asks for more executors than there are to be now. False where their number is not up to the program: `local` and `local[n]` have one.
   *
   * @example vc.requestExecutors(2)
   * @see Spark's SparkContext.requestExecutors
   */
  requestExecutors(numAdditionalExecutors: number): boolean {
    this.assertRunning();
    if (!Number.isInteger(numAdditionalExecutors) || numAdditionalExecutors < 0)
      refuse(`requestExecutors takes a number of executors, not ${String(numAdditionalExecutors)}`);
    if (!this.#canChange()) return false;
    this.driver.requestExecutors(numAdditionalExecutors);
    return true;
  }

  /**
   * Sends executors away, and has fewer from now on (`requestExecutors` asks for others). They go in order: tasks that run may end, cached partitions and map
   * outputs move to those that stay, for `decommissionTimeoutMs` at most. False when none of them is there, or the master is `local` or `local[n]`.
   *
   * @example vc.killExecutors(vc.statusTracker.getExecutorInfos().slice(1).map((executor) => executor.executorId))
   * @see Spark's SparkContext.killExecutors
   */
  killExecutors(executorIds: readonly string[]): boolean {
    this.assertRunning();
    if (!Array.isArray(executorIds)) refuse("killExecutors takes a list of executors' ids");
    return this.#canChange() && this.driver.sendAway(executorIds) > 0;
  }

  /**
   * Sends one executor away, as `killExecutors` does.
   *
   * @example vc.killExecutor("1")
   * @see Spark's SparkContext.killExecutor
   */
  killExecutor(executorId: string): boolean {
    return this.killExecutors([executorId]);
  }

  #canChange(): boolean {
    return parseMaster(this.driver.config.master).kind === "local-cluster";
  }
}

rejectSurplusArguments(ContextExecutors);
