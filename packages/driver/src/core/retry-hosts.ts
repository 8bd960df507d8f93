/**
 * Chooses the hosts on which a failed partition may run next. Its attempts go round the hosts, so that one broken machine
 * cannot use them all up. A broken machine is always free, so a retry waits for another one for as long as that takes.
 */

import type { CoreState } from "./core-state.js";
import type { Executor } from "./executors.js";

/** A host whose own disk has failed a partition is tried again only when every other one has failed it as often. */
const HOST_FAULT_WEIGHT = 1000;

export class RetryHosts {
  /** For each failed partition, the weighted number of its failures on each host. */
  readonly #indexToHostWeights = new Map<number, Map<string, number>>();
  /** The executors that can run no task of the stage. */
  readonly #incompatible: { has(executor: Executor): boolean };

  constructor(incompatible: { has(executor: Executor): boolean }) {
    this.#incompatible = incompatible;
  }

  record(index: number, host: string, isHostFault: boolean): void {
    const weights = this.#indexToHostWeights.get(index) ?? new Map<string, number>();
    weights.set(host, (weights.get(host) ?? 0) + (isHostFault ? HOST_FAULT_WEIGHT : 1));
    this.#indexToHostWeights.set(index, weights);
  }

  /** Whether no host that takes tasks has failed the partition less often than the executor's. */
  allows(state: CoreState, index: number, executor: Executor): boolean {
    const weights = this.#indexToHostWeights.get(index);
    const own = weights?.get(executor.host);
    if (weights === undefined || own === undefined) return true;
    return !this.#candidates(state).some((other) => other.state === "alive" && (weights.get(other.host) ?? 0) < own);
  }

  /** Returns the executors, excluded ones too, on whose hosts the partition has not failed at all. */
  untried(state: CoreState, index: number): Executor[] {
    const weights = this.#indexToHostWeights.get(index);
    return this.#candidates(state).filter(({ host }) => weights?.has(host) !== true);
  }

  /** Returns the executors, excluded ones too, whose hosts have not failed the partition by a fault of their own. */
  withoutHostFault(state: CoreState, index: number): Executor[] {
    const weights = this.#indexToHostWeights.get(index);
    return this.#candidates(state).filter(({ host }) => (weights?.get(host) ?? 0) < HOST_FAULT_WEIGHT);
  }

  /** Whether all failures of the partition were on one host. */
  isOneHost(index: number): boolean {
    return this.#indexToHostWeights.get(index)?.size === 1;
  }

  #candidates({ executors }: CoreState): Executor[] {
    return executors.all.filter((other) => other.state !== "decommissioning" && !this.#incompatible.has(other));
  }
}
