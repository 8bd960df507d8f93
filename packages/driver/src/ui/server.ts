/** The web UI servers: one for a running application, and one for a directory of event logs. */

import { randomBytes } from "node:crypto";
import { VolleyError } from "@volley/engine/lib/errors.js";
import type { Certificates } from "@volley/engine/wire/tls.js";
import type { FastifyInstance } from "fastify";
import { checkBind } from "../net/check-bind.js";
import { createHttpServer, type HttpServer, listen } from "../net/http-server.js";
import { type ApplicationSecrets, createSecrets } from "../net/secrets.js";
import type { EventLog } from "../observe/event-log.js";
import type { Observers } from "../observe/observers.js";
import { UiAccess } from "./access.js";
import type { LogDirectory } from "./log-directory.js";
import { addMetricsRoute } from "./metrics-route.js";
import { ApplicationView } from "./model/application-view.js";
import { addGate } from "./request-checks.js";
import { addHistoryRoutes, addLiveRoutes } from "./routes.js";

const CONNECTIONS_MAX = 64;
/** The port is often taken by another application of the same user, so the following ports are tried, as in Spark. */
const PORTS_TRIED = 16;

interface ServerOptions {
  readonly host: string;
  /** Use 0 for any free port. */
  readonly port: number;
  /** The names of proxies in front of the server. With them, it may listen on any address without TLS. */
  readonly allowedHosts?: readonly string[] | undefined;
  readonly secrets: ApplicationSecrets;
  readonly tls?: Certificates | undefined;
  readonly insecure: boolean;
  readonly applicationId: string;
}

export interface UiOptions extends ServerOptions {
  readonly events: EventLog;
  /** The source of `/metrics`. */
  readonly observers?: Observers | undefined;
  readonly cancelJob: (jobId: number, reason: string) => void;
  readonly describeTask: (taskId: number) => Promise<string | undefined>;
}

export interface UiServer {
  /** Every method and path registered with the router, so that tests can cover them all. */
  readonly routes: HttpServer["routes"];
  readonly port: number;
  /** Returns a new one-time sign-in link for a browser. */
  link(): string;
  /** Sets the function that is called whenever a link has been used. */
  onSignIn(listener: () => void): void;
  /** Stops listening and drops every connection. */
  close(): Promise<void>;
}

/**
 * Rejects with INVALID_OPTION if no port is free, or if the host is not a loopback address and neither `tls` nor
 * `insecure` is set.
 */
export async function startUi(options: UiOptions): Promise<UiServer> {
  const { events, cancelJob, describeTask } = options;
  const view = new ApplicationView(() => Date.now());
  for (const event of events.since(0)) view.add(event);
  // The sequence number would not do, because progress does not advance it.
  let version = 0;
  const unsubscribe = events.subscribe((event) => {
    view.add(event);
    version++;
  });
  try {
    const server = await serve(options, (app, access) => {
      addLiveRoutes(app, access, { view, version: () => version, cancelJob, describeTask });
      if (options.observers !== undefined) addMetricsRoute(app, options.observers);
    });
    return { ...server, close: () => server.close().finally(unsubscribe) };
  } catch (error) {
    unsubscribe();
    throw error;
  }
}

export interface HistoryOptions extends Pick<ServerOptions, "host" | "port" | "allowedHosts"> {
  /** A bearer token that grants access, for a proxy that authenticates users itself. */
  readonly token?: string | undefined;
}

/** Only the holders of a link or of the token have access, because the other secrets are never revealed. */
export function startHistoryUi(logs: LogDirectory, { token, ...address }: HistoryOptions): Promise<UiServer> {
  const secrets = { ...createSecrets(), ...(token !== undefined && { view: token }) };
  const applicationId = `history-${randomBytes(4).toString("hex")}`;
  const options = { ...address, secrets, insecure: false, applicationId };
  return serve(options, (app, access) => addHistoryRoutes(app, access, logs));
}

async function serve(
  options: ServerOptions,
  addRoutes: (app: FastifyInstance, access: UiAccess) => void,
): Promise<UiServer> {
  const { host, tls, allowedHosts = [] } = options;
  const isSecure = tls !== undefined;
  if (allowedHosts.length === 0) checkBind(host, isSecure, options.insecure);
  const access = new UiAccess(options.secrets, options.applicationId, isSecure);
  const lastPort = options.port === 0 ? 0 : Math.min(options.port + PORTS_TRIED - 1, 65_535);
  for (let tried = options.port; ; tried++) {
    // Browsers have no client certificate, so they authenticate with the link instead.
    const { app, routes } = createHttpServer(tls && { key: tls.key, cert: tls.cert }, CONNECTIONS_MAX);
    addGate(app, access, { host, allowedHosts, isSecure });
    addRoutes(app, access);
    try {
      const { url, port } = await listen(app, host, tried, isSecure);
      return {
        routes,
        port,
        link: () => `${url}/enter?code=${access.createCode()}`,
        onSignIn(listener) {
          access.onSignIn = listener;
        },
        close: () => app.close(),
      };
    } catch (cause) {
      await app.close();
      const isTaken = ((cause as Error).cause as NodeJS.ErrnoException | undefined)?.code === "EADDRINUSE";
      if (isTaken && tried < lastPort) continue;
      const ports = tried === options.port ? tried : `${options.port} to ${tried}`;
      const message = `uiPort: ${ports}: ${(cause as Error).message}; use 0 to pick a free port`;
      throw new VolleyError("LISTEN_FAILED", message, { cause });
    }
  }
}
