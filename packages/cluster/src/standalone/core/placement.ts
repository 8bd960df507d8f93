/** Decides which worker runs an executor. */

import { type Application, type ClusterState, grantedExecutors, type Resources, type Worker } from "./state.js";

/** Returns the resources in use on each worker that has any. */
export function usageByWorker(state: ClusterState): Map<string, Resources> {
  const usage = new Map<string, Resources>();
  for (const application of state.applications) {
    for (const { workerId } of grantedExecutors(application)) {
      const { cores = 0, memoryMiB = 0 } = usage.get(workerId) ?? {};
      usage.set(workerId, { cores: cores + application.cores, memoryMiB: memoryMiB + application.memoryMiB });
    }
  }
  return usage;
}

/**
 * Returns a worker with room for another executor of the application, if there is one. Executors are spread out, so
 * that the loss of a worker costs as little as possible: the worker with the fewest executors of this application wins,
 * then the one with the most free cores. A worker on which other applications' executors did not start comes last.
 */
export function chooseWorker(state: ClusterState, application: Application): Worker | undefined {
  const usage = usageByWorker(state);
  const granted = grantedExecutors(application);
  const candidates = eligibleWorkers(state, application)
    .map((worker) => ({
      worker,
      failedAt: Math.max(0, ...(worker.exclusions ?? []).map(({ until }) => until)),
      cores: worker.cores - (usage.get(worker.id)?.cores ?? 0),
      memoryMiB: worker.memoryMiB - (usage.get(worker.id)?.memoryMiB ?? 0),
      siblings: granted.filter(({ workerId }) => workerId === worker.id).length,
    }))
    .filter((free) => fits(application, free));
  return candidates.sort((a, b) => a.failedAt - b.failedAt || a.siblings - b.siblings || b.cores - a.cores)[0]?.worker;
}

/**
 * Leaves out the workers on which the application's executors have failed to start. If that is all of them, the fault is
 * probably the application's or has passed, so all are eligible, and the driver's back-off limits the attempts.
 */
function eligibleWorkers(state: ClusterState, application: Application): Worker[] {
  const large = availableWorkers(state).filter((worker) => fits(application, worker));
  const trusted = large.filter(({ exclusions = [] }) =>
    exclusions.every((each) => each.applicationId !== application.id),
  );
  return trusted.length > 0 ? trusted : large;
}

function availableWorkers({ workers }: ClusterState): Worker[] {
  return workers.filter(({ state, isDraining }) => state === "alive" && isDraining !== true);
}

/** Explains why an application's pending executors have no worker. */
export function pendingReason(state: ClusterState, application: Application): string {
  const alive = availableWorkers(state);
  if (alive.length === 0) return "the cluster has no workers; start one with `volley worker`";
  const size = `${application.cores} cores and ${application.memoryMiB} MiB of memory`;
  const eligible = eligibleWorkers(state, application);
  const failed = alive
    .filter((worker) => fits(application, worker) && !eligible.includes(worker))
    .map(({ host }) => host);
  const exception = failed.length === 0 ? "" : `, except where executors have failed to start: ${failed.join(", ")}`;
  if (eligible.length > 0) return `no worker has ${size} free${exception}`;
  return `no worker offers ${size}; lower executorCores or executorMemoryMiB`;
}

function fits(needed: Resources, available: Resources): boolean {
  return needed.cores <= available.cores && needed.memoryMiB <= available.memoryMiB;
}
