/** All decisions of the standalone master, as a pure function. Repeating a command has no further effect. */

import { launchOrder } from "./orders.js";
import { chooseWorker } from "./placement.js";
import {
  type Application,
  type ApplicationRequest,
  type ClusterState,
  type Command,
  type ExecutorExit,
  type FinalState,
  findApplication,
  findWorker,
  grantedExecutors,
  isActive,
  type Order,
  type Worker,
  type WorkerOffer,
} from "./state.js";

/** The number of ended applications, and of lost workers, that the status still shows. */
export const HISTORY_MAX = 100;
/** How long an application avoids a worker on which its executor did not start. */
const EXCLUSION_MS = 60_000;

/** Returns the next state and the orders to send once it is stored. It does not modify `previous`. */
export function reduce(previous: ClusterState, command: Command): { state: ClusterState; orders: Order[] } {
  const state = structuredClone(previous);
  const orders = [...apply(state, command), ...grantPendingExecutors(state)];
  state.workers = withoutOldest(state.workers, (worker) => worker.state === "lost");
  state.applications = withoutOldest(state.applications, (application) => !isActive(application));
  return { state, orders };
}

function apply(state: ClusterState, command: Command): Order[] {
  switch (command.type) {
    case "workerJoined":
      return addWorker(state, command.worker);
    case "workerDraining":
      return updateWorker(state, command.workerId, { isDraining: true });
    case "workerSilent":
      return updateWorker(state, command.workerId, { state: "lost" });
    case "exclusionsExpired":
      for (const worker of state.workers)
        worker.exclusions &&= worker.exclusions.filter(({ until }) => until > command.now);
      return [];
    case "workerLost":
      return loseWorker(state, command.workerId);
    case "executorsExited":
      return command.exits.flatMap((exit) => recordExit(state, command.workerId, exit));
    case "applicationRequested":
      return updateApplication(state, command.request, command.now);
    case "applicationEnded":
      return endApplication(state, command.applicationId, command.state);
  }
}

function addWorker(state: ClusterState, offer: WorkerOffer): Order[] {
  const known = findWorker(state, offer.id);
  if (known === undefined) state.workers.push({ ...offer, state: "alive" });
  else known.state = "alive";
  return [];
}

function updateWorker(state: ClusterState, workerId: string, change: Partial<Worker>): Order[] {
  Object.assign(findWorker(state, workerId) ?? {}, change);
  return [];
}

function loseWorker(state: ClusterState, workerId: string): Order[] {
  const worker = findWorker(state, workerId);
  if (worker === undefined) return [];
  worker.state = "lost";
  const detail = `its worker on ${worker.host} was lost`;
  return state.applications.flatMap(({ id: applicationId, executors }) =>
    executors.flatMap(({ id: executorId }) => recordExit(state, workerId, { applicationId, executorId, detail })),
  );
}

function recordExit(state: ClusterState, workerId: string, exit: ExecutorExit): Order[] {
  const { applicationId, executorId, detail } = exit;
  const executor = findApplication(state, applicationId)?.executors.find(({ id }) => id === executorId);
  if (executor?.workerId !== workerId || executor.exit !== undefined) return [];
  executor.exit = detail;
  return [{ type: "notify", applicationId }];
}

function updateApplication(state: ClusterState, request: ApplicationRequest, now: number): Order[] {
  const application = findApplication(state, request.id) ?? addApplication(state, request, now);
  if (!changesApplication(application, request)) return [];
  if (application.state === "failed") application.state = "waiting";
  const wanted = new Set(request.executorIds);
  const orders = killOrders(application).filter(({ executorId }) => !wanted.has(executorId));
  const known = new Map(application.executors.map((executor) => [executor.id, executor]));
  for (const id of request.failedExecutorIds ?? []) {
    const worker = findWorker(state, known.get(id)?.workerId);
    const others = worker?.exclusions?.filter(({ applicationId }) => applicationId !== application.id) ?? [];
    if (worker !== undefined)
      worker.exclusions = [...others, { applicationId: application.id, until: now + EXCLUSION_MS }];
  }
  application.executors = [...wanted].map((id) => known.get(id) ?? { id });
  application.sequence = request.sequence;
  application.credentials = request.credentials;
  return [...orders, { type: "notify", applicationId: application.id }];
}

/** Whether the request is news. An application that failed because its driver was silent resumes if the driver does. */
export function changesApplication(application: Application | undefined, request: ApplicationRequest): boolean {
  if (application === undefined) return true;
  return request.sequence > application.sequence && (isActive(application) || application.state === "failed");
}

function addApplication(state: ClusterState, request: ApplicationRequest, now: number): Application {
  const { id, name, cores, memoryMiB } = request;
  const fixed = { id, name, cores, memoryMiB, submittedAt: now };
  const application: Application = { ...fixed, credentials: "", sequence: -1, state: "waiting", executors: [] };
  state.applications.push(application);
  return application;
}

function endApplication(state: ClusterState, applicationId: string, finalState: FinalState): Order[] {
  const application = findApplication(state, applicationId);
  if (application === undefined || !isActive(application)) return [];
  const orders = killOrders(application);
  application.state = finalState;
  application.executors = [];
  application.credentials = "";
  return [...orders, { type: "notify", applicationId }];
}

function killOrders(application: Application) {
  return grantedExecutors(application).map(
    ({ id, workerId }) => ({ type: "kill", workerId, applicationId: application.id, executorId: id }) as const,
  );
}

/** First come, first served. A later application gets the resources that the earlier ones cannot use. */
function grantPendingExecutors(state: ClusterState): Order[] {
  const orders: Order[] = [];
  for (const application of state.applications) {
    for (const executor of application.executors.filter(({ workerId }) => workerId === undefined)) {
      const worker = chooseWorker(state, application);
      if (worker === undefined) break;
      executor.workerId = worker.id;
      application.state = "running";
      orders.push(launchOrder(application, executor.id, worker.id));
    }
  }
  return orders;
}

function withoutOldest<T>(items: T[], isHistory: (item: T) => boolean): T[] {
  const forgotten = new Set(items.filter(isHistory).slice(0, -HISTORY_MAX));
  return items.filter((item) => !forgotten.has(item));
}
