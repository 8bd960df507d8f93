/** The requests behind `volley status` and `volley kill`. */

import { checkSecret } from "@volley/driver/net/shared-secret.js";
import type { ClusterStatus } from "./core/status.js";
import { MasterClient, standaloneAddresses } from "./master-client.js";

const TIMEOUT_MS = 10_000;

/** How to reach a standalone cluster. */
export interface ClusterConnection {
  /** `volley://host:port[,host2:port2]`. Any master that is up will name the leader. */
  readonly master: string;
  /** The cluster's secret. */
  readonly secret: string;
  /** How long to look for a leader, in milliseconds. Default: 10,000, and 60,000 for a worker. */
  readonly timeoutMs?: number | undefined;
}

/**
 * Returns the workers and applications of a standalone cluster, as `volley status --json` prints them. Rejects with
 * INVALID_OPTION, TLS_REFUSED if the secret is wrong, or MASTER_UNREACHABLE.
 */
export function clusterStatus(connection: ClusterConnection): Promise<ClusterStatus> {
  return callOnce(connection, "status", {});
}

/**
 * Ends an application of a standalone cluster, as `volley kill` does. Its executors are killed, its context is stopped
 * and its running actions reject. Rejects with INVALID_ARGUMENT if the id is unknown, and otherwise like `clusterStatus`.
 */
export async function killApplication(connection: ClusterConnection, applicationId: string): Promise<void> {
  await callOnce(connection, "end-application", { applicationId, state: "killed" });
}

async function callOnce<Reply>(connection: ClusterConnection, method: string, body: object): Promise<Reply> {
  const client = new MasterClient(standaloneAddresses(connection.master), checkSecret(connection.secret));
  try {
    return await client.call(method, body, { retryMs: connection.timeoutMs ?? TIMEOUT_MS });
  } finally {
    client.close();
  }
}
