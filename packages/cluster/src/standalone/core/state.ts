/** The replicated state of a standalone cluster. It is plain JSON, so that every store can hold it. */

/** The resources that a worker offers or that an executor needs. */
export interface Resources {
  readonly cores: number;
  readonly memoryMiB: number;
}

export interface WorkerOffer extends Resources {
  /** Unique to one run of a worker process. */
  readonly id: string;
  readonly host: string;
}

export interface Worker extends WorkerOffer {
  /** A `lost` worker gets no more executors. Those that it has may still be running, if only the master is cut off. */
  state: "alive" | "lost";
  /** The worker is shutting down, and waits for its executors to migrate their blocks. */
  isDraining?: boolean;
  /** The applications whose executors have recently failed to start here. */
  exclusions?: Exclusion[];
}

export interface Exclusion {
  readonly applicationId: string;
  /** In milliseconds since the Unix epoch. */
  readonly until: number;
}

/** An application as its driver describes it. The resources are those of each executor. */
export interface ApplicationRequest extends Resources {
  readonly id: string;
  readonly name: string;
  /** The driver's address and secret, encrypted. Only workers read it. */
  readonly credentials: string;
  /** Grows with every change, so that a request that was delayed cannot undo a later one. */
  readonly sequence: number;
  /** The executors that the driver wants. It drops an id when it no longer needs it or has seen its exit. */
  readonly executorIds: readonly string[];
  /** The dropped executors that exited before they had registered with the driver. */
  readonly failedExecutorIds?: readonly string[] | undefined;
}

/** A requested executor. It is pending until it has a worker, and holds that worker's resources until it has an exit. */
export interface Executor {
  readonly id: string;
  workerId?: string;
  /** Describes how the executor ended. */
  exit?: string;
}

/** An application is `waiting` until it gets its first executor. */
export type ApplicationState = "waiting" | "running" | FinalState;
export type FinalState = "finished" | "failed" | "killed";

export interface Application extends Resources {
  readonly id: string;
  readonly name: string;
  /** In milliseconds since the Unix epoch. */
  readonly submittedAt: number;
  credentials: string;
  sequence: number;
  state: ApplicationState;
  executors: Executor[];
}

export interface ClusterState {
  workers: Worker[];
  /** In order of arrival. */
  applications: Application[];
}

/** Identifies an executor within the cluster. */
export interface ExecutorKey {
  readonly applicationId: string;
  readonly executorId: string;
}

export interface ExecutorExit extends ExecutorKey {
  readonly detail: string;
}

export type Command =
  | { readonly type: "workerJoined"; readonly worker: WorkerOffer }
  | { readonly type: "workerDraining"; readonly workerId: string }
  /** The worker does not answer. Only the drivers can tell whether its executors are gone too. */
  | { readonly type: "workerSilent"; readonly workerId: string }
  /** The worker has left, and its executors have ended. */
  | { readonly type: "workerLost"; readonly workerId: string }
  | { readonly type: "exclusionsExpired"; readonly now: number }
  | { readonly type: "executorsExited"; readonly workerId: string; readonly exits: readonly ExecutorExit[] }
  | { readonly type: "applicationRequested"; readonly request: ApplicationRequest; readonly now: number }
  | { readonly type: "applicationEnded"; readonly applicationId: string; readonly state: FinalState };

export interface LaunchOrder extends ExecutorKey, Resources {
  readonly type: "launch";
  readonly workerId: string;
  readonly credentials: string;
}

export interface KillOrder extends ExecutorKey {
  readonly type: "kill";
  readonly workerId: string;
}

export type WorkerOrder = LaunchOrder | KillOrder;

/** `notify` tells a driver that its application has changed. */
export type Order = WorkerOrder | { readonly type: "notify"; readonly applicationId: string };

export function initialState(): ClusterState {
  return { workers: [], applications: [] };
}

export function findApplication(state: ClusterState, id: string): Application | undefined {
  return state.applications.find((application) => application.id === id);
}

export function findWorker(state: ClusterState, id: string | undefined): Worker | undefined {
  return state.workers.find((worker) => worker.id === id);
}

export function isActive({ state }: Application): boolean {
  return state === "waiting" || state === "running";
}

/** Returns the executors of an application that hold resources on a worker. */
export function grantedExecutors({ executors }: Application): (Executor & { workerId: string })[] {
  return executors.filter(
    (executor): executor is Executor & { workerId: string } =>
      executor.workerId !== undefined && executor.exit === undefined,
  );
}
