/** A server with only the Prometheus endpoint, for scrapers that cannot reach the web UI on loopback. */

import { VolleyError } from "@volley/engine/lib/errors.js";
import { AnonymousConnections } from "@volley/engine/wire/anonymous-connections.js";
import { isListedHost, isPrivateHost } from "../net/allowed-hosts.js";
import { createHttpServer, listen } from "../net/http-server.js";
import { createSecrets, SecretCheck } from "../net/secrets.js";
import type { Observers } from "../observe/observers.js";
import { addMetricsRoute } from "./metrics-route.js";

const CONNECTIONS_MAX = 64;
const UNKNOWN_HOST_HINT = "To scrape the driver by this host name, list it in allowedHosts or VOLLEY_ALLOWED_HOSTS.\n";

export interface MetricsServerOptions {
  readonly host: string;
  readonly port: number;
  /** The bearer token that requests need. Without one, anyone can read the metrics, which are only totals. */
  readonly token: string | undefined;
  readonly allowedHosts: readonly string[];
  readonly observers: Observers;
}

/** Rejects with LISTEN_FAILED if it cannot listen. */
export async function startMetricsServer(options: MetricsServerOptions): Promise<{ close(): Promise<void> }> {
  const { host, port, token, allowedHosts, observers } = options;
  const { app } = createHttpServer(undefined, new AnonymousConnections(CONNECTIONS_MAX));
  const check = new SecretCheck(createSecrets(token));
  app.addHook("onRequest", ({ headers }, reply, done) => {
    const reject = (status: number, hint = "") => void reply.code(status).header("connection", "close").send(hint);
    const { host: name = "", origin, authorization } = headers;
    if (!isPrivateHost(name) && !isListedHost(name, allowedHosts)) reject(421, UNKNOWN_HOST_HINT);
    else if (origin !== undefined) reject(403);
    else if (token !== undefined && check.scopeOf(authorization) === undefined) reject(401);
    else done();
  });
  addMetricsRoute(app, observers);
  await listen(app, host, port, false).catch((cause: Error) => {
    throw new VolleyError("LISTEN_FAILED", `metricsPort: ${cause.message}`, { cause });
  });
  return { close: () => app.close() };
}
