/** A server with only the Prometheus endpoint, for scrapers that cannot reach the web UI on loopback. */

import { VolleyError } from "@volley/engine/lib/errors.js";
import { AnonymousConnections } from "@volley/engine/wire/anonymous-connections.js";
import { createHttpServer, listen } from "../net/http-server.js";
import { createSecrets, SecretCheck } from "../net/secrets.js";
import type { Observers } from "../observe/observers.js";
import { addMetricsRoute } from "./metrics-route.js";

const CONNECTIONS_MAX = 64;

export interface MetricsServerOptions {
  readonly host: string;
  readonly port: number;
  /** The bearer token that requests need. Without one, anyone can read the metrics, which are only totals. */
  readonly token: string | undefined;
  readonly observers: Observers;
}

/** Rejects with INVALID_OPTION if it cannot listen. */
export async function startMetricsServer(options: MetricsServerOptions): Promise<{ close(): Promise<void> }> {
  const { host, port, token, observers } = options;
  const { app } = createHttpServer(undefined, new AnonymousConnections(CONNECTIONS_MAX));
  const check = new SecretCheck(createSecrets(token));
  app.addHook("onRequest", ({ headers }, reply, done) => {
    if (token === undefined || check.scopeOf(headers.authorization) !== undefined) done();
    else void reply.code(401).header("connection", "close").send();
  });
  addMetricsRoute(app, observers);
  await listen(app, host, port, false).catch((cause: Error) => {
    throw new VolleyError("INVALID_OPTION", `metricsPort: ${cause.message}`, { cause });
  });
  return { close: () => app.close() };
}
