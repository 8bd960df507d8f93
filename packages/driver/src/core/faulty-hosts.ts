/**
 * Excludes a host whose own disk or files have failed several tasks, as Spark's `excludeOnFailure` does. Its executors
 * report that the fault is theirs, so this does not wait for a success elsewhere.
 */

import type { Failure } from "@volley/engine/lib/errors.js";
import type { Attempt } from "./attempt.js";
import type { CoreState } from "./core-state.js";
import type { Executor } from "./executors.js";

export class FaultyHosts {
  readonly #state: CoreState;
  /** When each task last failed on each host, for the failures within the last `excludeMs`. */
  readonly #hostToFailureTimes = new Map<string, Map<string, number>>();

  constructor(state: CoreState) {
    this.#state = state;
  }

  /** Records a fault of the attempt's host. Returns the executors to exclude, if there are any. */
  record({ executor: { host }, order }: Attempt, failure: Failure): readonly Executor[] {
    const { now, limits, executors } = this.#state;
    const recent = [...(this.#hostToFailureTimes.get(host) ?? [])].filter(([, at]) => now - at < limits.excludeMs);
    const times = new Map(recent).set(`${order.stageId} ${order.partition}`, now);
    this.#hostToFailureTimes.set(host, times);
    const own = executors.all.filter((other) => other.host === host && other.state === "alive");
    if (times.size < limits.blamesToExclude || own.length === 0 || !this.#canSpare(host)) return [];
    this.#hostToFailureTimes.delete(host);
    const seconds = Math.round(limits.excludeMs / 1000);
    const message = `host ${host} gets no tasks for ${seconds} s, because ${times.size} have failed there. The last failure: ${failure.message}`;
    this.#state.notify({ kind: "hostFaulty", message });
    return own;
  }

  /** If most hosts give an error, its cause is probably not the host. */
  #canSpare(host: string): boolean {
    const { executors, limits } = this.#state;
    const hostsOf = (matches: (executor: Executor) => boolean) =>
      new Set(executors.all.filter(matches).map((each) => each.host));
    const all = hostsOf(({ state }) => state !== "decommissioning");
    const remaining = hostsOf((other) => other.state === "alive" && other.host !== host);
    return all.size - remaining.size <= Math.floor(all.size * limits.excludedShareMax);
  }
}
