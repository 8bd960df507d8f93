/**
 * Temporarily excludes unhealthy executors from scheduling.
 *
 * Only evidence that singles out an executor counts: a partition that failed on it and then succeeded elsewhere, or
 * fetch failures in which it was the reader or the source. A bug in user code fails everywhere, so it excludes no
 * executor. faulty-hosts.ts handles the failures that an executor attributes to its own host.
 */

import type { CoreState } from "./core-state.js";
import type { Executor } from "./executors.js";
import type { StageGraph } from "./stages.js";

/** A partition that failed on `executor` has succeeded elsewhere. */
export function blame(state: CoreState, graph: StageGraph, executor: Executor): void {
  if (executor.state === "lost") return;
  executor.blames++;
  if (executor.blames >= state.limits.blamesToExclude) exclude(state, graph, executor);
}

/** Each success cancels out one earlier failure. */
export function recordSuccess(executor: Executor): void {
  if (executor.blames > 0) executor.blames--;
}

/** Records that `reader` could not fetch from `holder`. Either one may be at fault. */
export function recordFetchFailure(state: CoreState, graph: StageGraph, reader: Executor, holder: Executor): void {
  for (const [executor, against] of [
    [reader, holder],
    [holder, reader],
  ] as const) {
    executor.strikes.push({ against, at: state.now });
    // If the other executor has died since, that explains the failure, so the strike is dropped.
    const valid = executor.strikes.filter(
      ({ against: other, at }) => other.state !== "lost" && state.now - at < state.limits.excludeMs,
    );
    executor.strikes.splice(0, executor.strikes.length, ...valid.slice(-state.limits.fetchStrikesToExclude));
    if (executor.strikes.length >= state.limits.fetchStrikesToExclude) exclude(state, graph, executor);
  }
}

/** Readmits executors whose exclusion has expired, or all of them if no other executor is left. */
export function readmit(state: CoreState): void {
  const { executors } = state;
  if (executors.excludedCount === 0) return;
  const areNeeded = executors.excludedCount === executors.activeCount;
  for (const executor of executors.all) {
    if (executor.state !== "excluded" || (state.now < executor.excludedUntil && !areNeeded)) continue;
    include(state, executor);
  }
}

/** Ends the exclusion of executors that a retry needs, unless one of them takes tasks already. */
export function readmitForRetry(state: CoreState, candidates: readonly Executor[]): void {
  if (candidates.some((executor) => executor.state === "alive")) return;
  for (const executor of candidates) include(state, executor);
}

function include(state: CoreState, executor: Executor): void {
  executor.state = state.transitions.move("executor", executor.index, executor.state, "alive", state.step);
  state.executors.excludedCount--;
  executor.blames = 0;
  executor.strikes.length = 0;
  state.needsFullScan = true;
  state.notify({ kind: "executorIncluded", executorId: executor.executorId });
}

/** Only a fraction of the executors can be excluded. If more are failing, the cause is probably elsewhere. */
function exclude(state: CoreState, graph: StageGraph, executor: Executor): void {
  const { executors, limits } = state;
  if (executors.excludedCount + 1 <= Math.floor(executors.count * limits.excludedShareMax))
    excludeUntil(state, graph, executor, state.now + limits.excludeMs);
}

/** Does nothing if the executor is already excluded, or is being decommissioned. */
export function excludeUntil(state: CoreState, graph: StageGraph, executor: Executor, until: number): void {
  const { executors } = state;
  if (executor.state !== "alive") return;
  executor.state = state.transitions.move("executor", executor.index, executor.state, "excluded", state.step);
  executor.excludedUntil = until;
  executors.excludedCount++;
  forgetPreference(state, graph, executor);
  state.notify({ kind: "executorExcluded", executorId: executor.executorId });
}

/** Clears locality preferences for the executor, so that the affected tasks can run anywhere. */
export function forgetPreference(state: CoreState, graph: StageGraph, executor: Executor): void {
  const isHostAvailable = executor.state !== "lost" || state.executors.hasHost(executor.host);
  for (const stage of graph.stages) stage.tasks?.pending.evict(executor, isHostAvailable);
}
