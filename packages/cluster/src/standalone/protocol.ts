/**
 * The requests that workers, drivers and the command line send to the leading master, as JSON over HTTPS. The master
 * never dials anyone. Instead, it holds a heartbeat that has `wait: true` until it has news or `LONG_POLL_MS` is over.
 */

import * as z from "zod";
import type { ApplicationState, WorkerOrder } from "./core/state.js";

export const LONG_POLL_MS = 2_000;

/** All paths of this protocol start with it. The number changes if a request or reply changes incompatibly. */
export const API_PREFIX = "/standalone/v1/";

const Id = z.string().min(1).max(256);
const Resources = { cores: z.int().positive(), memoryMiB: z.int().positive() };
const ExecutorKey = { applicationId: Id, executorId: Id };

export const WorkerHeartbeat = z.object({
  worker: z.object({ id: Id, host: Id, ...Resources }),
  running: z.array(z.object(ExecutorKey)),
  /** Repeated until the master has answered. */
  exits: z.array(z.object({ ...ExecutorKey, detail: z.string().max(1_000) })),
  isDraining: z.boolean().optional(),
  wait: z.boolean(),
});
export type WorkerHeartbeat = z.infer<typeof WorkerHeartbeat>;

export interface WorkerReply {
  readonly epoch: number;
  readonly orders: readonly WorkerOrder[];
}

export const DriverHeartbeat = z.object({
  request: z.object({
    id: Id,
    name: Id,
    ...Resources,
    credentials: z.string().max(16_384),
    sequence: z.int().nonnegative(),
    executorIds: z.array(Id),
    failedExecutorIds: z.array(Id).optional(),
  }),
  wait: z.boolean(),
});
export type DriverHeartbeat = z.infer<typeof DriverHeartbeat>;

export interface DriverReply {
  readonly state: ApplicationState;
  readonly exits: readonly { readonly executorId: string; readonly detail: string }[];
  /** The executors without a worker, and why. */
  readonly pending: { readonly executorIds: readonly string[]; readonly reason: string };
  /** The executors whose worker does not answer the master. */
  readonly unconfirmedIds?: readonly string[];
  /** The host at which other machines reach this master. */
  readonly masterHost?: string;
}

export const WorkerDeparture = z.object({ workerId: Id });
export const ApplicationEnd = z.object({ applicationId: Id, state: z.enum(["finished", "killed"]) });

/** The body of a response with an error status. A master that does not lead answers 503 and names the leader. */
export interface ErrorReply {
  readonly message: string;
  readonly leader?: string | undefined;
}

/** Returns the host of an address of the form `host:port`, without brackets. */
export function hostOf(address: string): string {
  return address.replace(/^\[|\]?:\d+$/g, "");
}
